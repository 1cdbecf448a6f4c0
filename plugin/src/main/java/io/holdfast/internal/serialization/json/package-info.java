// SPDX-License-Identifier: Apache-2.0
/** The rules that the serializers for Jackson 2 and Jackson 3 share. */
@NullMarked
package io.holdfast.internal.serialization.json;

import org.jspecify.annotations.NullMarked;

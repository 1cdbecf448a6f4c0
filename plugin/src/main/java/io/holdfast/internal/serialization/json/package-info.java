// SPDX-License-Identifier: Apache-2.0
/**
 * The rules that the serializers for Jackson 2 and Jackson 3 share.
 *
 * <p><b>Tests.</b> In this module, see {@code io.holdfast.serialization.ConstructorsTest} and
 * {@code io.holdfast.serialization.JsonEventSerializerTest}.
 */
@NullMarked
package io.holdfast.internal.serialization.json;

import org.jspecify.annotations.NullMarked;

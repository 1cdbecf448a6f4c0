// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.holdfast.console.internal.http;

import org.jspecify.annotations.NullMarked;

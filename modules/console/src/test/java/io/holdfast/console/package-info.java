// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.holdfast.console;

import org.jspecify.annotations.NullMarked;

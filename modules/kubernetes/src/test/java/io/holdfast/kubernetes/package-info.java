// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.holdfast.kubernetes;

import org.jspecify.annotations.NullMarked;

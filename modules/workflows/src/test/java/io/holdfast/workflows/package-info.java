// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.holdfast.workflows;

import org.jspecify.annotations.NullMarked;

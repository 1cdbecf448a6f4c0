// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.holdfast.jdbc;

import org.jspecify.annotations.NullMarked;

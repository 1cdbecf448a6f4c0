// SPDX-License-Identifier: Apache-2.0
/** The parts of the module that the command-line tool shares. They are no API. */
@NullMarked
package io.holdfast.internal.jdbc;

import org.jspecify.annotations.NullMarked;

// SPDX-License-Identifier: Apache-2.0
/**
 * The command-line tool {@code holdfast}. {@link io.holdfast.cli.HoldfastMain} is the entry point,
 * with one subcommand per task.
 */
@NullMarked
package io.holdfast.cli;

import org.jspecify.annotations.NullMarked;

// SPDX-License-Identifier: Apache-2.0
/**
 * Repairs what {@link io.holdfast.cli.verify.Verification} finds. {@link
 * io.holdfast.cli.repair.Planner} chooses a {@link io.holdfast.cli.repair.Mend} for each finding
 * that has only one possible fix. Each fix makes one change, with an operation that nodes use as
 * well. Some fixes are safe only while no node runs; they say so, and need {@code --stopped} or
 * {@code --restored}.
 */
@NullMarked
package io.holdfast.cli.repair;

import org.jspecify.annotations.NullMarked;

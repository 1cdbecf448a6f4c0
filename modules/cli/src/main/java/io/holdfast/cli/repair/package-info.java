// SPDX-License-Identifier: Apache-2.0
/**
 * Mends what {@link io.holdfast.cli.verify.Verification} finds. {@link
 * io.holdfast.cli.repair.Planner} chooses a {@link io.holdfast.cli.repair.Mend} for each finding
 * that can be mended in only one way. Each mend makes one change, with an operation that nodes use
 * as well. Some mends are safe only while no node runs; they say so, and need {@code --stopped} or
 * {@code --restored}.
 */
@NullMarked
package io.holdfast.cli.repair;

import org.jspecify.annotations.NullMarked;

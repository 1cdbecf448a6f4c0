// SPDX-License-Identifier: Apache-2.0
/**
 * Returns a store to service after a restore or a loss.
 *
 * <p>A backup of a running store has each partition from another moment, but all of them from after
 * its beginning. So it has the whole store as it was at any earlier time. The cut removes all that
 * is later than such a time. Looking only for what is missing would not do: an event can be missing
 * without a trace, while another one that was decided on it is there.
 *
 * <ol>
 *   <li>The {@code Timeline} tells the {@code Age} of batches and commits.
 *   <li>{@code BackupScan} finds the streams that were used near or after the time, and {@code
 *       StreamReads} reads what the backup has of each.
 *   <li>{@code CutRule} decides where each ends. It does no I/O, so that a simulation can run it.
 *   <li>{@code LongStepBack} looks after process managers that have forgotten that time.
 *   <li>{@code CutChanges} saves the later events, and removes them.
 * </ol>
 */
@NullMarked
package io.holdfast.cli.restore;

import org.jspecify.annotations.NullMarked;

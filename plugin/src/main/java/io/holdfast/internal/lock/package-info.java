// SPDX-License-Identifier: Apache-2.0
/**
 * The lock of a whole store, for commands that are safe only while no node runs. {@code
 * docs/internals/fencing.md} explains it under "Locking the store".
 *
 * <p>A command changes the {@link LockState} and then reads the registered writers ({@link
 * StoreLock}). A writer registers and then reads the state ({@link NodeAdmission}). So one of the
 * two sees the other: the writer is refused, or the command puts a notice into its inbox, which
 * fails its next fence read.
 *
 * <p>This package knows neither Cassandra nor Pekko, so its search runs the production code.
 *
 * <p><b>Tests.</b> In this package, start with {@code LockSearchTest}. In {@code modules/cli}, see
 * {@code StoreLockTest}.
 */
@NullMarked
package io.holdfast.internal.lock;

import org.jspecify.annotations.NullMarked;

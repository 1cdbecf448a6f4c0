// SPDX-License-Identifier: Apache-2.0
/**
 * The tables of the snapshots of persistent actors and of streams.
 *
 * <p><b>Tests.</b> In this package, start with {@code StreamSnapshotsKeysTest}. In {@code
 * dev/integration-tests}, see {@code it.journal.SnapshotStoreTest} and {@code
 * it.journal.SnapshotFailuresTest}.
 */
@NullMarked
package io.holdfast.internal.cassandra.snapshots;

import org.jspecify.annotations.NullMarked;

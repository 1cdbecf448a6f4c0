// SPDX-License-Identifier: Apache-2.0
/**
 * Imports the tables of pekko-persistence-cassandra and akka-persistence-cassandra, the source,
 * into a Holdfast keyspace, the target. An id is an {@code Original} in the source, and a {@code
 * Copy} in the target.
 *
 * <p>An operator runs the import while the application runs, and one last time while it is stopped.
 * To keep that stop short, {@code ImportRun} first scans only the keys of both sides: the listing.
 * {@code Fingerprints} tell from it which ids have changed, and {@code IdImport} compares and
 * writes these. The target itself records the progress, so a run needs no checkpoint.
 *
 * <p>A finding is a problem if it keeps an id from being equal, and otherwise a note.
 */
@NullMarked
package io.holdfast.cli.importing;

import org.jspecify.annotations.NullMarked;

// SPDX-License-Identifier: Apache-2.0
/**
 * The implementation of the journal and of the snapshot store. {@code JournalParts} connects the
 * classes. Persistent actors use {@code ActorWrites}, {@code ActorRecoveries} and {@code
 * ActorDeletions}; the streams of the event store use {@code OwnerRequests}. All share the {@code
 * CurrentWriter}, and {@code Maintenance} drives the background work.
 *
 * <p><b>Tests.</b> In this package, start with {@code WritePlanTest} and {@code WriteRequestsTest}.
 * In {@code dev/integration-tests}, see {@code it.journal}.
 */
@NullMarked
package io.holdfast.internal.journal;

import org.jspecify.annotations.NullMarked;

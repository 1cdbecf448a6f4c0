// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra;

/**
 * The tables of one keyspace on a connected session.
 *
 * @param storeId the name of the keyspace in offsets of the feed
 * @param deletesLogs whether rows of logs may be deleted, because all nodes know that
 */
record Tables(
    EventsTable events,
    StreamsTable streams,
    RevocationsTable revocations,
    TransactionsTable transactions,
    CommitLogTable commitLog,
    EventCopiesTable copies,
    CopyRemoval copyRemoval,
    UnloggedBatchesTable unloggedBatches,
    WritersTable writers,
    SnapshotWrites snapshotWrites,
    SnapshotLoads snapshotLoads,
    StreamSnapshotsTable streamSnapshots,
    DurableStatesTable durableStates,
    SubjectKeysTable subjectKeys,
    SubscriptionsTable subscriptions,
    SubscriptionInstancesTable subscriptionInstances,
    ParkedEventsTable parkedEvents,
    SettingsTable settings,
    DiskUsage diskUsage,
    String storeId,
    boolean deletesLogs) {}

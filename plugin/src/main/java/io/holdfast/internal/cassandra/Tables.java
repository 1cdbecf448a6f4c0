// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra;

import io.holdfast.internal.cassandra.events.EventsTable;
import io.holdfast.internal.cassandra.events.Partitions;
import io.holdfast.internal.cassandra.events.RevocationsTable;
import io.holdfast.internal.cassandra.events.StreamsTable;
import io.holdfast.internal.cassandra.events.TransactionsTable;
import io.holdfast.internal.cassandra.log.CommitLogTable;
import io.holdfast.internal.cassandra.log.CopyRemoval;
import io.holdfast.internal.cassandra.log.EventCopiesTable;
import io.holdfast.internal.cassandra.log.UnloggedBatchesTable;
import io.holdfast.internal.cassandra.log.WritersTable;
import io.holdfast.internal.cassandra.memory.ReadBudget;
import io.holdfast.internal.cassandra.requests.DiskUsage;
import io.holdfast.internal.cassandra.requests.GroupedWrites;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.internal.cassandra.schema.SettingsTable;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.snapshots.SnapshotChunksTable;
import io.holdfast.internal.cassandra.snapshots.SnapshotLoads;
import io.holdfast.internal.cassandra.snapshots.SnapshotWrites;
import io.holdfast.internal.cassandra.snapshots.SnapshotsTable;
import io.holdfast.internal.cassandra.snapshots.StreamSnapshotsTable;
import io.holdfast.internal.cassandra.states.DurableStatesTable;
import io.holdfast.internal.cassandra.states.SubjectKeysTable;
import io.holdfast.internal.cassandra.subscriptions.ParkedEventsTable;
import io.holdfast.internal.cassandra.subscriptions.SubscriptionInstancesTable;
import io.holdfast.internal.cassandra.subscriptions.SubscriptionsTable;
import io.holdfast.internal.cassandra.table.Statements;
import java.util.Map;

/**
 * The tables of one keyspace on a connected session.
 *
 * @param storeId the name of the keyspace in offsets of the feed
 */
public record Tables(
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
    String clusterName,
    String storeId) {
  /**
   * The tables of a keyspace whose schema is ready.
   *
   * @param stored the rows of the table {@code settings}
   * @param address this node's address, for the list of writers
   */
  public static Tables of(
      Requests requests,
      Statements statements,
      CassandraSettings settings,
      ReadBudget reads,
      Map<String, String> stored,
      String address) {
    GroupedWrites writes = new GroupedWrites(requests, settings);
    SnapshotsTable snapshots = new SnapshotsTable(requests, statements);
    SnapshotChunksTable chunks = new SnapshotChunksTable(requests, statements);
    EventCopiesTable copies = new EventCopiesTable(requests, statements, settings);
    return new Tables(
        new EventsTable(requests, statements, settings, writes, reads),
        new StreamsTable(requests, statements, settings, writes),
        new RevocationsTable(requests, statements),
        new TransactionsTable(requests, statements),
        new CommitLogTable(requests, statements),
        copies,
        new CopyRemoval(requests, statements, new Partitions(settings.partitionSize()), copies),
        new UnloggedBatchesTable(requests, statements),
        new WritersTable(requests, statements, address, Schema.VERSION),
        new SnapshotWrites(snapshots, chunks, reads),
        new SnapshotLoads(snapshots, chunks, reads),
        new StreamSnapshotsTable(requests, statements, reads, settings),
        new DurableStatesTable(requests, statements, settings.consistency(), reads),
        new SubjectKeysTable(requests, statements, settings, writes),
        new SubscriptionsTable(requests, statements),
        new SubscriptionInstancesTable(requests, statements),
        new ParkedEventsTable(requests, statements),
        new SettingsTable(requests, statements),
        new DiskUsage(requests),
        requests.clusterName(),
        String.valueOf(stored.get(Schema.STORE_ID)));
  }
}

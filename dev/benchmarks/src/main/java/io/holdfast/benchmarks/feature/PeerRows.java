// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.feature;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchType;
import com.datastax.oss.driver.api.core.cql.BatchableStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Statement;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/** Writes rows in the format of pekko-persistence-cassandra, much faster than its actors would. */
final class PeerRows {
  private static final int MAX_OPEN = 32;
  private static final int MAX_BATCH = 100;

  private final CqlSession session;
  private final PreparedStatement event;
  private final PreparedStatement snapshot;
  private final PreparedStatement deletion;
  private final Deque<CompletionStage<?>> open = new ArrayDeque<>();
  private final Random random = new Random(1);
  private final String writer = UUID.randomUUID().toString();

  /** Creates the tables, in the keyspace {@code pekko}. */
  PeerRows(CqlSession session) {
    this.session = session;
    session.execute(
        "CREATE KEYSPACE pekko WITH replication = {'class':'SimpleStrategy','replication_factor':1}");
    String common =
        "persistence_id text, sequence_nr bigint, ser_id int, ser_manifest text, meta blob, meta_ser_id int, meta_ser_manifest text, ";
    session.execute(
        "CREATE TABLE pekko.messages ("
            + common
            + "partition_nr bigint, timestamp timeuuid, timebucket text, writer_uuid text,"
            + " event_manifest text, event blob, tags set<text>,"
            + " PRIMARY KEY ((persistence_id, partition_nr), sequence_nr, timestamp))");
    session.execute(
        "CREATE TABLE pekko.snapshots ("
            + common
            + "timestamp bigint, snapshot_data blob, PRIMARY KEY (persistence_id, sequence_nr))"
            + " WITH CLUSTERING ORDER BY (sequence_nr DESC)");
    session.execute(
        "CREATE TABLE pekko.metadata (persistence_id text PRIMARY KEY, deleted_to bigint)");
    event =
        session.prepare(
            "INSERT INTO pekko.messages (persistence_id, partition_nr, sequence_nr, timestamp, writer_uuid,"
                + " ser_id, event, tags) VALUES (?, 0, ?, now(), ?, 4, ?, {'orders'})");
    snapshot =
        session.prepare(
            "INSERT INTO pekko.snapshots (persistence_id, sequence_nr, timestamp, ser_id, snapshot_data)"
                + " VALUES (?, ?, 1, 4, ?)");
    deletion =
        session.prepare("INSERT INTO pekko.metadata (persistence_id, deleted_to) VALUES (?, ?)");
  }

  void events(int id, long first, long last) {
    for (long from = first; from <= last; from += MAX_BATCH) {
      List<BatchableStatement<?>> rows = new ArrayList<>();
      for (long nr = from; nr <= Math.min(last, from + MAX_BATCH - 1); nr++) {
        rows.add(event.bind("Order|" + id, nr, writer, payload()));
      }
      send(BatchStatement.newInstance(BatchType.UNLOGGED, rows));
    }
  }

  void snapshot(int id, long sequenceNr) {
    send(snapshot.bind("Order|" + id, sequenceNr, payload()));
  }

  void deleteTo(int id, long sequenceNr) {
    send(deletion.bind("Order|" + id, sequenceNr));
  }

  private ByteBuffer payload() {
    byte[] bytes = new byte[200];
    random.nextBytes(bytes);
    return ByteBuffer.wrap(bytes);
  }

  private void send(Statement<?> statement) {
    open.add(session.executeAsync(statement));
    if (open.size() > MAX_OPEN) {
      open.remove().toCompletableFuture().join();
    }
  }

  /** Returns when all rows are stored. The driver limits the time. */
  void finish() {
    while (!open.isEmpty()) {
      open.remove().toCompletableFuture().join();
    }
  }
}

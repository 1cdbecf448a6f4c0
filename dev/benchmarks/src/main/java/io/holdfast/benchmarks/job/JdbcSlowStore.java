// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.job;

import io.holdfast.benchmarks.job.SlowHistory.Appended;
import io.holdfast.benchmarks.load.StreamEventSerializer;
import io.holdfast.benchmarks.subject.JdbcPeerJobStore;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import org.apache.pekko.NotUsed;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.stream.javadsl.Source;

/**
 * The rows of pekko-persistence-jdbc, which are the same at any pace. Rare events get a second tag.
 */
record JdbcSlowStore(JdbcPeerJobStore node) implements SlowStore {
  private static final int ROWS_AT_ONCE = 1_000;

  @Override
  public void fill(List<Appended> history) throws SQLException {
    StreamEventSerializer serializer = new StreamEventSerializer();
    String writer = UUID.randomUUID().toString();
    try (PreparedStatement insert =
        node.database()
            .prepare(
                "INSERT INTO event_journal (persistence_id, sequence_number, writer, write_timestamp, adapter_manifest,"
                    + " event_ser_id, event_ser_manifest, event_payload) VALUES (?, ?, ?, ?, '', ?, ?, ?)")) {
      int rows = 0;
      for (Appended one : history) {
        insert.setString(1, one.stream());
        insert.setLong(2, one.version());
        insert.setString(3, writer);
        insert.setLong(4, one.time().toEpochMilli());
        insert.setInt(5, serializer.identifier());
        insert.setString(6, serializer.manifest(one.event()));
        insert.setBytes(7, serializer.toBinary(one.event()));
        insert.addBatch();
        if (++rows % ROWS_AT_ONCE == 0 || rows == history.size()) {
          insert.executeBatch();
        }
      }
    }
    tag(JdbcPeerJobStore.TAG, "%");
    tag(SlowHistory.RARE, SlowHistory.RARE);
  }

  private void tag(String tag, String streamPattern) throws SQLException {
    try (PreparedStatement insert =
        node.database()
            .prepare(
                "INSERT INTO event_tag SELECT ordering, ? FROM event_journal WHERE persistence_id LIKE ? ORDER BY ordering")) {
      insert.setString(1, tag);
      insert.setString(2, streamPattern);
      insert.executeUpdate();
    }
  }

  @Override
  public Source<?, NotUsed> rareEvents() {
    return node.queries().currentEventsByTag(SlowHistory.RARE, Offset.noOffset());
  }
}

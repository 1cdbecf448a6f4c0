// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import static io.holdfast.jdbc.LedgerSchema.key;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.subscription.FeedBatch.OffsetChange;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The bookkeeping of one read model, within one transaction: the offset of each instance, the last
 * handled version of each stream, and the events that are parked. Every transaction that writes
 * locks offsets first.
 *
 * @param name the {@linkplain LedgerSchema#key key} of the read model
 */
record Ledger(Connection connection, String name) {
  /** Some databases allow no longer list after {@code IN}. */
  private static final int MAX_LIST = 1_000;

  private static final String OFFSET =
      "SELECT feed_offset FROM holdfast_offsets WHERE read_model = ? AND instance_nr = ?";
  private static final String VERSIONS =
      "SELECT stream_key, version FROM holdfast_streams WHERE read_model = ? AND stream_key ";
  private static final String INSERT_VERSIONS =
      "INSERT INTO holdfast_streams (read_model, stream_key, version) ";

  private interface RowReader {
    void read(ResultSet row) throws SQLException;
  }

  Optional<String> offset(int instance) throws SQLException {
    return readOffset(OFFSET, instance);
  }

  /** A missing row is not locked, but only one transaction can insert it. */
  Optional<String> lockOffset(int instance) throws SQLException {
    return readOffset(OFFSET + " FOR UPDATE", instance);
  }

  private Optional<String> readOffset(String sql, int instance) throws SQLException {
    List<String> found = new ArrayList<>();
    query(sql, row -> found.add(row.getString(1)), instance);
    return found.stream().findFirst();
  }

  /** The offsets by instance. */
  Map<Integer, String> lockOffsets() throws SQLException {
    Map<Integer, String> found = new HashMap<>();
    query(
        "SELECT instance_nr, feed_offset FROM holdfast_offsets WHERE read_model = ? ORDER BY instance_nr FOR UPDATE",
        row -> found.put(row.getInt(1), row.getString(2)));
    return found;
  }

  /** Replaces an offset that this transaction has locked. */
  void storeOffset(OffsetChange change) throws SQLException {
    execute(
        change.before().isEmpty()
            ? "INSERT INTO holdfast_offsets (feed_offset, read_model, instance_nr) VALUES (?, ?, ?)"
            : "UPDATE holdfast_offsets SET feed_offset = ? WHERE read_model = ? AND instance_nr = ?",
        List.of(List.of(change.after(), name, change.instance())));
  }

  /** The last handled versions of those streams that have one. */
  Map<String, Long> versions(Collection<String> streams) throws SQLException {
    Map<String, String> ids = new HashMap<>();
    streams.forEach(stream -> ids.put(key(stream), stream));
    Object[] keys = ids.keySet().toArray(String[]::new);
    Map<String, Long> found = new HashMap<>();
    RowReader reader =
        row ->
            found.put(
                requireNonNull(
                    ids.get(row.getString(1)),
                    "the column stream_key needs a case-sensitive collation"),
                row.getLong(2));
    if (isPostgres()) {
      query(VERSIONS + "= ANY (?)", reader, connection.createArrayOf("varchar", keys));
      return found;
    }
    for (int from = 0; from < keys.length; from += MAX_LIST) {
      Object[] some = Arrays.copyOfRange(keys, from, Math.min(keys.length, from + MAX_LIST));
      query(VERSIONS + "IN (?" + ", ?".repeat(some.length - 1) + ")", reader, some);
    }
    return found;
  }

  /**
   * Stores last handled versions.
   *
   * @param known the streams that have one already
   */
  void storeVersions(Map<String, Long> versions, Set<String> known) throws SQLException {
    if (isPostgres()) {
      update(
          INSERT_VERSIONS
              + "SELECT ?, * FROM unnest(?, ?) ON CONFLICT (stream_key, read_model) DO UPDATE SET version = excluded.version",
          connection.createArrayOf(
              "varchar", versions.keySet().stream().map(LedgerSchema::key).toArray(String[]::new)),
          connection.createArrayOf("int8", versions.values().toArray(Long[]::new)));
      return;
    }
    List<List<?>> changed = new ArrayList<>();
    List<List<?>> added = new ArrayList<>();
    versions.forEach(
        (stream, version) -> {
          if (known.contains(stream)) {
            changed.add(List.of(version, name, key(stream)));
          } else {
            added.add(List.of(name, key(stream), version));
          }
        });
    execute(
        "UPDATE holdfast_streams SET version = ? WHERE read_model = ? AND stream_key = ?", changed);
    execute(INSERT_VERSIONS + "VALUES (?, ?, ?)", added);
  }

  /** There, one statement with arrays replaces a statement for each stream. */
  private boolean isPostgres() throws SQLException {
    return connection.getMetaData().getDatabaseProductName().equals("PostgreSQL");
  }

  /** The first parked version of each stream that has one. */
  Map<String, Long> firstParked() throws SQLException {
    Map<String, Long> found = new HashMap<>();
    query(
        "SELECT encoded_stream_id, MIN(version) FROM holdfast_parked WHERE read_model = ? GROUP BY encoded_stream_id",
        row -> found.put(URLDecoder.decode(row.getString(1), UTF_8), row.getLong(2)));
    return found;
  }

  /** The parked versions of a stream up to one, inclusive and in order. */
  List<Long> parked(String stream, long upTo) throws SQLException {
    List<Long> found = new ArrayList<>();
    query(
        "SELECT version FROM holdfast_parked WHERE read_model = ? AND stream_key = ? AND version <= ? ORDER BY version",
        row -> found.add(row.getLong(1)),
        key(stream),
        upTo);
    return found;
  }

  void park(String stream, long version) throws SQLException {
    unpark(stream, version);
    update(
        "INSERT INTO holdfast_parked (read_model, stream_key, version, encoded_stream_id) VALUES (?, ?, ?, ?)",
        key(stream),
        version,
        URLEncoder.encode(stream, UTF_8));
  }

  void unpark(String stream, long version) throws SQLException {
    update(
        "DELETE FROM holdfast_parked WHERE read_model = ? AND stream_key = ? AND version = ?",
        key(stream),
        version);
  }

  /** Deletes all but the offsets. */
  void forgetEvents() throws SQLException {
    update("DELETE FROM holdfast_streams WHERE read_model = ?");
    update("DELETE FROM holdfast_parked WHERE read_model = ?");
  }

  private void query(String sql, RowReader reader, Object... afterName) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      bind(statement, withName(afterName));
      try (ResultSet rows = statement.executeQuery()) {
        while (rows.next()) {
          reader.read(rows);
        }
      }
    }
  }

  private void update(String sql, Object... afterName) throws SQLException {
    execute(sql, List.of(withName(afterName)));
  }

  private List<Object> withName(Object... values) {
    return Stream.concat(Stream.of(name), Stream.of(values)).toList();
  }

  private void execute(String sql, List<List<?>> rows) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (List<?> row : rows) {
        bind(statement, row);
        statement.addBatch();
      }
      statement.executeBatch();
    }
  }

  private static void bind(PreparedStatement statement, List<?> values) throws SQLException {
    for (int i = 0; i < values.size(); i++) {
      statement.setObject(i + 1, values.get(i));
    }
  }
}

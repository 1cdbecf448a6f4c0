// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import static io.holdfast.jdbc.LedgerSchema.key;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.eventstore.subscription.FeedBatch.OffsetChange;
import io.holdfast.internal.subscription.handler.LedgerStore.Contents;
import io.holdfast.jdbc.Pipeline.RowReader;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The bookkeeping of one read model, within one transaction: the offset of each instance, the last
 * handled version of each stream, and the events that are parked. Every transaction that writes
 * locks offsets first. {@link LedgerSchema} has the tables, and {@link Versions} explains batches.
 *
 * <p>An <em>instance</em> is one of the workers that share the streams. A <em>batch</em> here is a
 * row of {@code holdfast_batches}, into which one transaction has packed the versions of all its
 * streams. The helpers {@code query} and {@code update} bind the read model's name to the first
 * {@code ?} of a statement, so their callers pass only the further values. If a statement needs the
 * name twice, its caller passes the second one. The dialect's {@link Pipeline} sends the
 * statements, and may hold one back to share the round trip of the next.
 *
 * <p>A restore may bring the offsets back before the application's rows. So {@link
 * LedgerSchema#requireRestored} fails while one is in progress.
 *
 * @param name the {@linkplain LedgerSchema#key key} of the read model
 */
record Ledger(Dialect dialect, String name) {
  /** Some databases allow no longer list after {@code IN}. */
  private static final int MAX_LIST = 1_000;

  private static final String LOCK_OFFSET =
      "SELECT feed_offset FROM holdfast_offsets WHERE read_model = ? AND instance_nr = ? FOR UPDATE";
  private static final String UPDATE_OFFSET =
      "UPDATE holdfast_offsets SET feed_offset = ? WHERE read_model = ? AND instance_nr = ?";
  private static final String INSERT_BATCH =
      "INSERT INTO holdfast_batches (read_model, id, instance_nr, instances, versions) VALUES (?, ?, ?, ?, ?)";
  private static final String VERSIONS =
      "SELECT stream_key, version FROM holdfast_streams WHERE read_model = ? AND stream_key ";
  private static final String INSERT_VERSIONS =
      "INSERT INTO holdfast_streams (read_model, stream_key, version) ";

  /**
   * Selects the batches that may have streams of a {@link Share}: those of its instance, and all
   * that were written with another number of instances, when the streams were divided differently.
   */
  private static final String BATCHES_OF_SHARE =
      " FROM holdfast_batches WHERE read_model = ? AND (instance_nr = ? OR instances <> ?)";

  /** The streams of one of a number of instances. */
  record Share(int instance, int instances) {
    static final Share ALL = new Share(0, 1);
  }

  /**
   * The facts that each transaction with events needs, in one round trip.
   *
   * @param batches the number of rows in {@code holdfast_batches} that may have streams of a share
   * @param lastId their highest id
   */
  record Summary(int batches, long lastId, boolean hasParked) {}

  /** Learns whether an offset was the expected one, and so was replaced. */
  interface Outcome {
    void accept(boolean isStored);
  }

  Connection connection() throws SQLException {
    return dialect.connection();
  }

  /** Reads offsets (0) and parked events (1) in one statement, so both show the same moment. */
  Contents contents() throws SQLException {
    Map<Integer, String> offsets = new HashMap<>();
    Map<String, Set<Long>> parked = new HashMap<>();
    query(
        "SELECT 0, instance_nr, feed_offset FROM holdfast_offsets WHERE read_model = ?"
            + " UNION ALL SELECT 1, version, encoded_stream_id FROM holdfast_parked WHERE read_model = ?",
        row -> {
          if (row.getInt(1) == 0) {
            offsets.put(row.getInt(2), row.getString(3));
          } else {
            parked
                .computeIfAbsent(
                    URLDecoder.decode(row.getString(3), UTF_8), added -> new HashSet<>())
                .add(row.getLong(2));
          }
        },
        name);
    LedgerSchema.requireRestored(this);
    return new Contents(offsets, parked);
  }

  /** Describes the sessions that have long locked offsets, and ends those of unresponsive nodes. */
  List<String> confrontHolders(WaitLimits limits) throws SQLException {
    List<String> holders = dialect.confrontHolders(name, limits);
    endTransactionsOfFailedOverNodes(); // A replay or a rebuild also locks other nodes' offsets.
    return holders;
  }

  /** Frees the locks of unreachable nodes, without waiting until their sessions count as idle. */
  void endTransactionsOfFailedOverNodes() throws SQLException {
    for (String node : dialect.facts.failedOverNodes()) {
      dialect.endTransactionsOf(name, node);
    }
  }

  /** A missing row is not locked, but only one transaction can insert it. */
  Optional<String> lockOffset(int instance) throws SQLException {
    List<String> found = new ArrayList<>();
    query(LOCK_OFFSET, row -> found.add(row.getString(1)), instance);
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

  /** Locks an offset and replaces it. Returns false if it is not the expected one. */
  boolean storeOffset(OffsetChange change) throws SQLException {
    if (change.before().isEmpty()) {
      update(
          "INSERT INTO holdfast_offsets (read_model, instance_nr, feed_offset) VALUES (?, ?, ?)",
          change.instance(),
          change.after());
      return true;
    }
    if (dialect instanceof PostgresDialect postgres) {
      // One statement compares and replaces. The flush sends it, and so brings its outcome.
      List<Boolean> outcome = new ArrayList<>();
      postgres.replaceOffset(name, change, /* checksTables= */ false, outcome::add);
      dialect.pipeline.flush();
      return outcome.get(0);
    }
    // Other databases may compare long strings without their case, or not at all.
    boolean isExpected = lockOffset(change.instance()).equals(change.before());
    if (isExpected) {
      dialect.pipeline.update(UPDATE_OFFSET, List.of(change.after(), name, change.instance()));
    }
    return isExpected;
  }

  /**
   * Like {@link #storeOffset}, but not while a restore fills the tables. The outcome may come only
   * with the next statement.
   */
  void storeOffsetUnlessRestoring(OffsetChange change, Outcome outcome) throws SQLException {
    if (dialect instanceof PostgresDialect postgres && change.before().isPresent()) {
      // The statement itself checks that no restore has replaced the tables.
      postgres.replaceOffset(name, change, /* checksTables= */ true, outcome);
      return;
    }
    dialect.holdFirstTable(); // A restore drops that table first, so it must wait for the commit.
    boolean isStored = storeOffset(change);
    LedgerSchema.requireRestored(this);
    outcome.accept(isStored);
  }

  /**
   * Stores an offset, whatever the row holds. An instance's first transaction may be inserting the
   * row, which no lock shows: the insert then waits for that transaction, and fails if it commits.
   * Needs the isolation level "read committed".
   */
  void overwriteOffset(int instance, String offset) throws SQLException {
    Optional<String> before = lockOffset(instance);
    if (before.isEmpty()) {
      Savepoint withoutRow = connection().setSavepoint();
      try {
        storeOffset(new OffsetChange(instance, before, offset));
        return;
      } catch (SQLException refused) {
        connection().rollback(withoutRow);
        before = Optional.of(lockOffset(instance).orElseThrow(() -> refused));
      }
    }
    storeOffset(new OffsetChange(instance, before, offset));
  }

  Summary summary(Share share) throws SQLException {
    List<Summary> found = new ArrayList<>();
    query(
        "SELECT COUNT(*), MAX(id), (SELECT COUNT(*) FROM holdfast_parked WHERE read_model = ?)"
            + BATCHES_OF_SHARE,
        row -> found.add(new Summary(row.getInt(1), row.getLong(2), row.getLong(3) > 0)),
        name,
        share.instance(),
        share.instances());
    return found.get(0);
  }

  /** The {@link Pipeline} may send this insert only with the next statement. */
  void addBatch(Share share, long id, String versions) throws SQLException {
    dialect.pipeline.updateLater(
        INSERT_BATCH, List.of(name, id, share.instance(), share.instances(), versions), rows -> {});
  }

  /**
   * Whether a batch exists. Locks no other row. If the result is false, the caller must roll back.
   *
   * <p>On PostgreSQL, a query at the level "serializable" would conflict with the writes of other
   * read models. So this tries to insert the row there, which succeeds only if it was missing.
   */
  boolean hasBatch(Share share, long id) throws SQLException {
    if (isPostgres()) {
      List<?> row = List.of(name, id, share.instance(), share.instances(), "");
      return dialect.pipeline.update(INSERT_BATCH + " ON CONFLICT DO NOTHING", row) == 0;
    }
    return !dialect
        .column("SELECT id FROM holdfast_batches WHERE read_model = ? AND id = ?", name, id)
        .isEmpty();
  }

  /**
   * Deletes and returns the packed versions of the {@link #BATCHES_OF_SHARE}. Waits for a
   * transaction that takes some of them.
   */
  List<String> takeBatches(Share share) throws SQLException {
    List<Long> ids = new ArrayList<>();
    query(
        "SELECT id" + BATCHES_OF_SHARE + " ORDER BY id",
        row -> ids.add(row.getLong(1)),
        share.instance(),
        share.instances());
    List<String> found = new ArrayList<>();
    for (long id : ids) {
      // One by one, because MariaDB would lock all rows that it scans, also of other instances.
      query(
          "SELECT versions FROM holdfast_batches WHERE read_model = ? AND id = ? FOR UPDATE",
          row -> found.add(row.getString(1)),
          id);
    }
    deleteBatches(ids.stream());
    return found;
  }

  void deleteBatches(Stream<Long> ids) throws SQLException {
    String sql = "DELETE FROM holdfast_batches WHERE read_model = ? AND id = ";
    if (isPostgres()) {
      update(sql + "ANY (?)", connection().createArrayOf("int8", ids.toArray(Long[]::new)));
    } else {
      dialect.pipeline.updateEach(sql + "?", ids.<List<?>>map(id -> List.of(name, id)).toList());
    }
  }

  /** The versions in {@code holdfast_streams}, by the keys of streams. */
  Map<String, Long> versions(Set<String> streamKeys) throws SQLException {
    Object[] keys = streamKeys.toArray(String[]::new);
    Map<String, Long> found = new HashMap<>();
    RowReader reader = row -> found.put(row.getString(1), row.getLong(2));
    if (keys.length > 0 && isPostgres()) {
      query(VERSIONS + "= ANY (?)", reader, connection().createArrayOf("varchar", keys));
      return found;
    }
    for (int from = 0; from < keys.length; from += MAX_LIST) {
      Object[] some = Arrays.copyOfRange(keys, from, Math.min(keys.length, from + MAX_LIST));
      query(VERSIONS + "IN (?" + ", ?".repeat(some.length - 1) + ")", reader, some);
    }
    return found;
  }

  /** Stores versions by the keys of streams. */
  void storeVersions(Map<String, Long> versions) throws SQLException {
    if (versions.isEmpty()) {
      return;
    }
    if (isPostgres()) {
      update(
          INSERT_VERSIONS
              + "SELECT ?, * FROM unnest(?, ?) ON CONFLICT (stream_key, read_model) DO UPDATE SET version = excluded.version",
          connection().createArrayOf("varchar", versions.keySet().toArray(String[]::new)),
          connection().createArrayOf("int8", versions.values().toArray(Long[]::new)));
      return;
    }
    Set<String> known = versions(versions.keySet()).keySet();
    List<List<?>> changed = new ArrayList<>();
    List<List<?>> added = new ArrayList<>();
    versions.forEach((stream, version) -> {
      if (known.contains(stream)) {
        changed.add(List.of(version, name, stream));
      } else {
        added.add(List.of(name, stream, version));
      }
    });
    dialect.pipeline.updateEach(
        "UPDATE holdfast_streams SET version = ? WHERE read_model = ? AND stream_key = ?", changed);
    dialect.pipeline.updateEach(INSERT_VERSIONS + "VALUES (?, ?, ?)", added);
  }

  /** Like {@link #storeVersions}, for rows that other instances may insert at the same time. */
  void storeSharedVersions(Map<String, Long> versions) throws SQLException {
    if (dialect instanceof InnoDbDialect) {
      for (Map.Entry<String, Long> row : versions.entrySet()) {
        update(
            INSERT_VERSIONS + "VALUES (?, ?, ?) ON DUPLICATE KEY UPDATE version = ?",
            row.getKey(),
            row.getValue(),
            row.getValue());
      }
    } else {
      storeVersions(versions);
    }
  }

  /** PostgreSQL has arrays and upserts, so one statement can replace several. */
  private boolean isPostgres() {
    return dialect instanceof PostgresDialect;
  }

  Set<String> parkedStreams() throws SQLException {
    Set<String> found = new HashSet<>();
    query(
        "SELECT DISTINCT encoded_stream_id FROM holdfast_parked WHERE read_model = ?",
        row -> found.add(URLDecoder.decode(row.getString(1), UTF_8)));
    return found;
  }

  /** The parked versions of a stream up to {@code upTo}, inclusive and in order. */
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
    unpark(stream, version); // The insert would fail if the event is parked already.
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

  void forgetOffsets() throws SQLException {
    update("DELETE FROM holdfast_offsets WHERE read_model = ?");
  }

  /** Deletes all but the offsets. */
  void forgetEvents() throws SQLException {
    update("DELETE FROM holdfast_batches WHERE read_model = ?");
    update("DELETE FROM holdfast_streams WHERE read_model = ?");
    update("DELETE FROM holdfast_parked WHERE read_model = ?");
  }

  private void query(String sql, RowReader reader, Object... afterName) throws SQLException {
    dialect.pipeline.query(sql, withName(afterName), reader);
  }

  private void update(String sql, Object... afterName) throws SQLException {
    dialect.pipeline.update(sql, withName(afterName));
  }

  private List<Object> withName(Object... values) {
    return Stream.concat(Stream.of(name), Stream.of(values)).toList();
  }
}

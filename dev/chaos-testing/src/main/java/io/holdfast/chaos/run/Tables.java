// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DefaultConsistencyLevel;
import com.datastax.oss.driver.api.core.cql.ResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads Holdfast's tables as {@code docs/internals/storage-format.md} describes them, for facts
 * that no client can see. Methods fail with a {@link DriverException}. Not thread-safe.
 */
final class Tables implements AutoCloseable {
  private static final int BUCKET_ROWS = 10_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /**
   * An entry of the list of writers.
   *
   * @param end of its log; 0 for none
   */
  record Writer(
      long number, UUID id, String address, Instant heartbeat, long end, boolean closed) {}

  /**
   * The beginning of a log.
   *
   * @param loggedAt the time of the row before it; {@code null} if there is none
   */
  record Begin(long position, @Nullable Instant loggedAt) {}

  private final Replicas replicas;
  private final String keyspace;
  private @Nullable CqlSession session;

  /** Connects with the first read. */
  Tables(Replicas replicas, String keyspace) {
    this.replicas = replicas;
    this.keyspace = keyspace;
  }

  List<Writer> writers() {
    List<Writer> writers = new ArrayList<>();
    for (Row row : select("*", "writers WHERE bucket = 0 AND number > 0")) {
      UUID id = row.getUuid("writer_id");
      if (id != null) {
        Instant heartbeat =
            Stream.of("started_at", "heartbeat")
                .map(row::getInstant)
                .filter(Objects::nonNull)
                .max(Comparator.naturalOrder())
                .orElseThrow();
        writers.add(
            new Writer(
                row.getLong("number"),
                id,
                String.valueOf(row.getString("address")),
                heartbeat,
                row.getLong("log_end"),
                row.getBoolean("closed")));
      }
    }
    return writers;
  }

  Begin begin(Writer writer) {
    Row row =
        select(
                "settled_to, logged_at",
                "commit_log WHERE writer_id = ? AND bucket = 0 AND position = 0",
                writer.id())
            .one();
    return row == null ? new Begin(1, null) : new Begin(row.getLong(0), row.getInstant(1));
  }

  /** The positions of a log that have rows. */
  BitSet positions(Writer writer) {
    BitSet positions = new BitSet();
    for (long bucket = 0;
        bucket * BUCKET_ROWS <= Math.max(positions.length(), begin(writer).position());
        bucket++) {
      select(
              "position",
              "commit_log WHERE writer_id = ? AND bucket = ? AND position > 0",
              writer.id(),
              bucket)
          .forEach(row -> positions.set(Math.toIntExact(row.getLong(0))));
    }
    return positions;
  }

  /** The version up to which an actor's events are gone for the feed, too. */
  long erasedTo(String actor) {
    Row row = select("deleted_to", "streams WHERE persistence_id = ?", actor).one();
    return row == null ? 0 : row.getLong(0);
  }

  private ResultSet select(String columns, String rows, Object... values) {
    if (session == null) {
      session = replicas.connect();
    }
    return session.execute(
        SimpleStatement.newInstance(
                "SELECT %s FROM %s.%s".formatted(columns, keyspace, rows), values)
            .setConsistencyLevel(DefaultConsistencyLevel.QUORUM)
            .setTimeout(TIMEOUT));
  }

  @Override
  public void close() {
    if (session != null) {
      session.close();
    }
  }
}

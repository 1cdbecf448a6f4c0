// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.toSet;

import com.datastax.oss.driver.api.core.cql.Row;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.SharedThreads;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.startup.SetupRequests;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Notices a {@code TRUNCATE}, which Cassandra does not announce. Each Cassandra node records the
 * time of a table's last truncation. These times differ, so the same node is asked while it
 * answers. One is enough, because a truncation needs all of them. Thread-safe.
 */
public final class Truncations {
  /** The tables that have the streams. If all of them are emptied, they agree again. */
  public static final Set<String> OF_STREAMS = Set.of("events", "streams", "transactions");

  private static final List<String> WATCHED =
      Stream.concat(OF_STREAMS.stream(), Stream.of("durable_states", "subject_keys")).toList();
  static final String SELECT = "SELECT host_id, truncated_at FROM system.local WHERE key = 'local'";
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final SetupRequests requests;
  private final String keyspace;
  private final Function<String, @Nullable UUID> idOfTable;

  /** The last answer of each Cassandra node: milliseconds by table, or 0. */
  @GuardedBy("this")
  private final Map<UUID, Map<String, Long>> times = new HashMap<>();

  private volatile @Nullable UUID host;

  public Truncations(
      SetupRequests requests, String keyspace, Function<String, @Nullable UUID> idOfTable) {
    this.requests = requests;
    this.keyspace = keyspace;
    this.idOfTable = idOfTable;
  }

  /** The tables that were truncated since the last call, which must have ended. Never fails. */
  public CompletionStage<Set<String>> readNew() {
    return ask(host)
        .exceptionallyCompose(failure -> ask(/* node= */ null))
        .thenApply(rows -> compare(rows.get(0)))
        .exceptionally(unreadable -> Set.of());
  }

  private CompletionStage<List<Row>> ask(@Nullable UUID node) {
    var rows = requests.rowsOf(node, SELECT);
    return Stages.limited(TIMEOUT, Stages.unwrapped(rows), SharedThreads.workers());
  }

  private synchronized Set<String> compare(Row local) {
    Map<String, Long> now = new HashMap<>();
    WATCHED.forEach(table -> now.put(table, millisOf(local, idOfTable.apply(table))));
    host = local.getUuid(0);
    Map<String, Long> before = times.put(requireNonNull(local.getUuid(0)), now);
    return WATCHED.stream()
        // A node that has replaced another at its address has the same id, and no earlier record.
        .filter(
            table -> before != null && now.getOrDefault(table, 0L) > before.getOrDefault(table, 0L))
        .collect(toSet());
  }

  /** The time of a table's last truncation in an answer to {@link #SELECT}; 0 if there is none. */
  static long millisOf(Row local, @Nullable UUID table) {
    ByteBuffer value = requireNonNull(local.getMap(1, UUID.class, ByteBuffer.class)).get(table);
    // A position in Cassandra's commit log precedes the time.
    return value == null ? 0 : value.getLong(value.limit() - Long.BYTES);
  }

  /** Keeps other Cassandra nodes from reporting the known truncations again. */
  public synchronized void forgetOtherNodes() {
    times.keySet().removeIf(other -> !other.equals(host));
  }

  /** The epoch before which each table {@link #OF_STREAMS} was emptied; 0 if one never was. */
  public synchronized long emptiedBefore() {
    Map<String, Long> last = times.getOrDefault(host, Map.of());
    return 1_000 * OF_STREAMS.stream().mapToLong(one -> last.getOrDefault(one, 0L)).min().orElse(0);
  }

  /**
   * A time just after both {@code events} and {@code streams} were truncated; 0 if one never was.
   */
  public synchronized long streamsRemovedMicros() {
    Map<String, Long> last = times.getOrDefault(host, Map.of());
    long events = last.getOrDefault("events", 0L);
    long streams = last.getOrDefault("streams", 0L);
    return events == 0 || streams == 0 ? 0 : 1_000 * (Math.min(events, streams) + 1);
  }

  /** The tables {@link #OF_STREAMS} that have no row. */
  public CompletionStage<Set<String>> readEmpty() {
    return Stages.resultsByItem(
            OF_STREAMS,
            table -> requests.rows("SELECT * FROM %s.%s LIMIT 1".formatted(keyspace, table)))
        .thenApply(rows ->
            OF_STREAMS.stream().filter(one -> List.of().equals(rows.get(one))).collect(toSet()));
  }
}

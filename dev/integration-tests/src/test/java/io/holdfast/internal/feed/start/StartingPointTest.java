// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.start;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.feed.logs.FeedSnapshot;
import io.holdfast.internal.feed.logs.LogQueries;
import io.holdfast.internal.writerlog.KnownWriters;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.CqlRequest;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.WriterLogs;
import io.holdfast.test.OwnThread;
import io.holdfast.testkit.CassandraExtension;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Where readers begin that want only events from now on. */
@Tag("slow")
@Tag("feed")
class StartingPointTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private final AtomicInteger pauses = new AtomicInteger();
  private final Clocks clocks =
      new Clocks(
          InstantSource.system(),
          System::nanoTime,
          time -> {
            pauses.incrementAndGet();
            return Clocks.system().pause(time);
          });

  /** The event is in the log, and its writer does not know yet whether it owns the stream. */
  @Test
  void areAwaitedAsLongAsTheirEventsMayBeAcknowledged() throws Exception {
    String keyspace = KEYSPACES.empty();
    try (CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
        JournalSystem writing =
            JournalSystem.start(CASSANDRA, keyspace, gate.settings() + WriterLogs.NO_VOIDING);
        JournalSystem reading = JournalSystem.start(CASSANDRA, keyspace, "")) {
      writing.store("a", 1, "x");
      CassandraStorage storage = new CassandraStorage(reading.system());
      UUID writer = get(storage.readWriters(1)).get(0).id();
      gate.holdAnswers(CqlRequest.FENCE_READ);
      CompletableFuture<Void> appending = OwnThread.run(() -> writing.store("a", 2, "y"));
      await().until(() -> gate.heldAnswers() > 0 && hasEntry(get(storage.readLog(writer, 1)), 2));

      FeedSnapshot place =
          new FeedSnapshot(new KnownWriters(), 1, Map.of(writer, get(storage.readLogEnd(writer))));
      CompletionStage<FeedSnapshot> waiting =
          new StartingPoint(storage, LogQueries.of(storage), clocks, Duration.ofDays(1))
              .await(place);
      await().until(() -> pauses.get() > 1);
      assertThat(waiting.toCompletableFuture()).isNotDone();
      gate.releaseAnswers();
      get(appending);
      assertThat(get(waiting)).isEqualTo(place);

      pauses.set(0);
      get(
          new StartingPoint(storage, LogQueries.of(storage), clocks, Duration.ofDays(1))
              .await(place));
      assertThat(pauses).hasValue(0);
    }
  }

  /** Rows without entries come between others, and settle only what was decided before. */
  @Test
  void areAwaitedBeforeARowWithoutEntries() {
    try (JournalSystem reading = JournalSystem.start(CASSANDRA, KEYSPACES.empty(), "")) {
      CassandraStorage storage = new CassandraStorage(reading.system());
      UUID writer = UUID.fromString("00000000-0000-1000-8000-000000000011");
      LogEntry event = new LogEntry("a", 1, 1, 1, Set.of(), Set.of());
      get(storage.insertLogRow(writer, row(1, List.of(event), 1)));
      get(storage.insertLogRow(writer, row(2, List.of(), 1)));
      FeedSnapshot place = new FeedSnapshot(new KnownWriters(), 1, Map.of(writer, 3L));
      CompletionStage<FeedSnapshot> waiting =
          new StartingPoint(storage, LogQueries.of(storage), clocks, Duration.ofDays(1))
              .await(place);
      await().until(() -> pauses.get() > 1);
      assertThat(waiting.toCompletableFuture()).isNotDone();
      get(storage.insertLogRow(writer, row(3, List.of(), 2)));
      assertThat(get(waiting)).isEqualTo(place);
    }
  }

  /** After a crash, many readers may wait for the dead writer's last row at the same time. */
  @Test
  void areReadRarelyIfTheyStayUnsettled() {
    try (JournalSystem reading = JournalSystem.start(CASSANDRA, KEYSPACES.empty(), "")) {
      CassandraStorage storage = new CassandraStorage(reading.system());
      UUID writer = UUID.fromString("00000000-0000-1000-8000-000000000012");
      LogEntry event = new LogEntry("a", 1, 1, 1, Set.of(), Set.of());
      get(storage.insertLogRow(writer, row(1, List.of(event), 1)));
      Duration limit = Duration.ofHours(1);
      AtomicLong nanos = new AtomicLong();
      Clocks quick =
          new Clocks(
              InstantSource.system(),
              nanos::get,
              time -> {
                pauses.incrementAndGet();
                nanos.addAndGet(time.toNanos());
                return CompletableFuture.completedFuture(null);
              });
      get(
          new StartingPoint(storage, LogQueries.of(storage), quick, limit)
              .await(new FeedSnapshot(new KnownWriters(), 1, Map.of(writer, 2L))));
      assertThat(nanos).hasValue(limit.toNanos());
      assertThat(pauses).hasValueLessThan(30);
    }
  }

  private static LogRow row(long position, List<LogEntry> entries, long settledTo) {
    return new LogRow(
        position, entries, settledTo, Map.of(), Map.of(), List.of(), 1, Instant.now());
  }

  private static boolean hasEntry(List<LogRow> rows, long sequenceNr) {
    return rows.stream()
        .flatMap(row -> row.entries().stream())
        .anyMatch(entry -> entry.firstSequenceNr() == sequenceNr);
  }
}

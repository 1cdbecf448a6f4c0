// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.logs;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.log.Lanes;
import io.holdfast.internal.feed.Feed;
import io.holdfast.internal.feed.common.FeedSettings;
import io.holdfast.internal.settings.Section;
import io.holdfast.internal.writerlog.KnownWriters;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.RegisteredWriter;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.testkit.CassandraExtension;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** How often a node reads the logs of idle writers. */
@Tag("slow")
@Tag("feed")
class HintedLogsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  static final Runnable READER = () -> {};

  static LogCache logs(JournalSystem reading) {
    CassandraStorage storage = new CassandraStorage(reading.system());
    FeedSettings settings =
        FeedSettings.of(Section.ofStore(reading.system().settings().config(), "holdfast"));
    LogCache logs =
        new LogCache(storage, LogQueries.of(storage), settings, Clocks.system(), 1 << 20, () -> {});
    Feed.notifyOfRows(logs, reading.system(), storage);
    reading.system().getWhenTerminated().thenRun(() -> logs.forget(READER));
    return logs;
  }

  /** A read may end after the last reader has gone. */
  @Test
  void logsAreFollowedOnlyWhileThereAreReaders() {
    try (JournalSystem reading = JournalSystem.start(CASSANDRA, KEYSPACES.empty(), "")) {
      reading.store("a", 1, "x");
      LogCache logs = logs(reading);
      UUID writer = get(logs.readWriters()).get(1).id();
      assertThat(get(logs.read(writer, 1, false))).isNotEmpty();
      assertThat(logs.latest(writer, 1)).isEmpty();
      logs.listen(READER, Lanes.ALL);
      assertThat(get(logs.read(writer, 1, false))).isNotEmpty();
      assertThat(logs.latest(writer, 1)).isPresent();
    }
  }

  /** A reader that catches up reads the end of a log, and a row comes that this read misses. */
  @Test
  void aHintCountsAlsoIfALogIsBeingRead() throws Exception {
    String keyspace = KEYSPACES.empty();
    try (CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
        JournalSystem writing = JournalSystem.start(CASSANDRA, keyspace, "");
        JournalSystem reading =
            JournalSystem.start(
                CASSANDRA,
                keyspace,
                gate.settings()
                    + "holdfast.feed.poll-interval = 1 hour\n"
                    + "holdfast.advanced.feed.hinted-poll-interval = 1 hour\n")) {
      CassandraStorage storage = new CassandraStorage(writing.system());
      LogCache logs = logs(reading);
      logs.listen(READER, Lanes.ALL);
      UUID writer = UUID.fromString("00000000-0000-1000-8000-000000000021");
      get(logs.find(writer));
      long next = 10_000; // in another partition than the row before it, so that there may be more
      get(storage.insertLogRow(writer, row(next - 1)));
      assertThat(get(logs.read(writer, next - 1, false))).hasSize(1);
      assertThat(logs.latest(writer, next)).isEmpty();

      gate.holdAnswers(request -> request.cql().contains(".commit_log WHERE"));
      CompletionStage<List<LogRow>> read = logs.read(writer, next, false);
      await().until(() -> gate.heldAnswers() > 0);
      get(storage.insertLogRow(writer, row(next)));
      logs.notified(writer, next + 1);
      gate.releaseAnswers();
      assertThat(get(read)).isEmpty();
      await().until(() -> logs.latest(writer, next).filter(rows -> rows.size() == 1).isPresent());
    }
  }

  /** Each hint would otherwise begin a chain of reads that never ends. */
  @Test
  void hintsAreNotFollowedBeyondAMissingRow() throws Exception {
    try (CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
        JournalSystem reading =
            JournalSystem.start(
                CASSANDRA,
                KEYSPACES.empty(),
                gate.settings()
                    + "holdfast.feed.poll-interval = 1 hour\n"
                    + "holdfast.advanced.feed.hinted-poll-interval = 1 hour\n")) {
      CassandraStorage storage = new CassandraStorage(reading.system());
      LogCache logs = logs(reading);
      logs.listen(READER, Lanes.ALL);
      UUID writer = UUID.fromString("00000000-0000-1000-8000-000000000022");
      get(logs.find(writer));
      get(storage.insertLogRow(writer, row(1)));
      get(storage.insertLogRow(writer, row(3)));
      assertThat(get(logs.read(writer, 1, false))).hasSize(1);
      assertThat(logs.storedTo(writer)).isEqualTo(3);

      Queue<CqlGate.Request> requests = new ConcurrentLinkedQueue<>();
      gate.watch(requests::add);
      logs.notified(writer, 4);
      get(logs.readWriters());
      assertThat(requests).noneMatch(request -> request.cql().contains(".commit_log WHERE"));
    }
  }

  private static LogRow row(long position) {
    return new LogRow(
        position, List.of(), position, Map.of(), Map.of(), List.of(), 1, Instant.now());
  }

  /** Without a cluster, the only hints are those of the system itself. */
  @Test
  void onlyLogsWithoutHintsAreReadOften() {
    String keyspace = KEYSPACES.empty();
    try (JournalSystem reading = JournalSystem.start(CASSANDRA, keyspace, "");
        JournalSystem elsewhere = JournalSystem.start(CASSANDRA, keyspace, "")) {
      reading.store("a", 1, "x");
      elsewhere.store("b", 1, "x");
      LogCache logs = logs(reading);
      logs.listen(READER, Lanes.ALL);
      KnownWriters writers = get(logs.readWriters());
      RegisteredWriter hinting = writers.get(1);
      RegisteredWriter silent = writers.get(2);
      get(logs.read(hinting.id(), 1, false));
      get(logs.read(silent.id(), 1, false));
      await().until(() -> !logs.mayGrowUnannounced(hinting));
      assertThat(logs.mayGrowUnannounced(silent)).isTrue();
      RegisteredWriter dead =
          new RegisteredWriter(2, silent.id(), Instant.EPOCH, OptionalLong.empty());
      assertThat(logs.mayGrowUnannounced(dead)).isFalse();
    }
  }
}

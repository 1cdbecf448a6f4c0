// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.query;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.fence.Batch;
import io.holdfast.internal.fence.Revocation;
import io.holdfast.internal.fence.Writer;
import io.holdfast.internal.writerlog.Closing;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.RegisteredWriter;
import io.holdfast.internal.writerlog.WriterList;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.CqlRequest;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.WriterLogs;
import io.holdfast.testkit.CassandraExtension;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Other nodes close the log of a writer that is only silent. */
@Tag("feed")
class ClosedLogsTest {

  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private final String keyspace = KEYSPACES.empty();
  private final JournalSystem other = JournalSystem.start(CASSANDRA, keyspace, "");
  private final CassandraStorage storage = new CassandraStorage(other.system());

  @AfterEach
  void stop() {
    other.close();
  }

  private RegisteredWriter entry(long number) {
    return get(storage.readWriter(number)).orElseThrow();
  }

  private void closeLog(long number) {
    Sweeper.sweepUntil(storage, Duration.ofHours(1), () -> entry(number).end().isPresent());
    assertThat(entry(number).closing()).isEqualTo(Closing.CLOSED);
  }

  private List<String> feed() {
    Reader reader = Reader.of(other);
    return reader
        .all(reader.journal().currentAllEvents(FeedFilter.all(), FeedOffset.beginning()))
        .stream()
        .map(event -> event.persistenceId() + ":" + event.sequenceNr())
        .toList();
  }

  /** So it is for a node that comes back from a long outage after the others. */
  @Test
  void aWriterThatWakesLosesOnlyItsWriteInFlight() throws InterruptedException {
    get(storage.connect());
    try (CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
        JournalSystem paused = JournalSystem.start(CASSANDRA, keyspace, gate.settings())) {
      paused.store("idle", 1, "x");
      paused.store("busy", 1, "x");
      // Without the marker, the sweep would claim the stream.
      WriterLogs.awaitSettled(storage, entry(1).id());
      gate.freezeAt(CqlRequest.EVENT_WRITE.of("busy"), 1, CqlGate.Side.BEFORE);
      Supplier<JournalSystem.Written> inFlight = paused.send(JournalSystem.atomic("busy", 2, "x"));
      gate.awaitFrozen();
      closeLog(1);
      gate.thaw();

      assertThat(inFlight.get().failure()).hasMessageContaining("closed the log");
      paused.store("idle", 2, "x");
      await()
          .untilAsserted(() ->
              assertThat(feed()).containsExactlyInAnyOrder("idle:1", "idle:2", "busy:1", "busy:2"));
    }
  }

  @Test
  void aBatchThatIsAcknowledgedAfterTheEndIsInAnotherLog() {
    CompletableFuture<Void> wakes = new CompletableFuture<>();
    CompletableFuture<Void> fenced = new CompletableFuture<>();
    Writer<EventRow> slow =
        Sweeper.newWriter(
            new CassandraStorage(other.system()) {
              @Override
              public CompletionStage<Void> insertLogRow(UUID writer, LogRow row) {
                return wakes.thenCompose(now -> super.insertLogRow(writer, row));
              }

              @Override
              public CompletionStage<List<Revocation>> readRevocations(UUID writer) {
                return super.readRevocations(writer)
                    .whenComplete((read, failure) -> fenced.complete(null));
              }
            });
    CompletionStage<Void> written =
        slow.write("a", completedFuture(List.of(Batch.ofFillers("a", 1, 1))));
    get(fenced);
    closeLog(1);
    wakes.complete(null);
    get(written);
    WriterLogs.awaitSettled(storage, slow.id());

    assertThat(entry(1).end()).hasValue(LogRow.FIRST_POSITION);
    assertThat(WriterLogs.read(storage, entry(2).id()).get(0).adopted()).hasSize(1);
    other.replay("a");
    assertThat(WriterLogs.read(storage, entry(3).id()).get(0).adopted())
        .as("the rows after the end prove nothing")
        .hasSize(1);
  }

  @Test
  void aClosedWriterStoresNoDurableState() {
    Writer<EventRow> writer = Sweeper.newWriter(storage);
    List<Integer> stored = new CopyOnWriteArrayList<>();
    get(
        writer.writeState(
            LogEntry.ofState("s", 1, -1, Set.of()), () -> completedFuture(stored.add(1))));
    closeLog(1);

    CompletionStage<Boolean> refused =
        writer.writeState(
            LogEntry.ofState("s", 2, -2, Set.of()), () -> completedFuture(stored.add(2)));
    assertThat(failure(refused, StorageException.class).effect()).isEqualTo(Effect.NONE);
    assertThat(stored).containsExactly(1);
    writer.close();
  }

  @Test
  @Tag("slow")
  void theLastSweepFindsABatchThatArrivesAfterTheEnd() {
    get(storage.connect());
    try (CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
        JournalSystem dying = JournalSystem.start(CASSANDRA, keyspace, gate.settings())) {
      dying.store("a", 1, "x");
      WriterLogs.awaitSettled(storage, entry(1).id());
      closeLog(1);
      gate.holdRequests(CqlRequest.LOG_WRITE.of("a"));
      gate.holdAnswers(CqlRequest.EVENT_WRITE.of("a"));
      dying.send(JournalSystem.atomic("a", 2, "x"));
      await().until(() -> gate.heldAnswers() == 2);
      gate.kill();
    }
    assertThat(feed()).containsExactly("a:1");

    Sweeper.sweepUntil(storage, Duration.ofDays(4), () -> entry(1).closing() == Closing.SWEPT);
    assertThat(feed()).containsExactly("a:1", "a:2");
  }

  @Test
  void theLogOfAnEarlierBuildStaysOpen() {
    for (int i = 0; i < 2; i++) {
      get(new WriterList(storage).register(CassandraStorage.newWriterId(), Instant.now()));
    }
    CASSANDRA
        .session()
        .execute(
            "DELETE schema_version FROM %s.writers WHERE bucket = 0 AND number = 1 IF EXISTS"
                .formatted(keyspace));
    closeLog(2);

    assertThat(get(storage.readRevocations(entry(1).id()))).isEmpty();
    assertThat(entry(1).end()).isEmpty();
  }
}

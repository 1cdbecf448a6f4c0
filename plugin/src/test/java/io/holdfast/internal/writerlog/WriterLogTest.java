// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.DeferredActions;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.writerlog.SuspectedWriters.Suspicion;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which batches share a row, and what happens to later rows while one has no answer. */
class WriterLogTest {
  /** Answers when the test does. */
  private static final class Storage implements LoneWriterStorage {
    final List<LogRow> sent = new ArrayList<>();
    final Deque<CompletableFuture<Void>> answers = new ArrayDeque<>();
    final List<RegisteredWriter> writers = new ArrayList<>();
    final Map<Long, Long> retired = new TreeMap<>();
    CompletableFuture<Long> registered = completedFuture(7L);
    final List<LogEntry> unlogged = new ArrayList<>();
    CompletableFuture<Void> recorded = completedFuture(null);
    int heartbeats;
    long reportedIdleAt;
    boolean isListed = true;
    final List<BatchCopy> copies = new ArrayList<>();

    @Override
    public void insertCopies(List<BatchCopy> more) {
      copies.addAll(more);
    }

    @Override
    public CompletionStage<UUID> enter(UUID writer, long number, Instant now) {
      return registered.thenApply(mine -> number < mine ? new UUID(9, number) : writer);
    }

    @Override
    public CompletionStage<Boolean> heartbeat(UUID writer, long number, Instant now, long idleAt) {
      heartbeats++;
      reportedIdleAt = idleAt;
      return completedFuture(isListed);
    }

    @Override
    public CompletionStage<Boolean> retire(UUID writer, long number, long end, Instant now) {
      if (isListed) {
        retired.put(number, end);
      }
      return completedFuture(isListed);
    }

    @Override
    public CompletionStage<List<RegisteredWriter>> readWriters(long from) {
      return completedFuture(
          writers.stream().filter(writer -> writer.number() >= from).limit(1).toList());
    }

    @Override
    public CompletionStage<List<RegisteredWriter>> readEntries(Set<Long> numbers) {
      return completedFuture(
          writers.stream().filter(one -> numbers.contains(one.number())).toList());
    }

    @Override
    public CompletionStage<Void> insertLogRow(UUID writer, LogRow row) {
      sent.add(row);
      CompletableFuture<Void> answer = new CompletableFuture<>();
      answers.add(answer);
      return answer;
    }

    @Override
    public CompletionStage<Long> readLogEnd(UUID writer) {
      return completedFuture(42L);
    }

    @Override
    public CompletionStage<Void> recordUnlogged(LogEntry batch) {
      unlogged.add(batch);
      return recorded;
    }
  }

  private static final UUID ID = new UUID(0, 1);

  private final Storage storage = new Storage();
  private final AtomicLong time = new AtomicLong();
  private final Deque<CompletableFuture<Void>> pauses = new ArrayDeque<>();
  private final List<Duration> pauseLengths = new ArrayList<>();
  private final List<CompletableFuture<Void>> appended = new ArrayList<>();
  private final WriterLog log = log(1);

  private WriterLog log(int maxOpenRows) {
    return log(maxOpenRows, WriterLog.MIN_VOID_DELAY);
  }

  private WriterLog log(int maxOpenRows, Duration minVoidDelay) {
    return new WriterLog(
        storage,
        ID,
        new Clocks(
            () -> Instant.EPOCH.plusNanos(time.get()),
            time::get,
            pausing -> {
              CompletableFuture<Void> pause = new CompletableFuture<>();
              pauses.add(pause);
              pauseLengths.add(pausing);
              return pause;
            }),
        maxOpenRows,
        minVoidDelay,
        row -> {},
        () -> completedFuture(null));
  }

  private static LogEntry entry(String persistenceId) {
    return new LogEntry(persistenceId, 1, 1, 10, Set.of(), Set.of());
  }

  /** Of a batch with one tag of some length. */
  private static LogEntry tagged(String persistenceId, int characters) {
    return new LogEntry(persistenceId, 1, 1, 10, Set.of(), Set.of("x".repeat(characters)));
  }

  private CompletableFuture<Void> append(String persistenceId, CompletionStage<Void> fenced) {
    return append(log, entry(persistenceId), fenced);
  }

  private static CompletableFuture<Void> append(
      WriterLog log, LogEntry entry, CompletionStage<Void> fenced) {
    return log.append(entry, fenced).toCompletableFuture();
  }

  private void append(String persistenceId) {
    appended.add(append(persistenceId, completedFuture(null)));
  }

  private void answer() {
    storage.answers.remove().complete(null);
  }

  private void refuse() {
    storage.answers.remove().completeExceptionally(new StorageException("too large", Effect.NONE));
  }

  private void loseAnswer() {
    storage.answers.remove().completeExceptionally(new StorageException("lost", Effect.UNKNOWN));
  }

  @Test
  void acknowledgesWhatIsLoggedAndHasPassedTheFence() {
    CompletableFuture<Void> fenced = new CompletableFuture<>();
    CompletableFuture<Void> first = append("a", fenced);
    answer();
    assertThat(first).isNotDone();
    fenced.complete(null);
    assertThat(first).isCompleted();
    CompletableFuture<Void> second = append("b", completedFuture(null));
    assertThat(second).isNotDone();
    answer();
    assertThat(second).isCompleted();
  }

  @Test
  void sendsCopiesOnlyWithTheNextRow() {
    BatchCopy copy = new BatchCopy(entry("a"), ByteBuffer.allocate(1));
    CompletionStage<Void> first = log.append(entry("a"), copy, completedFuture(null));
    answer();
    assertThat(first).isCompleted();
    assertThat(storage.copies).isEmpty();

    pauses.remove().complete(null);
    assertThat(storage.copies).containsExactly(copy);
  }

  @Test
  void onASlowDiskAMarkerYieldsOnceToABatchInFlight() {
    append("a");
    time.addAndGet(Duration.ofMillis(12).toNanos());
    answer();
    assertThat(log.issue(entry("b"), position -> new CompletableFuture<Void>())).isNotDone();

    pauses.remove().complete(null);
    assertThat(storage.sent).hasSize(1);
    pauses.remove().complete(null);
    assertThat(storage.sent).hasSize(2);
  }

  @Test
  void aMarkerAlsoYieldsOnceToAnExpectedBatch() {
    append("a");
    time.addAndGet(Duration.ofMillis(12).toNanos());
    answer();
    log.expectBatch();

    pauses.remove().complete(null);
    assertThat(storage.sent).hasSize(1);
    pauses.remove().complete(null);
    assertThat(storage.sent).hasSize(2);
  }

  @Test
  void anEarlyEntryIsSentBeforeTheRowsOfItsBatchLeave() {
    CompletableFuture<Integer> logRowsAtFlush = new CompletableFuture<>();

    log.issue(
        entry("a"),
        position -> {
          DeferredActions.defer(() -> logRowsAtFlush.complete(storage.sent.size()));
          return log.appendEarly(
              entry("a"), null, new CompletableFuture<Void>(), () -> completedFuture(null));
        });

    assertThat(logRowsAtFlush).isCompletedWithValue(1);
  }

  @Test
  void anEarlyEntryKeepsTheOutcomeOfRefusedRows() {
    CompletableFuture<Void> rows = new CompletableFuture<>();
    CompletionStage<Void> batch =
        log.appendEarly(entry("a"), null, rows, () -> completedFuture(null));
    refuse();
    assertThat(batch).isNotDone();

    rows.completeExceptionally(new StorageException("too few replicas", Effect.NONE));
    assertThat(batch.handle((done, failure) -> StorageException.hasNoEffect(failure)))
        .isCompletedWithValue(true);
  }

  @ParameterizedTest
  @CsvSource({"10, 1, 10", "10, 30, 60", "10, 500, 100", "5000, 30, 5000"})
  void anEarlyEntryWaitsForTwiceTheTimeOfItsRowWithinLimits(long least, long row, long wait) {
    log(1, Duration.ofMillis(least))
        .appendEarly(entry("a"), null, new CompletableFuture<Void>(), () -> completedFuture(null));
    time.addAndGet(Duration.ofMillis(row).toNanos());
    answer();
    assertThat(pauseLengths).containsExactly(Duration.ofMillis(wait));

    while (!pauses.isEmpty()) {
      pauses.remove().complete(null);
    }
    assertThat(storage.sent.get(1).voided()).isEqualTo(Map.of(1L, Set.of(0)));
  }

  @Test
  void gathersWhatComesWhileARowIsOpen() {
    append("a");
    append("b");
    append("c");
    answer();
    assertThat(storage.sent).extracting(row -> row.entries().size()).containsExactly(1, 2);
    assertThat(storage.sent.get(1).settledTo()).isEqualTo(storage.sent.get(1).position());
  }

  @Test
  void publishesWhatWasNotAcknowledgedWithAMarker() {
    CompletableFuture<Void> refused =
        append("a", failedFuture(new StorageException("taken", Effect.UNKNOWN)));
    assertThat(refused).isCompletedExceptionally();
    answer();
    assertThat(storage.sent).hasSize(1);
    pauses.remove().complete(null);
    LogRow marker = storage.sent.get(1);
    assertThat(marker.entries()).isEmpty();
    assertThat(marker.settledTo()).isEqualTo(marker.position());
    assertThat(marker.voided()).isEqualTo(Map.of(LogRow.FIRST_POSITION, Set.of(0)));
    answer();
    assertThat(pauses).isEmpty();
  }

  private void sendAMarker() {
    var _ = append("a", completedFuture(null));
    answer();
    pauses.remove().complete(null);
  }

  @Test
  void oneRowOvertakesAMarkerAndIsAcknowledgedAfterIt() {
    sendAMarker();
    append("b");
    append("c");
    assertThat(storage.sent).extracting(row -> row.entries().size()).containsExactly(1, 0, 1);
    assertThat(storage.sent.get(2).settledTo()).as("does not vouch for the marker").isEqualTo(2);

    storage.answers.removeLast().complete(null);
    assertThat(appended.get(0)).isNotDone();
    assertThat(storage.sent).hasSize(3);

    answer();
    assertThat(appended.get(0)).isCompleted();
    assertThat(storage.sent.get(3).entries()).containsExactly(entry("c"));
    assertThat(storage.sent.get(3).settledTo()).isEqualTo(4);
  }

  @Test
  void aMarkerWithoutAnAnswerVoidsTheRowThatHasOvertakenIt() {
    sendAMarker();
    append("b");
    storage.answers.removeLast().complete(null);
    loseAnswer();
    assertThat(appended.get(0)).isCompletedExceptionally();

    pauses.remove().complete(null);
    assertThat(storage.sent.get(3)).isSameAs(storage.sent.get(1));
    answer();
    pauses.remove().complete(null);
    assertThat(storage.sent.get(4).voided()).isEqualTo(Map.of(3L, Set.of(0)));
  }

  @Test
  void sendsARowAgainUnchangedAndFailsWhatWaits() {
    CompletableFuture<Void> first = append("a", completedFuture(null));
    CompletableFuture<Void> waiting = append("b", completedFuture(null));
    CompletionStage<Void> adoption = log.adopt(storedBatches(entry("c")));
    loseAnswer();
    assertThat(first).isCompletedExceptionally();
    assertThat(waiting).isCompletedExceptionally();
    assertThat(adoption.toCompletableFuture()).isCompletedExceptionally();
    pauses.remove().complete(null);
    assertThat(storage.sent).hasSize(2);
    assertThat(storage.sent.get(1)).isSameAs(storage.sent.get(0));
    CompletableFuture<Void> later = append("d", completedFuture(null));
    answer();
    assertThat(storage.sent.get(2).entries()).containsExactly(entry("d"));
    assertThat(storage.sent.get(2).voided()).isEqualTo(Map.of(LogRow.FIRST_POSITION, Set.of(0)));
    answer();
    assertThat(later).isCompleted();
  }

  @Test
  void saysWhichRowHoldsItUp() {
    append("a");
    loseAnswer();
    time.set(WriterLog.MAX_DELAY.toNanos() - 1);
    assertThat(log.problem()).isEmpty();
    time.incrementAndGet();
    assertThat(log.problem())
        .hasValue("row 1 of the log of writer %s could not be stored for 15 s: lost".formatted(ID));
    pauses.remove().complete(null);
    answer();
    assertThat(log.problem()).isEmpty();
  }

  @Test
  void sendsNothingAgainOnceItIsClosed() {
    append("a");
    loseAnswer();
    log.close();
    pauses.remove().complete(null);
    assertThat(storage.sent).hasSize(1);
  }

  @Test
  void leavesNobodyWithoutAnAnswerOnceItIsClosed() {
    append("a");
    log.close();
    loseAnswer();
    append("b");
    CompletionStage<Void> adopted = log.adopt(storedBatches(entry("c")));
    CompletableFuture<Void> ended = log.end().toCompletableFuture();
    pauses.remove().complete(null);
    assertThat(appended).allSatisfy(one -> assertThat(one).isCompletedExceptionally());
    assertThat(adopted.toCompletableFuture()).isCompletedExceptionally();
    assertThat(ended).isCompletedExceptionally();
    assertThat(append("d", completedFuture(null))).isCompletedExceptionally();
    assertThat(log.adopt(storedBatches(entry("e"))).toCompletableFuture())
        .isCompletedExceptionally();
    assertThat(log.end().toCompletableFuture()).isCompletedExceptionally();
    assertThat(storage.sent).hasSize(1);
    assertThat(storage.retired).isEmpty();
  }

  @Test
  void endsWhatIsUnderWayWhenItIsClosed() {
    append("a");
    append("b");
    log.close();
    answer();
    answer();
    assertThat(appended).allSatisfy(one -> assertThat(one).isCompleted());
  }

  @Test
  void aRowThatWasRefusedFailsItsBatchesAndNoOthers() {
    WriterLog log = log(2);
    UUID other = new UUID(0, 2);
    log.addDependencies(Map.of(other, 3L));
    CompletableFuture<Void> refused = append(log, entry("a"), completedFuture(null));
    CompletableFuture<Void> next = append(log, entry("b"), completedFuture(null));
    CompletableFuture<Void> waiting = append(log, entry("c"), completedFuture(null));

    refuse();

    assertThatThrownBy(refused::join)
        .hasCauseInstanceOf(StorageException.class)
        .extracting(e -> ((StorageException) Stages.unwrap(e)).effect())
        .isEqualTo(Effect.UNKNOWN);
    assertThat(next).isNotDone();
    assertThat(waiting).isNotDone();
    LogRow instead = storage.sent.get(2);
    assertThat(instead.position()).isEqualTo(LogRow.FIRST_POSITION);
    assertThat(instead.entries()).isEmpty();
    assertThat(instead.after()).isEqualTo(Map.of(other, 3L));
    answer();
    answer();
    assertThat(next).isCompleted();
    answer();
    assertThat(waiting).isCompleted();
    assertThat(storage.sent)
        .extracting(LogRow::voided)
        .allSatisfy(voided -> assertThat(voided).isEmpty());
  }

  @Test
  void anAdoptionThatWasRefusedFails() {
    CompletableFuture<Void> adopted = log.adopt(storedBatches(entry("a"))).toCompletableFuture();
    refuse();
    assertThat(adopted).isCompletedExceptionally();
    assertThat(storage.sent.get(1).adopted()).isEmpty();
    assertThat(storage.sent.get(1).position()).isEqualTo(LogRow.FIRST_POSITION);
    append("b");
    answer();
    answer();
    assertThat(appended.get(0)).isCompleted();
  }

  /** The first attempt may have been stored, and a reader may have read it. */
  @Test
  void aRowThatIsPerhapsStoredIsNeverReplaced() {
    append("a");
    loseAnswer();
    pauses.remove().complete(null);
    refuse();
    pauses.remove().complete(null);
    assertThat(storage.sent).hasSize(3);
    assertThat(storage.sent.get(2)).isSameAs(storage.sent.get(0));
  }

  @Test
  void sendsAnEmptyRowAgainUntilItIsStored() {
    append("a");
    refuse();
    append("b");
    refuse();
    assertThat(appended).allSatisfy(one -> assertThat(one).isCompletedExceptionally());
    assertThat(storage.sent).hasSize(2);
    pauses.remove().complete(null);
    assertThat(storage.sent.get(2)).isSameAs(storage.sent.get(1));
    append("c");
    answer();
    answer();
    assertThat(appended.get(2)).isCompleted();
  }

  @Test
  void boundsTheBytesOfARow() {
    append("a");
    int third = LogRow.MAX_BYTES / 3;
    List<CompletableFuture<Void>> large = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      large.add(append(log, tagged("b" + i, third), completedFuture(null)));
    }
    large.add(append(log, tagged("c", 2 * LogRow.MAX_BYTES), completedFuture(null)));
    append("d");
    while (!storage.answers.isEmpty()) {
      answer();
    }
    assertThat(storage.sent).extracting(row -> row.entries().size()).containsExactly(1, 2, 2, 1, 1);
    assertThat(large).allSatisfy(one -> assertThat(one).isCompleted());
  }

  @Test
  void logsAnAdoptionOfManyBatchesInSeveralRows() {
    int half = LogRow.MAX_BYTES / 2;
    CompletableFuture<Void> adopted =
        log.adopt(storedBatches(tagged("a", half), tagged("a", half - 200), tagged("a", half)))
            .toCompletableFuture();
    append("b");
    answer();
    assertThat(adopted).isNotDone();
    answer();
    answer();
    assertThat(adopted).isCompleted();
    assertThat(storage.sent).extracting(row -> row.adopted().size()).containsExactly(2, 0, 1);
  }

  /** A reader that was told of the second part alone would take it for the stream. */
  @Test
  void logsNothingOfAnAdoptionBehindAPartThatFailed() {
    int size = LogRow.MAX_BYTES;
    CompletableFuture<Void> adopted =
        log.adopt(storedBatches(tagged("a", size), tagged("a", size))).toCompletableFuture();
    refuse();
    answer();
    assertThat(adopted).isCompletedExceptionally();
    assertThat(storage.sent).extracting(row -> row.adopted().size()).containsExactly(1, 0);
  }

  @Test
  void nothingIsLoggedBeforeAllThatIsToBeReadBeforeItIsNamed() {
    append("a");
    Map<UUID, Long> others = new TreeMap<>();
    for (int i = 0; i <= 2 * NextRow.MAX_AFTER; i++) {
      others.put(new UUID(1, i), 5L);
    }
    log.addDependencies(others);
    append("b");
    while (!storage.answers.isEmpty()) {
      answer();
    }
    assertThat(storage.sent).extracting(row -> row.entries().size()).containsExactly(1, 0, 0, 1);
    Map<UUID, Long> named = new TreeMap<>();
    storage.sent.forEach(row -> named.putAll(row.after()));
    assertThat(named).isEqualTo(others);
    assertThat(storage.sent)
        .allSatisfy(row -> assertThat(row.after()).hasSizeLessThanOrEqualTo(NextRow.MAX_AFTER));
    assertThat(appended.get(1)).isCompleted();
  }

  @Test
  void theNextRowWhicheverItIsTellsHowFarAReaderMustHaveCome() {
    UUID other = new UUID(0, 2);
    append("a");
    log.addDependencies(Map.of(other, 3L, new UUID(0, 1), 7L));
    log.addDependencies(Map.of(other, 2L));
    append("b");
    answer();
    answer();
    append("c");
    assertThat(storage.sent)
        .extracting(LogRow::after)
        .containsExactly(Map.of(), Map.of(other, 3L), Map.of());
  }

  @Test
  void adoptionsHaveRowsOfTheirOwn() {
    append("a");
    append("b");
    CompletionStage<Void> adopted = log.adopt(storedBatches(entry("c"), entry("d")));
    answer();
    assertThat(storage.sent.get(1).adopted()).containsExactly(entry("c"), entry("d"));
    assertThat(storage.sent.get(1).entries()).isEmpty();
    answer();
    assertThat(adopted.toCompletableFuture()).isCompleted();
    assertThat(storage.sent.get(2).entries()).containsExactly(entry("b"));
  }

  private void issue(String persistenceId, CompletionStage<Void> inserted) {
    LogEntry entry = entry(persistenceId);
    appended.add(
        log.issue(
                entry,
                position -> inserted.thenCompose(done -> log.append(entry, completedFuture(null))))
            .toCompletableFuture());
  }

  private long deletableTo() {
    return storage.sent.get(storage.sent.size() - 1).deletableTo();
  }

  @Test
  void aRowMayBeDeletedWhenNoBatchIsUnderWayThatWasIssuedBefore() {
    CompletableFuture<Void> inserted = new CompletableFuture<>();
    issue("slow", inserted);
    for (int i = 0; i < 3; i++) {
      issue("a" + i, completedFuture(null));
      answer();
    }
    assertThat(deletableTo()).isEqualTo(LogRow.FIRST_POSITION);
    inserted.complete(null);
    answer();
    assertThat(appended.get(0)).isCompleted();
    issue("b", completedFuture(null));
    assertThat(deletableTo()).isEqualTo(storage.sent.size());
  }

  @Test
  void aRowMayBeDeletedWhenTheFailureOfABatchIsRecorded() {
    issue("refused", failedFuture(new StorageException("refused", Effect.NONE)));
    issue("a", completedFuture(null));
    assertThat(deletableTo()).isEqualTo(LogRow.FIRST_POSITION);
    answer();
    issue("lost", failedFuture(new StorageException("lost", Effect.UNKNOWN)));
    issue("b", completedFuture(null));
    answer();
    storage.recorded = failedFuture(new StorageException("lost", Effect.UNKNOWN));
    assertThat(log.maintain().toCompletableFuture()).isCompletedExceptionally();
    issue("c", completedFuture(null));
    answer();
    assertThat(deletableTo()).isEqualTo(2);
    storage.recorded = completedFuture(null);
    assertThat(log.maintain().toCompletableFuture()).isCompleted();
    assertThat(storage.unlogged).containsExactly(entry("lost"), entry("lost"));
    issue("d", completedFuture(null));
    assertThat(deletableTo()).isEqualTo(4);
    assertThat(log.maintain().toCompletableFuture()).isCompleted();
    assertThat(storage.unlogged).hasSize(2);
  }

  @Test
  void logsNothingBeforeReadersCanFindTheLog() {
    storage.registered = new CompletableFuture<>();
    append("a");
    assertThat(storage.sent).isEmpty();
    storage.registered.complete(7L);
    assertThat(storage.sent).hasSize(1);
  }

  @Test
  void registersAgainAfterAFailure() {
    storage.registered = failedFuture(new StorageException("lost", Effect.UNKNOWN));
    append("a");
    assertThat(appended.get(0)).isCompletedExceptionally();
    storage.registered = completedFuture(7L);
    pauses.remove().complete(null);
    assertThat(storage.sent).hasSize(1);
  }

  @Test
  void storesNoBatchBeforeItIsRegisteredOrAfterItsEnd() {
    storage.registered = new CompletableFuture<>();
    List<Long> written = new ArrayList<>();
    log.issue(entry("a"), position -> completedFuture(written.add(position)));
    assertThat(written).isEmpty();
    storage.registered.complete(7L);
    assertThat(written).hasSize(1);

    CompletionStage<Void> ended =
        log.end(
            () -> failedFuture(new IllegalStateException("doubts")), () -> completedFuture(false));
    assertThat(ended.toCompletableFuture()).isCompletedExceptionally();
    assertThat(storage.retired).isEmpty();
    log.issue(entry("b"), position -> completedFuture(written.add(position)));
    assertThat(written).hasSize(1);
  }

  /** Lets time pass before each of some looks, and returns the last result. */
  private Set<Suspicion> look(SuspectedWriters writers, int looks, int seconds) {
    Set<Suspicion> suspected = Set.of();
    for (int i = 0; i < looks; i++) {
      time.addAndGet(Duration.ofSeconds(seconds).toNanos());
      suspected = writers.look().toCompletableFuture().join();
    }
    return suspected;
  }

  @Test
  void suspectsAWriterWhateverTheHeartbeatsSay() {
    Instant future = Instant.EPOCH.plus(Duration.ofDays(1));
    RegisteredWriter dead = writer(2, future, OptionalLong.empty());
    storage.writers.addAll(List.of(writer(1, Instant.EPOCH, OptionalLong.of(5)), dead));
    SuspectedWriters writers =
        new SuspectedWriters(
            storage, new Clocks(() -> Instant.EPOCH, time::get, pause -> completedFuture(null)));

    assertThat(look(writers, 2, 600)).as("after an outage").isEmpty();
    assertThat(look(writers, 3, 5)).isEmpty();
    Suspicion first = new Suspicion(dead.id(), future, 1);
    assertThat(look(writers, 1, 5)).containsExactly(first);
    assertThat(look(writers, 30, 5)).containsExactly(new Suspicion(dead.id(), future, 2));
    assertThat(writers.lasts(first)).isTrue();

    storage.writers.set(1, writer(2, future.plusMillis(1), OptionalLong.empty()));
    assertThat(look(writers, 1, 5)).isEmpty();
    assertThat(writers.lasts(first)).isFalse();
  }

  @Test
  void writersThatDieBetweenTwoHeartbeatsAreSuspectedTogether() {
    SuspectedWriters writers =
        new SuspectedWriters(
            storage, new Clocks(() -> Instant.EPOCH, time::get, pause -> completedFuture(null)));
    for (int number = 1; number <= 3; number++) {
      storage.writers.add(writer(number, Instant.EPOCH, OptionalLong.empty()));
      assertThat(look(writers, 2, 5)).isEmpty();
    }
    assertThat(look(writers, 1, 5))
        .extracting(Suspicion::writer)
        .containsExactlyInAnyOrder(storage.writers.get(0).id(), storage.writers.get(1).id());
  }

  @Test
  void reportsThatItRestsUntilTheNextRowIsStored() {
    append("a");
    answer();
    log.maintain();
    assertThat(storage.reportedIdleAt).isZero();
    log.maintain();
    assertThat(storage.reportedIdleAt).isEqualTo(2);
    append("b");
    answer();
    assertThat(storage.reportedIdleAt).isZero();
    append("c");
    answer();
    assertThat(storage.heartbeats).isEqualTo(2);
  }

  @Test
  void endsWithTheMarker() {
    append("a");
    CompletableFuture<Void> ended = log.end().toCompletableFuture();
    answer();
    assertThat(appended.get(0)).isCompleted();
    assertThat(storage.retired).isEmpty();
    pauses.remove().complete(null);
    answer();
    assertThat(ended).isCompleted();
    assertThat(storage.retired).containsExactly(Map.entry(7L, 3L));
    assertThat(append("b", completedFuture(null))).isCompletedExceptionally();
    assertThat(storage.sent).hasSize(2);
  }

  @Test
  void aLogThatWasNeverBegunEndsAtOnce() {
    assertThat(log.end().toCompletableFuture()).isCompleted();
    assertThat(storage.retired).isEmpty();
  }

  @Test
  void logsNothingAfterADayOfSilence() {
    append("a");
    answer();
    time.addAndGet(Duration.ofHours(23).toNanos());
    assertThat(log.maintain().toCompletableFuture()).isCompleted();
    assertThat(storage.heartbeats).isEqualTo(1);
    time.addAndGet(Duration.ofHours(23).toNanos());
    assertThat(log.isExpired()).isFalse();
    append("b");
    assertThat(storage.sent).hasSize(2);
    answer();
    time.addAndGet(Duration.ofHours(2).toNanos());
    assertThat(log.isExpired()).isTrue();
    append("c");
    assertThat(storage.sent).hasSize(2);
    assertThat(appended.get(2)).isCompletedExceptionally();
    assertThat(log.maintain().toCompletableFuture()).isCompleted();
    assertThat(storage.heartbeats).isEqualTo(1);
  }

  @Test
  void retiresWritersThatHaveNotBeenHeardOfForDays() {
    append("a");
    Instant now = Instant.EPOCH.plus(Duration.ofDays(10));
    storage.writers.add(writer(1, now.minus(Duration.ofDays(4)), OptionalLong.empty()));
    storage.writers.add(writer(2, now.minus(Duration.ofDays(2)), OptionalLong.empty()));
    storage.writers.add(writer(3, now.minus(Duration.ofDays(9)), OptionalLong.of(5)));
    storage.writers.add(writer(4, now.minus(Duration.ofDays(9)), OptionalLong.empty()));
    time.set(Duration.ofDays(10).toNanos());
    assertThat(log.maintain().toCompletableFuture()).isCompleted();
    assertThat(storage.retired).containsExactly(Map.entry(1L, 42L), Map.entry(4L, 42L));
  }

  @Test
  void logsNothingMoreBeforeItsDeletedEntryIsMadeAgain() {
    append("a");
    answer();
    storage.isListed = false;
    storage.registered = new CompletableFuture<>();
    time.addAndGet(Duration.ofMinutes(2).toNanos());
    CompletableFuture<Void> maintained = log.maintain().toCompletableFuture();
    append("b");
    assertThat(storage.sent).hasSize(1);
    storage.registered.complete(9L);
    assertThat(maintained).isCompleted();
    assertThat(storage.sent).hasSize(2);
    storage.isListed = true;
    assertThat(log.isExpired()).isFalse();
  }

  @Test
  void registersAgainToEndALogWhoseEntryWasDeleted() {
    append("a");
    answer();
    pauses.remove().complete(null);
    answer();
    storage.isListed = false;
    storage.registered = new CompletableFuture<>();
    CompletableFuture<Void> ended = log.end().toCompletableFuture();
    assertThat(storage.retired).isEmpty();
    storage.isListed = true;
    storage.registered.complete(9L);
    assertThat(ended).isCompleted();
    assertThat(storage.retired).containsExactly(Map.entry(9L, 3L));
  }

  private static RegisteredWriter writer(long number, Instant lastHeartbeat, OptionalLong end) {
    return new RegisteredWriter(number, new UUID(0, 100 + number), lastHeartbeat, end);
  }

  private static List<StoredBatch> storedBatches(LogEntry... entries) {
    return Stream.of(entries)
        .map(entry -> new StoredBatch(entry, new UUID(0, 0), 1, null))
        .toList();
  }
}

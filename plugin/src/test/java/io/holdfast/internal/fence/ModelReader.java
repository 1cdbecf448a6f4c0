// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.fence.ModelEvents.Row;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.StoredBatch;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads the stream without its actor, again and again, and emits what is settled. */
final class ModelReader {
  private final World world;
  private final ModelStorage.View view;
  private final SettledReads reads;
  private final Fault fault;
  private final @Nullable ModelScanner scanner;

  /** The answers to the read that is under way. */
  final List<String> answers = new ArrayList<>();

  /** The events that were emitted, by sequence number less one. */
  final List<String> emitted = new ArrayList<>();

  private boolean reading;
  private long acknowledgedBefore;
  private @Nullable StreamOwnership first;

  ModelReader(ModelStorage storage, World world, Bounds bounds, Fault fault) {
    this.world = world;
    this.fault = fault;
    this.view = storage.new View(bounds.writers(), answers);
    this.scanner = bounds.scanner() ? new ModelScanner(view, faulty(view), fault) : null;
    this.reads = new SettledReads(faulty(view));
  }

  boolean isIdle() {
    return !reading;
  }

  void read() {
    reading = true;
    first = null;
    acknowledgedBefore = world.acknowledged();
    // A read that begins later finds the same row, and must show at least as much.
    view.beginning = scanner == null;
    CompletionStage<Void> read =
        scanner == null
            ? reads
                .read(World.STREAM)
                .thenApply(this::withLossIfPlanted)
                .thenCompose(settled -> readRows(settled, view::rows))
            : scanner
                .read()
                .thenCompose(
                    found -> readRows(found.settled(), () -> completedFuture(found.rows())));
    view.beginning = false;
    read.whenComplete((result, failure) -> {
      reading = false;
      answers.clear();
    });
  }

  private CompletionStage<Void> readRows(
      SettledStream settled, Supplier<CompletionStage<List<Row>>> read) {
    if (settled.complete() && settled.sequenceNr() < acknowledgedBefore) {
      world.violate(
          "a reader was told of events up to %s, but %s were acknowledged before"
              .formatted(settled.sequenceNr(), acknowledgedBefore));
    }
    return settled.sequenceNr() <= emitted.size()
        ? completedFuture(null)
        : read.get().thenAccept(rows -> emit(rows, settled.sequenceNr()));
  }

  private void emit(List<Row> rows, long to) {
    for (Row row : rows) {
      if (row.sequenceNr() > emitted.size() && row.sequenceNr() <= to) {
        emitted.add(row.event());
      }
    }
    if (emitted.size() < to) {
      world.violate("a reader was told of events up to %s, but finds %s".formatted(to, emitted));
    }
  }

  /** Plants the reader's bugs between the reader and storage. */
  private FenceStorage<?> faulty(ModelStorage.View sound) {
    return (FenceStorage<?>)
        Proxy.newProxyInstance(
            FenceStorage.class.getClassLoader(),
            new Class<?>[] {FenceStorage.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "readRevocations" -> readRevocations((UUID) arguments[0]);
                  case "readOwnership" -> readOwnership();
                  case "readLog" ->
                      sound
                          .readLog((UUID) arguments[0], (long) arguments[1])
                          .thenApply(
                              rows -> rows.stream().map(this::withoutVoidsIfPlanted).toList());
                  case "readDecision" ->
                      fault == Fault.READER_WITHOUT_DECISION
                          ? completedFuture(Optional.of(Decision.COMMIT))
                          : sound.readDecision((UUID) arguments[0]);
                  case "epochAfter" ->
                      fault == Fault.READER_TRUSTS_LATE_ROWS
                          ? currentEpoch()
                          : sound.epochAfter(World.STREAM, (long) arguments[1]);
                  case "readWholeTail" ->
                      fault == Fault.READER_TAKES_TAIL_FOR_WHOLE
                          ? lastBatch()
                          : sound
                              .readWholeTail(World.STREAM, (Tail) arguments[1], (long) arguments[2])
                              .thenApply(batch -> batch.map(this::ownersIfPlanted));
                  default -> method.invoke(sound, arguments);
                });
  }

  private SettledStream withLossIfPlanted(SettledStream settled) {
    LogEntry loss = settled.suspectedLoss();
    return fault == Fault.SUSPECTED_LOSS_TAKEN_FOR_SETTLED && loss != null
        ? settled.resolvedAt(loss.lastSequenceNr())
        : settled;
  }

  private LogRow withoutVoidsIfPlanted(LogRow row) {
    return fault == Fault.READER_TRUSTS_VOID_ENTRY
        ? new LogRow(
            row.position(),
            row.entries(),
            row.settledTo(),
            Map.of(),
            row.after(),
            row.adopted(),
            row.deletableTo(),
            row.loggedAt())
        : row;
  }

  private CompletionStage<Long> currentEpoch() {
    long epoch = requireNonNull(world.storage.ownership()).epoch();
    answers.add("epoch=" + epoch);
    return completedFuture(epoch);
  }

  private CompletionStage<Optional<StoredBatch>> lastBatch() {
    Optional<StoredBatch> batch = world.storage.lastBatch();
    answers.add("last=" + batch.orElseThrow().entry().lastSequenceNr());
    return completedFuture(batch);
  }

  private StoredBatch ownersIfPlanted(StoredBatch batch) {
    if (fault != Fault.READER_TRUSTS_LATE_ROWS) {
      return batch;
    }
    StreamOwnership row = requireNonNull(world.storage.ownership());
    answers.add("owner=" + row);
    LogEntry entry = batch.entry();
    return new StoredBatch(
        new LogEntry(
            World.STREAM,
            entry.firstSequenceNr(),
            entry.lastSequenceNr(),
            row.epoch(),
            entry.eventTypes(),
            entry.tags()),
        row.owner(),
        batch.logPosition(),
        batch.transaction());
  }

  private CompletionStage<List<Revocation>> readRevocations(UUID owner) {
    if (fault == Fault.READER_CHECKS_INBOX_LAST) {
      return view.readOwnership(World.STREAM)
          .thenApply(row -> {
            first = row.orElseThrow();
            return List.of();
          });
    }
    return fault == Fault.READER_WITHOUT_CHECK || fault == Fault.READER_WITHOUT_REVOCATIONS
        ? completedFuture(List.of())
        : view.readRevocations(owner, World.STREAM);
  }

  private CompletionStage<Optional<StreamOwnership>> readOwnership() {
    StreamOwnership before = first;
    if (fault == Fault.READER_WITHOUT_CHECK && before != null) {
      return completedFuture(Optional.of(before));
    }
    if (fault == Fault.READER_CHECKS_INBOX_LAST && before != null) {
      UUID owner = before.owner();
      return view.readRevocations(owner)
          .thenApply(inbox ->
              inbox.stream().anyMatch(r -> r.covers(World.STREAM, before.epoch()))
                  ? Optional.empty()
                  : Optional.of(before));
    }
    return view.readOwnership(World.STREAM)
        .thenApply(row -> {
          if (fault == Fault.READER_WITHOUT_CHECK) {
            first = row.orElse(null);
          }
          return row;
        });
  }

  void describe(StringBuilder state) {
    state.append("|R").append(emitted).append(answers);
    if (reading) {
      state.append(acknowledgedBefore);
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.fence.ModelEvents.Row;
import io.holdfast.internal.search.Model.Choice;
import io.holdfast.internal.search.Model.Violation;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.MergedLogs;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads all logs and delivers the events that they name. A row is read, settled and delivered in
 * one step. Smaller steps would find nothing more: the rows that were read never change, and any
 * event between two reads for one row could as well happen before both.
 *
 * <p>In every state, readers that begin there take the rows in every order that the rules allow. A
 * reader that has begun earlier differs from these in one thing only, what it took for settled
 * then: so one that always takes all that there is goes along. Where the bounds ask for it, one
 * goes along besides that takes what it likes when it likes, or one that reads the stream first.
 */
final class ModelFeedReader {
  /** How far one reader has come. */
  private static final class Progress {
    final TreeMap<UUID, Long> positions = new TreeMap<>();

    /** The events that were delivered, by sequence number less one. */
    final List<String> delivered = new ArrayList<>();

    Progress() {}

    Progress(ModelNewcomer newcomer) {
      positions.putAll(newcomer.positions);
      delivered.addAll(newcomer.delivered);
    }

    Progress(Progress other) {
      positions.putAll(other.positions);
      delivered.addAll(other.delivered);
    }

    void describe(StringBuilder state) {
      state.append("|F").append(delivered);
      positions.forEach(
          (writer, position) ->
              state
                  .append(writer.getMostSignificantBits())
                  .append('.')
                  .append(writer.getLeastSignificantBits())
                  .append('@')
                  .append(position));
    }
  }

  private final ModelStorage storage;
  private final ModelStorage.View view;
  private final Fault fault;
  private final boolean earlyEntries;
  private final boolean cleanUps;
  private final Progress eager = new Progress();
  private final @Nullable Progress free;
  private final @Nullable ModelNewcomer newcomer;
  private final ModelLogDeletion deletion;
  private final ModelStorage.View revoker;

  /** The revocations that the eager reader has sent. Each may arrive at any later time. */
  private final Set<Owner> revocations = new TreeSet<>();

  private boolean isReadingOn;

  ModelFeedReader(ModelStorage storage, World world, Bounds bounds, Fault fault) {
    this.storage = storage;
    this.fault = fault;
    this.earlyEntries = bounds.earlyEntries();
    this.cleanUps = bounds.cleanUps() > 0 || bounds.closing() || bounds.weeks() > 0;
    this.free = bounds.freeFeedReader() ? new Progress() : null;
    this.newcomer = bounds.newcomer() ? new ModelNewcomer(storage, world, bounds, fault) : null;
    this.deletion = new ModelLogDeletion(storage, bounds, this::needed);
    this.revoker = storage.new View(bounds.writers() + 1, new ArrayList<>());
    this.view =
        storage.new View(bounds.writers() + 1, new ArrayList<>()) {
          /** The reader waits, and settles the row again in a later step. */
          @Override
          public CompletionStage<Void> revoke(UUID owner, Map<String, Long> streams) {
            if (fault == Fault.EARLY_ENTRY_PASSED) {
              return completedFuture(null);
            }
            if (isReadingOn) {
              streams.values().forEach(epoch -> revocations.add(new Owner(owner, epoch)));
            }
            return new CompletableFuture<>();
          }
        };
    revoker.immediate = true;
    view.immediate = true;
  }

  /** The first position of a log that some reader needs. */
  private long needed(UUID writer) {
    if (fault == Fault.UNREAD_ROWS_DELETED || fault == Fault.DELETED_ROWS_SKIPPED) {
      return Long.MAX_VALUE;
    }
    Progress slowest = free == null ? eager : free;
    long needed = slowest.positions.getOrDefault(writer, LogRow.FIRST_POSITION);
    needed = needed >= storage.closedAt(writer) ? Long.MAX_VALUE : needed;
    return newcomer == null ? needed : Math.min(needed, newcomer.needed(writer));
  }

  void addChoices(List<Choice> choices) {
    for (Owner owner : revocations) {
      choices.add(
          new Choice(
              () -> "F revokes e" + owner.epoch(),
              () -> {
                revocations.remove(owner);
                revoker
                    .revoke(owner.writer(), Map.of(World.STREAM, owner.epoch()))
                    .toCompletableFuture()
                    .join();
              }));
    }
    deletion.addChoices(choices);
    if (newcomer != null) {
      newcomer.addChoices(choices);
    }
    Progress reader = free;
    if (reader == null) {
      return;
    }
    Step step = new Step();
    for (UUID writer : storage.loggers()) {
      MergedLogs.Taken taken = step.next(reader, writer);
      if (taken != null) {
        choices.add(
            new Choice(
                () -> "F reads " + taken.row().position() + " of W" + writer,
                () -> step.deliver(reader, taken)));
      }
    }
  }

  private boolean isReadToEnd(Progress reader, UUID writer) {
    return reader.positions.getOrDefault(writer, LogRow.FIRST_POSITION) >= storage.logEnd(writer);
  }

  /** How many events the eager reader has got. */
  int delivered() {
    return eager.delivered.size();
  }

  /** The eager reader reads on; to be called after each step of the others. */
  void readOn() {
    if (!cleanUps) { // Then a second revocation of an epoch changes nothing.
      revocations.removeIf(storage::isRevoked);
    }
    isReadingOn = true;
    new Step().readAll(eager);
    isReadingOn = false;
  }

  /**
   * @param acknowledged what every reader must be given, if the stream is not being claimed
   */
  void check(List<Row> history, List<@Nullable String> acknowledged) {
    Step step = new Step();
    step.checkDelivered(eager, history);
    if (free != null) {
      step.checkDelivered(free, history);
    }
    if (!storage.isBeingClaimed()) {
      for (Progress reader : free == null ? List.of(eager) : List.of(eager, free)) {
        Progress later = new Progress(reader);
        step.readAll(later);
        step.checkComplete(later, acknowledged);
      }
    }
    if (earlyEntries && storage.loggers().stream().allMatch(writer -> isReadToEnd(eager, writer))) {
      // A revocation excuses only a reader that waits.
      step.checkComplete(eager, acknowledged);
    }
    boolean isWhole =
        storage.loggers().stream()
            .allMatch(writer -> storage.firstRow(writer) == LogRow.FIRST_POSITION);
    Progress first = isWhole ? new Progress() : new Progress(free == null ? eager : free);
    step.checkAllOrders(first, history, acknowledged, new HashSet<>());
    if (newcomer != null && newcomer.isInLogs()) {
      step.checkAllOrders(
          new Progress(newcomer),
          history,
          newcomer.hasReadStream() ? acknowledged : List.of(),
          new HashSet<>());
    }
  }

  void describe(StringBuilder state) {
    eager.describe(state);
    revocations.forEach(state::append);
    if (free != null) {
      free.describe(state);
    }
    if (newcomer != null) {
      newcomer.describe(state);
    }
    deletion.describe(state);
  }

  /** The rows that readers find in one state. */
  private final class Step {
    private final List<UUID> writers = storage.loggers();
    private final Map<UUID, List<LogRow>> logs = new HashMap<>();
    private final Map<LogRow, Optional<Set<Integer>>> settled = new HashMap<>();
    private final long deletedTo;

    Step() {
      StreamOwnership row = storage.ownership();
      deletedTo = row == null ? 0 : row.deletedTo();
      writers.forEach(
          writer ->
              logs.put(
                  writer,
                  storage.log(writer, storage.firstRow(writer)).stream()
                      .filter(one -> one.position() < storage.closedAt(writer))
                      .toList()));
    }

    MergedLogs.@Nullable Taken next(Progress reader, UUID writer) {
      Predicate<UUID> isFinished =
          log -> reader.positions.getOrDefault(log, LogRow.FIRST_POSITION) >= storage.closedAt(log);
      if (isFinished.test(writer) || isReadToEnd(reader, writer)) {
        return null;
      }
      MergedLogs merged = new MergedLogs(isFinished);
      for (UUID log : writers) {
        if (isFinished.test(log)) {
          continue;
        }
        long position = reader.positions.getOrDefault(log, LogRow.FIRST_POSITION);
        long begin = storage.firstRow(log);
        if (position < begin && fault != Fault.DELETED_ROWS_SKIPPED) {
          throw new Violation("a reader needs row " + position + " of W" + log + ", deleted");
        }
        position = Math.max(position, begin);
        merged.add(log, position);
        List<LogRow> rows = logs.getOrDefault(log, List.of());
        merged.read(log, rows.subList((int) (position - begin), rows.size()));
      }
      Optional<MergedLogs.Taken> taken = merged.take(writer);
      if (taken.isPresent()) {
        return taken.get();
      }
      Optional<LogRow> unsettled = merged.undecided(writer);
      return unsettled
          .flatMap(row -> settled.computeIfAbsent(row, last -> settle(writer, last)))
          .map(voided -> merged.decide(writer, voided))
          .orElse(null);
    }

    private Optional<Set<Integer>> settle(UUID writer, LogRow row) {
      Set<Integer> voided = new TreeSet<>();
      for (int i = 0; i < row.entries().size() && fault != Fault.DELIVERY_BEFORE_FINAL; i++) {
        EntryResolver.Verdict verdict =
            new EntryResolver(view, true)
                .decide(writer, row.entries().get(i))
                .toCompletableFuture()
                .getNow(EntryResolver.Verdict.MISSING);
        if (!verdict.isFinal()) {
          return Optional.empty();
        } else if (verdict == EntryResolver.Verdict.VOID) {
          voided.add(i);
        }
      }
      return Optional.of(voided);
    }

    void deliver(Progress reader, MergedLogs.Taken taken) {
      reader.positions.put(taken.writer(), taken.row().position() + 1);
      for (LogEntry entry : taken.entries().values()) {
        List<Row> rows = storage.batch(entry);
        if (rows.isEmpty() && entry.lastSequenceNr() > deletedTo) {
          throw new Violation("a log tells of " + entry + ", which does not stand");
        }
        rows.forEach(row -> deliver(reader, row));
      }
    }

    private void deliver(Progress reader, Row row) {
      int at = (int) row.sequenceNr() - 1;
      List<String> delivered = reader.delivered;
      while (delivered.size() < at && delivered.size() < deletedTo) {
        delivered.add(ModelStorage.DELETED);
      }
      if (at > delivered.size()) {
        throw new Violation("after " + delivered + " is delivered " + row);
      } else if (at == delivered.size()) {
        delivered.add(row.event());
      } else if (!delivered.get(at).equals(row.event())) {
        throw new Violation("among " + delivered + " is delivered " + row);
      }
    }

    void readAll(Progress reader) {
      boolean found = true;
      while (found) {
        found = false;
        for (UUID writer : writers) {
          MergedLogs.Taken taken = next(reader, writer);
          if (taken != null) {
            deliver(reader, taken);
            found = true;
          }
        }
      }
    }

    void checkAllOrders(
        Progress reader,
        List<Row> history,
        List<@Nullable String> acknowledged,
        Set<String> known) {
      if (!known.add(reader.positions + " " + reader.delivered)) {
        return;
      }
      checkDelivered(reader, history);
      boolean found = false;
      for (UUID writer : writers) {
        MergedLogs.Taken taken = next(reader, writer);
        if (taken != null) {
          found = true;
          Progress later = new Progress(reader);
          deliver(later, taken);
          checkAllOrders(later, history, acknowledged, known);
        }
      }
      if (!found && !storage.isBeingClaimed()) {
        checkComplete(reader, acknowledged);
      }
    }

    void checkDelivered(Progress reader, List<Row> history) {
      for (int i = 0; i < reader.delivered.size(); i++) {
        if (!World.isAt(i, reader.delivered.get(i), history)) {
          throw new Violation(
              "delivered were " + reader.delivered + ", but the history is " + history);
        }
      }
    }

    void checkComplete(Progress reader, List<@Nullable String> acknowledged) {
      for (int i = 0; i < acknowledged.size(); i++) {
        String event = acknowledged.get(i);
        if (event != null
            && i >= deletedTo
            && (i >= reader.delivered.size() || !reader.delivered.get(i).equals(event))) {
          throw new Violation(
              "of " + acknowledged + " no more is delivered than " + reader.delivered);
        }
      }
    }
  }
}

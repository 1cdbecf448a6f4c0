// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.fence.ModelEvents.Row;
import io.holdfast.internal.search.Model.Choice;
import io.holdfast.internal.search.Model.Violation;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.MergedLogs;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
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
  static final class Progress {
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

    long position(UUID writer) {
      return positions.getOrDefault(writer, LogRow.FIRST_POSITION);
    }

    String describe() {
      StringBuilder state = new StringBuilder("|F").append(delivered);
      positions.forEach((writer, position) ->
          state
              .append(writer.getMostSignificantBits())
              .append('.')
              .append(writer.getLeastSignificantBits())
              .append('@')
              .append(position));
      return state.toString();
    }
  }

  /** The rows of a log that readers can take. */
  record Log(long begin, List<LogRow> rows) {
    long end() {
      return begin + rows.size();
    }

    List<LogRow> undecided() {
      long decidedTo = rows.isEmpty() ? begin : rows.get(rows.size() - 1).settledTo();
      return rows.stream().filter(row -> row.position() >= decidedTo).toList();
    }
  }

  /**
   * All that decides what a reader can take.
   *
   * @param verdicts the void entries of each undecided row; empty while it cannot be settled
   */
  record Input(
      Map<UUID, Log> logs,
      Map<UUID, Long> closedAt,
      List<Optional<Set<Integer>>> verdicts,
      List<Row> events,
      long deletedTo) {}

  private final ModelStorage storage;
  private final ModelStorage.View view;
  private final Fault fault;
  private final boolean earlyEntries;
  private final boolean cleanUps;
  private final boolean halfRows;
  private final Progress eager = new Progress();
  private final @Nullable ModelFreeReader free;
  private final @Nullable ModelNewcomer newcomer;
  private final ModelLogDeletion deletion;
  private final ModelStorage.View revoker;

  /** The revocations that the eager reader has sent. Each may arrive at any later time. */
  private final Set<Owner> revocations = new TreeSet<>();

  /** Those whose second write is not answered. It may still arrive, so a retry adds nothing. */
  private final Set<Owner> halfRevoked = new TreeSet<>();

  private boolean isReadingOn;

  ModelFeedReader(ModelStorage storage, World world, Bounds bounds, Fault fault) {
    this.storage = storage;
    this.fault = fault;
    this.earlyEntries = bounds.earlyEntries();
    this.cleanUps = bounds.cleanUps() > 0 || bounds.closing() || bounds.weeks() > 0;
    this.halfRows = bounds.halfRows();
    this.free = bounds.freeFeedReader() ? new ModelFreeReader(new Progress()) : null;
    this.newcomer = bounds.newcomer() ? new ModelNewcomer(storage, world, bounds, fault) : null;
    this.deletion = new ModelLogDeletion(storage, bounds, this);
    this.revoker = storage.new View(bounds.writers() + 1, new ArrayList<>());
    this.view =
        storage.new View(bounds.writers() + 1, new ArrayList<>()) {
          // The reader waits, and settles the row again in a later step.
          @Override
          public CompletionStage<Void> revoke(UUID owner, Map<String, Long> streams) {
            if (fault == Fault.EARLY_ENTRY_PASSED) {
              return completedFuture(null);
            }
            if (isReadingOn) {
              streams.values().forEach(epoch -> revocations.add(new Owner(owner, epoch)));
              revocations.removeAll(halfRevoked);
            }
            return new CompletableFuture<>();
          }
        };
    revoker.immediate = !bounds.revocationCopies();
    view.immediate = true;
  }

  private Collection<Progress> subscriptions() {
    return free == null ? List.of(eager) : free.places();
  }

  /** Each position that may be the first one of a log that some reader needs. */
  NavigableSet<Long> needed(UUID writer) {
    NavigableSet<Long> positions = new TreeSet<>();
    long ofNewcomer = newcomer == null ? Long.MAX_VALUE : newcomer.needed(writer);
    subscriptions().forEach(reader -> positions.add(Math.min(needed(reader, writer), ofNewcomer)));
    return positions;
  }

  private long needed(Progress slowest, UUID writer) {
    if (fault == Fault.UNREAD_ROWS_DELETED || fault == Fault.DELETED_ROWS_SKIPPED) {
      return Long.MAX_VALUE;
    }
    long needed = slowest.position(writer);
    return needed >= storage.closedAt(writer) ? Long.MAX_VALUE : needed;
  }

  /** A deletion has seen the free reader this far, so it cannot be at an earlier place. */
  void assumeReached(UUID writer, long position) {
    if (free != null) {
      free.ruleOut(reader -> needed(reader, writer) < position);
    }
  }

  void addChoices(List<Choice> choices) {
    for (Owner owner : revocations) {
      choices.add(new Choice(() -> "F revokes e" + owner.epoch(), () -> revoke(owner)));
    }
    deletion.addChoices(choices);
    if (newcomer != null) {
      newcomer.addChoices(choices);
    }
  }

  /** The first write of a revocation takes effect. */
  private void revoke(Owner owner) {
    revocations.remove(owner);
    halfRevoked.add(owner);
    revoker
        .revoke(owner.writer(), Map.of(World.STREAM, owner.epoch()))
        .thenRun(() -> halfRevoked.remove(owner));
    if (!revoker.immediate) {
      storage.answerLastRequest();
    }
  }

  /** Damage counts as a doubt, because a reader that has failed asks again later. */
  static EntryResolver.Verdict verdictNow(
      CompletionStage<EntryResolver.Verdict> asked, boolean mayMeetDamage) {
    try {
      return asked.toCompletableFuture().getNow(EntryResolver.Verdict.MISSING);
    } catch (CompletionException failure) {
      if (DamageException.in(failure).isEmpty()) {
        throw failure;
      } else if (!mayMeetDamage) {
        throw new Violation("a reader of the feed takes an intact stream for damaged");
      }
      return EntryResolver.Verdict.IN_DOUBT;
    }
  }

  private boolean isReadToEnd(Progress reader, UUID writer) {
    return reader.position(writer) >= storage.logEnd(writer);
  }

  /** How many events the eager reader has got. */
  int delivered() {
    return eager.delivered.size();
  }

  /** The readers read on; to be called after each step of the others. */
  void readOn() {
    if (!cleanUps) { // Then a second revocation of an epoch changes nothing.
      revocations.removeIf(storage::isRevoked);
    }
    isReadingOn = true;
    Step step = new Step();
    step.readAll(eager);
    isReadingOn = false;
    if (free != null) {
      free.readOn(step.input(), step::successors);
    }
  }

  /**
   * @param acknowledged what every reader must be given, if the stream is not being claimed
   */
  void check(List<Row> history, List<@Nullable String> acknowledged) {
    Step step = new Step();
    step.checkDelivered(eager, history);
    if (!storage.isBeingClaimed()) {
      Progress later = new Progress(eager);
      step.readAll(later);
      step.checkComplete(later, acknowledged);
    }
    if (earlyEntries && storage.loggers().stream().allMatch(writer -> isReadToEnd(eager, writer))) {
      // A revocation excuses only a reader that waits.
      step.checkComplete(eager, acknowledged);
    }
    boolean isWhole =
        storage.loggers().stream()
            .allMatch(writer -> storage.firstRow(writer) == LogRow.FIRST_POSITION);
    Set<String> known = new HashSet<>();
    if (free != null) {
      free.places().forEach(reader -> step.checkDelivered(reader, history));
      if (!storage.isBeingClaimed()) {
        free.ends().forEach(reader -> step.checkComplete(reader, acknowledged));
      }
      known.addAll(free.descriptions());
    }
    step.checkAllOrders(isWhole ? new Progress() : eager, history, acknowledged, known);
    if (newcomer != null && newcomer.isInLogs()) {
      step.checkAllOrders(
          new Progress(newcomer),
          history,
          newcomer.hasReadStream() ? acknowledged : List.of(),
          new HashSet<>());
    }
  }

  void describe(StringBuilder state) {
    state.append(eager.describe());
    revocations.forEach(state::append);
    halfRevoked.forEach(owner -> state.append('/').append(owner));
    if (free != null) {
      free.descriptions().forEach(state::append);
    }
    if (newcomer != null) {
      newcomer.describe(state);
    }
    deletion.describe(state);
  }

  /** The rows that readers find in one state. */
  private final class Step {
    private final List<UUID> writers = storage.loggers();
    private final Map<UUID, Log> logs = new TreeMap<>();
    private final Map<LogRow, Optional<Set<Integer>>> settled = new HashMap<>();
    private final long deletedTo;
    private @Nullable List<Row> events;

    Step() {
      StreamOwnership row = storage.ownership();
      deletedTo = row == null ? 0 : row.deletedTo();
      for (UUID writer : writers) {
        long begin = storage.firstRow(writer);
        long closedAt = storage.closedAt(writer);
        List<LogRow> rows = storage.log(writer, begin);
        rows.removeIf(one -> one.position() >= closedAt);
        logs.put(writer, new Log(begin, rows));
      }
    }

    MergedLogs.@Nullable Taken next(Progress reader, UUID writer) {
      Predicate<UUID> isFinished = log -> reader.position(log) >= storage.closedAt(log);
      if (isFinished.test(writer) || reader.position(writer) >= logs.get(writer).end()) {
        return null;
      }
      MergedLogs merged = new MergedLogs(isFinished);
      logs.forEach((id, log) -> {
        long needed = reader.position(id);
        if (isFinished.test(id)) {
          return;
        }
        if (needed < log.begin && fault != Fault.DELETED_ROWS_SKIPPED) {
          throw new Violation("a reader needs row " + needed + " of W" + id + ", deleted");
        }
        long position = Math.max(needed, log.begin);
        merged.add(id, position);
        merged.read(id, log.rows.subList((int) (position - log.begin), log.rows.size()));
      });
      Optional<MergedLogs.Taken> taken = merged.take(writer);
      if (taken.isPresent()) {
        return taken.get();
      }
      Optional<LogRow> unsettled = merged.undecided(writer);
      return unsettled
          .flatMap(row -> verdict(writer, row))
          .map(voided -> merged.decide(writer, voided))
          .orElse(null);
    }

    private Optional<Set<Integer>> verdict(UUID writer, LogRow row) {
      return settled.computeIfAbsent(row, last -> settle(writer, last));
    }

    private Optional<Set<Integer>> settle(UUID writer, LogRow row) {
      Set<Integer> voided = new TreeSet<>();
      for (int i = 0; i < row.entries().size() && fault != Fault.DELIVERY_BEFORE_FINAL; i++) {
        EntryResolver.Verdict verdict =
            verdictNow(
                new EntryResolver(view, true).decide(writer, row.entries().get(i)), halfRows);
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
        List<Row> rows = new ArrayList<>(events());
        rows.removeIf(
            row -> row.batchFirst() != entry.firstSequenceNr() || row.epoch() != entry.epoch());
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

    Input input() {
      List<Optional<Set<Integer>>> verdicts = new ArrayList<>();
      logs.forEach(
          (writer, log) -> log.undecided().forEach(row -> verdicts.add(verdict(writer, row))));
      return new Input(logs, storage.closedLogs(), verdicts, events(), deletedTo);
    }

    private List<Row> events() {
      if (events == null) {
        events = storage.settled();
      }
      return events;
    }

    /** The reader after each row that it may take next. */
    private List<Progress> successors(Progress reader) {
      List<Progress> successors = new ArrayList<>();
      for (UUID writer : writers) {
        MergedLogs.Taken taken = next(reader, writer);
        if (taken != null) {
          Progress later = new Progress(reader);
          deliver(later, taken);
          successors.add(later);
        }
      }
      return successors;
    }

    void checkAllOrders(
        Progress reader,
        List<Row> history,
        List<@Nullable String> acknowledged,
        Set<String> known) {
      if (!known.add(reader.describe())) {
        return;
      }
      checkDelivered(reader, history);
      List<Progress> successors = successors(reader);
      successors.forEach(later -> checkAllOrders(later, history, acknowledged, known));
      if (successors.isEmpty() && !storage.isBeingClaimed()) {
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

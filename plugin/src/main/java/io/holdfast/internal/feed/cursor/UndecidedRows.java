// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.cursor;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.feed.offset.EntryPlace;
import io.holdfast.internal.feed.order.LogMerge;
import io.holdfast.internal.feed.selection.AwaitedEntries;
import io.holdfast.internal.feed.selection.AwaitedEntries.Awaited;
import io.holdfast.internal.feed.selection.RowSelection;
import io.holdfast.internal.feed.selection.WantedRow;
import io.holdfast.internal.fence.EntryResolver.Verdict;
import io.holdfast.internal.writerlog.LogRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one feed reader from waiting for ever at the last row of a dead writer's log. A reader may
 * deliver a row's batches only when their outcomes are known, and normally the next row publishes
 * them. If that row is overdue, this class finds the outcomes from the streams. Not thread-safe.
 *
 * <ol>
 *   <li>A writer stores row 7, and dies before row 8 can say which entries were acknowledged.
 *   <li>{@link #askForRows} waits for {@code settle-delay}, and then gets a {@link Verdict} for
 *       each entry from its stream. It ignores unwanted entries, so their streams cannot block the
 *       reader.
 *   <li>{@link #passDecided} delivers the valid entries, and advances past row 7.
 * </ol>
 *
 * <p>A single event may be logged before it is stored. If it is missing, the writer's ownership is
 * revoked, so that it can never be acknowledged. If Cassandra refuses that write ({@code
 * UNREVOKED}), the event may still arrive. The reader then moves on, and {@link #askForAwaited}
 * keeps looking for these {@link AwaitedEntries}.
 */
final class UndecidedRows {
  /** Runs {@code next} in turn with the cursor's other work. A failed answer fails the cursor. */
  interface Steps {
    <T> void then(CompletionStage<T> answer, Consumer<T> next);
  }

  /** The state of one row that waits for its outcomes. */
  private static final class Wait {
    final UUID writer;
    final LogRow row;

    /** When the log last grew, or verdicts were last requested. */
    Moment since;

    long readTo; // How far the log had been read at the last check.
    boolean isInFlight;

    /** By index; null until the reader can pass the row with them. */
    @Nullable List<Verdict> verdicts;

    /** The row's streams that were in no row taken since verdicts were last requested. */
    final Set<String> quietStreams = new HashSet<>();

    Wait(UUID writer, LogRow row, Moment since) {
      this.writer = writer;
      this.row = row;
      this.since = since;
    }

    /**
     * Whether the reader may have passed the place of an event since it was found missing. That
     * event must not be awaited: it would come again, or in addition to the one that replaced it.
     */
    boolean isOutdated(List<Verdict> found) {
      return IntStream.range(0, found.size())
          .filter(index -> found.get(index) == Verdict.UNREVOKED)
          .anyMatch(index -> !quietStreams.contains(row.entries().get(index).persistenceId()));
    }
  }

  private final LogCursor.Node node;
  private final RowSelection selection;
  private final AwaitedEntries awaited;
  private final Stalls stalls;
  private final Steps steps;
  private final Map<UUID, Wait> waits = new HashMap<>();
  private boolean isAskingForAwaited;

  /** The latest request about a log that may still grow. Only one of these is in flight. */
  private @Nullable Wait lastAsked;

  UndecidedRows(LogCursor.Node node, RowSelection selection, Stalls stalls, Steps steps) {
    this.node = node;
    this.selection = selection;
    this.awaited = selection.awaited();
    this.stalls = stalls;
    this.steps = steps;
  }

  /**
   * Requests verdicts for the overdue rows. That costs about nine requests per entry, and an
   * overloaded Cassandra makes the rows of all writers overdue. So for logs that may still grow, it
   * asks about one row at a time.
   *
   * @return when to call again; empty if no log waits at an undecided row
   */
  Optional<Duration> askForRows(LogMerge merge) {
    forgetDecided(merge);
    Duration delay = node.settings().settleDelay();
    Duration nextCallIn = delay;
    Wait mostOverdue = null;
    for (UUID writer : merge.ids()) {
      Optional<LogRow> row = merge.undecided(writer);
      if (row.isPresent()) {
        Wait wait = updateWait(merge, writer, row.get());
        Duration left = node.clocks().remaining(delay, wait.since);
        if (merge.isReadWhole(writer)) { // The log has ended, so no later row will decide this one.
          askForVerdicts(merge, wait);
        } else if (!left.isZero()) {
          nextCallIn = Collections.min(List.of(nextCallIn, left));
        } else if (mostOverdue == null || mostOverdue.since.isAfter(wait.since)) {
          mostOverdue = wait;
        }
      }
    }
    boolean isAsking = lastAsked != null && lastAsked.isInFlight;
    if (mostOverdue != null && !isAsking) {
      lastAsked = mostOverdue;
      askForVerdicts(merge, mostOverdue);
    }
    return waits.isEmpty() ? Optional.empty() : Optional.of(nextCallIn);
  }

  private Wait updateWait(LogMerge merge, UUID writer, LogRow row) {
    Wait wait = waits.computeIfAbsent(writer, first -> new Wait(writer, row, node.clocks().now()));
    if (wait.readTo != merge.nextToRead(writer)) {
      wait.readTo = merge.nextToRead(writer);
      wait.since = node.clocks().now();
    }
    return wait;
  }

  private void forgetDecided(LogMerge merge) {
    waits.values().removeIf(wait -> !isStillUndecided(merge, wait));
  }

  private static boolean isStillUndecided(LogMerge merge, Wait wait) {
    Optional<LogRow> undecided = merge.undecided(wait.writer);
    return undecided.isPresent() && undecided.get().position() == wait.row.position();
  }

  private void askForVerdicts(LogMerge merge, Wait wait) {
    if (wait.isInFlight) {
      return;
    }
    wait.isInFlight = true;
    wait.verdicts = null;
    wait.row.entries().forEach(entry -> wait.quietStreams.add(entry.persistenceId()));
    wait.since = node.clocks().now();
    IntPredicate isWanted = index -> selection.needs(merge.numberOf(wait.writer), wait.row, index);
    steps.then(
        node.verdicts().decideRow(wait.writer, wait.row, isWanted),
        verdicts -> {
          wait.isInFlight = false;
          if (isStillUndecided(merge, wait)) {
            Runnable rowLacksQuorum = () -> stalls.notFound(wait.writer, wait.row.position());
            verdicts.ifPresentOrElse(found -> acceptOrStall(wait, found), rowLacksQuorum);
          }
        });
  }

  private void acceptOrStall(Wait wait, List<Verdict> verdicts) {
    for (int index = 0; index < verdicts.size(); index++) {
      Verdict verdict = verdicts.get(index);
      boolean canBeAwaited =
          verdict == Verdict.UNREVOKED && wait.row.entries().get(index).mayBeEarly();
      if (!verdict.isFinal() && !canBeAwaited) {
        reportStall(wait.writer, wait.row, index, verdict);
        return;
      }
    }
    wait.verdicts = verdicts;
  }

  /** Reports why the reader waits. {@code MISSING} is not reported: it resolves within seconds. */
  private void reportStall(UUID writer, LogRow row, int index, Verdict verdict) {
    if (verdict == Verdict.IN_DOUBT) { // Its stream is being taken over.
      stalls.inDoubt(writer, row, index);
    } else if (verdict == Verdict.UNREVOKED) {
      stalls.unrevoked(writer, row, index);
    }
  }

  /** Must be called for each row that the reader takes. */
  void taken(LogRow row) {
    for (Wait wait : waits.values()) {
      if (!wait.quietStreams.isEmpty()) {
        row.entries().forEach(entry -> wait.quietStreams.remove(entry.persistenceId()));
        row.adopted().forEach(entry -> wait.quietStreams.remove(entry.persistenceId()));
      }
    }
  }

  /** Asks whether the events of awaited entries have arrived. */
  void askForAwaited() {
    List<Awaited> undecided =
        isAskingForAwaited ? List.of() : awaited.with(verdict -> !verdict.isFinal());
    if (undecided.isEmpty()) {
      return;
    }
    isAskingForAwaited = true;
    Map<EntryPlace, Verdict> found = new ConcurrentHashMap<>();
    Function<Awaited, CompletionStage<?>> findVerdict =
        one ->
            node.verdicts()
                .decide(one.writer(), one.row(), one.place().index())
                .thenAccept(verdict -> found.put(one.place(), verdict));
    steps.then(Stages.tryEach(undecided, findVerdict), done -> updateAwaited(undecided, found));
  }

  private void updateAwaited(List<Awaited> asked, Map<EntryPlace, Verdict> found) {
    isAskingForAwaited = false;
    for (Awaited one : asked) {
      Verdict verdict = requireNonNull(found.get(one.place()));
      awaited.update(one, verdict);
      if (awaited.contains(one.place()) && delaysEnd(verdict)) { // Others block no reader.
        reportStall(one.writer(), one.row(), one.place().index(), verdict);
      }
    }
  }

  /** A finite read must deliver only acknowledged events, so it need not wait for missing ones. */
  private static boolean delaysEnd(Verdict verdict) {
    return verdict == Verdict.VALID || verdict == Verdict.IN_DOUBT;
  }

  /** Whether a reader that has taken all rows of its range has all of its events. */
  boolean mayEnd() {
    return awaited.with(UndecidedRows::delaysEnd).isEmpty();
  }

  /**
   * Delivers the awaited events that have arrived, and passes the rows that have their verdicts.
   *
   * @param wanted gets their events
   * @return whether it has passed a row
   */
  boolean passDecided(LogMerge merge, TakenRows rows, List<WantedRow> wanted) {
    boolean isWithinRow = selection.positions().positionInRow() != null;
    if (!isWithinRow) { // The rest of a partly delivered row comes before all other events.
      selection.deliver(awaited.with(Verdict.VALID::equals), wanted);
    }
    forgetDecided(merge);
    boolean hasPassed = false;
    for (Wait wait : waits.values()) {
      List<Verdict> verdicts = wait.verdicts;
      if (verdicts != null
          && !wait.isOutdated(verdicts)
          && !rows.holdsRow()
          && isStillUndecided(merge, wait)) {
        pass(merge, rows, wait, verdicts, wanted);
        hasPassed = true;
      }
    }
    return hasPassed;
  }

  /** Takes the row out of the merge, delivers its valid entries, and awaits the unrevoked ones. */
  private void pass(
      LogMerge merge, TakenRows rows, Wait wait, List<Verdict> verdicts, List<WantedRow> wanted) {
    Set<Integer> leftOut = new HashSet<>();
    List<Awaited> missing = new ArrayList<>();
    for (int index = 0; index < verdicts.size(); index++) {
      if (verdicts.get(index) != Verdict.VALID) {
        leftOut.add(index);
      }
      if (verdicts.get(index) == Verdict.UNREVOKED) {
        EntryPlace place = new EntryPlace(merge.numberOf(wait.writer), wait.row.position(), index);
        missing.add(new Awaited(place, wait.writer, wait.row));
      }
    }
    taken(wait.row);
    rows.pass(merge.decide(wait.writer, leftOut), /* isDecided= */ true, missing, wanted);
  }
}

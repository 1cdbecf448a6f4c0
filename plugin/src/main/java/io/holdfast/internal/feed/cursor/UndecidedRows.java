// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.cursor;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.Clocks.Moment;
import io.holdfast.internal.Stages;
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
import org.jspecify.annotations.Nullable;

/**
 * Gets one {@link LogCursor} past the last rows of a silent writer. Not thread-safe.
 *
 * <ol>
 *   <li>A writer stores row 7, and dies before row 8 can say which entries were acknowledged.
 *   <li>{@link #askForRows} waits for {@code settle-delay}, and reads each entry's {@link Verdict}
 *       from its stream. It leaves out unwanted entries, so their streams cannot hold the reader
 *       up.
 *   <li>{@link #passDecided} delivers the valid entries, and moves on behind row 7.
 *   <li>An entry whose event is missing and cannot be ruled out joins the {@link AwaitedEntries}.
 *       {@link #askForAwaited} keeps looking for that event.
 * </ol>
 */
final class UndecidedRows {
  /** Uses an answer in a later step of the reader. */
  interface Steps {
    <T> void then(CompletionStage<T> answer, Consumer<T> next);
  }

  /** The wait for the next row of a log. */
  private static final class Wait {
    final UUID writer;
    final LogRow row;

    /** When the log last grew, or the row was last asked for. */
    Moment since;

    long logEnd;
    boolean isInFlight;

    /** By index; null until the reader can pass the row with them. */
    @Nullable List<Verdict> verdicts;

    Wait(UUID writer, LogRow row, Moment since) {
      this.writer = writer;
      this.row = row;
      this.since = since;
    }
  }

  private final LogCursor.Node node;
  private final RowSelection selection;
  private final AwaitedEntries awaited;
  private final Stalls stalls;
  private final Steps steps;
  private final Map<UUID, Wait> waits = new HashMap<>();
  private boolean isAskingForAwaited;

  /** The last row that was asked for although its writer might have decided it. */
  private @Nullable Wait lastSilent;

  UndecidedRows(LogCursor.Node node, RowSelection selection, Stalls stalls, Steps steps) {
    this.node = node;
    this.selection = selection;
    this.awaited = selection.awaited();
    this.stalls = stalls;
    this.steps = steps;
  }

  /**
   * Asks for the rows whose writers have fallen silent. That costs some nine requests for each
   * entry, and an overloaded Cassandra makes all writers seem silent. So of the rows that their
   * writers may still decide, it asks for one at a time.
   *
   * @return when to call again; empty if no log waits at an undecided row
   */
  Optional<Duration> askForRows(LogMerge merge) {
    forgetDecided(merge);
    Duration delay = node.settings().settleDelay();
    Duration soonest = delay;
    Wait longestSilent = null;
    for (UUID id : merge.ids()) {
      Optional<LogRow> row = merge.undecided(id);
      if (row.isPresent()) {
        Wait wait = waitAt(merge, id, row.get());
        Duration left = node.clocks().remaining(delay, wait.since);
        if (merge.isReadWhole(id)) {
          ask(merge, wait);
        } else if (!left.isZero()) {
          soonest = Collections.min(List.of(soonest, left));
        } else if (longestSilent == null || longestSilent.since.isAfter(wait.since)) {
          longestSilent = wait;
        }
      }
    }
    if (longestSilent != null && (lastSilent == null || !lastSilent.isInFlight)) {
      lastSilent = longestSilent;
      ask(merge, longestSilent);
    }
    return waits.isEmpty() ? Optional.empty() : Optional.of(soonest);
  }

  private Wait waitAt(LogMerge merge, UUID id, LogRow row) {
    Wait wait = waits.computeIfAbsent(id, first -> new Wait(id, row, node.clocks().now()));
    if (wait.logEnd != merge.nextToRead(id)) {
      wait.logEnd = merge.nextToRead(id);
      wait.since = node.clocks().now();
    }
    return wait;
  }

  private void forgetDecided(LogMerge merge) {
    waits.entrySet().removeIf(one -> !isNext(merge, one.getKey(), one.getValue()));
  }

  private static boolean isNext(LogMerge merge, UUID id, Wait wait) {
    return merge.undecided(id).filter(row -> row.position() == wait.row.position()).isPresent();
  }

  private void ask(LogMerge merge, Wait wait) {
    if (wait.isInFlight) {
      return;
    }
    UUID id = wait.writer;
    wait.isInFlight = true;
    wait.since = node.clocks().now();
    steps.then(
        node.verdicts()
            .decideRow(id, wait.row, index -> selection.needs(merge.numberOf(id), wait.row, index)),
        verdicts -> {
          wait.isInFlight = false;
          if (isNext(merge, id, wait)) {
            verdicts.ifPresentOrElse(
                found -> answered(id, wait, found), () -> stalls.notFound(id, wait.row.position()));
          }
        });
  }

  private void answered(UUID id, Wait wait, List<Verdict> verdicts) {
    for (int index = 0; index < verdicts.size(); index++) {
      Verdict verdict = verdicts.get(index);
      boolean canBeAwaited =
          verdict == Verdict.UNREVOKED && wait.row.entries().get(index).mayBeEarly();
      if (!verdict.isFinal() && !canBeAwaited) {
        reportStall(id, wait.row, index, verdict);
        return;
      }
    }
    wait.verdicts = verdicts;
  }

  /** A missing batch is no stall: within seconds, the reader tries to revoke it. */
  private void reportStall(UUID id, LogRow row, int index, Verdict verdict) {
    if (verdict == Verdict.IN_DOUBT) {
      stalls.inDoubt(id, row, index);
    } else if (verdict == Verdict.UNREVOKED) {
      stalls.unrevoked(id, row, index);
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
    steps.then(
        Stages.tryEach(
            undecided,
            one ->
                node.verdicts()
                    .decide(one.writer(), one.row(), one.place().index())
                    .thenAccept(verdict -> found.put(one.place(), verdict))),
        done -> {
          isAskingForAwaited = false;
          for (Awaited one : undecided) {
            Verdict verdict = requireNonNull(found.get(one.place()));
            awaited.update(one, verdict);
            if (awaited.contains(one.place()) && delaysEnd(verdict)) {
              reportStall(one.writer(), one.row(), one.place().index(), verdict);
            }
          }
        });
  }

  /** A reader with an end owes only events acknowledged before its start; a missing one is not. */
  private static boolean delaysEnd(Verdict verdict) {
    return verdict == Verdict.VALID || verdict == Verdict.IN_DOUBT;
  }

  /** Whether a reader that has taken all rows of its range has all of its events. */
  boolean mayEnd() {
    return awaited.with(UndecidedRows::delaysEnd).isEmpty();
  }

  /**
   * Moves on behind the awaited entries and the rows that are decided.
   *
   * @param wanted gets their events
   * @return whether it has passed a row
   */
  boolean passDecided(LogMerge merge, List<WantedRow> wanted) {
    // A partly delivered row comes before all other events.
    if (selection.positions().usedPart() == null) {
      selection.deliver(awaited.with(Verdict.VALID::equals), wanted);
    }
    forgetDecided(merge);
    boolean hasPassed = false;
    for (Map.Entry<UUID, Wait> one : waits.entrySet()) {
      List<Verdict> verdicts = one.getValue().verdicts;
      if (verdicts != null && isNext(merge, one.getKey(), one.getValue())) {
        pass(merge, one.getKey(), one.getValue().row, verdicts, wanted);
        hasPassed = true;
      }
    }
    return hasPassed;
  }

  private void pass(
      LogMerge merge, UUID id, LogRow row, List<Verdict> verdicts, List<WantedRow> wanted) {
    Set<Integer> leftOut = new HashSet<>();
    List<Awaited> missing = new ArrayList<>();
    for (int index = 0; index < verdicts.size(); index++) {
      if (verdicts.get(index) != Verdict.VALID) {
        leftOut.add(index);
      }
      if (verdicts.get(index) == Verdict.UNREVOKED) {
        missing.add(
            new Awaited(new EntryPlace(merge.numberOf(id), row.position(), index), id, row));
      }
    }
    selection.pass(merge.decide(id, leftOut), missing, merge, wanted);
  }
}

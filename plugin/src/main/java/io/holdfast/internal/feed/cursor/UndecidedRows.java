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
 * Gets one reader past the rows that their writers do not decide, by asking the streams. It asks
 * only for the entries that the reader wants, so no other stream can hold the reader up. Not
 * thread-safe.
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
    boolean isAsked;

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
  private boolean asksForAwaited;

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
  Optional<Duration> askForRows(LogMerge open) {
    forgetDecided(open);
    Duration delay = node.settings().settleDelay();
    Duration soonest = delay;
    Wait longestSilent = null;
    for (UUID id : open.ids()) {
      Optional<LogRow> row = open.undecided(id);
      if (row.isPresent()) {
        Wait wait = waitAt(open, id, row.get());
        Duration left = node.clocks().remaining(delay, wait.since);
        if (open.isReadWhole(id)) {
          ask(open, wait);
        } else if (!left.isZero()) {
          soonest = Collections.min(List.of(soonest, left));
        } else if (longestSilent == null || longestSilent.since.isAfter(wait.since)) {
          longestSilent = wait;
        }
      }
    }
    if (longestSilent != null && (lastSilent == null || !lastSilent.isAsked)) {
      lastSilent = longestSilent;
      ask(open, longestSilent);
    }
    return waits.isEmpty() ? Optional.empty() : Optional.of(soonest);
  }

  private Wait waitAt(LogMerge open, UUID id, LogRow row) {
    Wait wait = waits.computeIfAbsent(id, first -> new Wait(id, row, node.clocks().now()));
    if (wait.logEnd != open.nextToRead(id)) {
      wait.logEnd = open.nextToRead(id);
      wait.since = node.clocks().now();
    }
    return wait;
  }

  private void forgetDecided(LogMerge open) {
    waits.entrySet().removeIf(one -> !isNext(open, one.getKey(), one.getValue()));
  }

  private static boolean isNext(LogMerge open, UUID id, Wait wait) {
    return open.undecided(id).filter(row -> row.position() == wait.row.position()).isPresent();
  }

  private void ask(LogMerge open, Wait wait) {
    if (wait.isAsked) {
      return;
    }
    UUID id = wait.writer;
    wait.isAsked = true;
    wait.since = node.clocks().now();
    steps.then(
        node.verdicts()
            .decideRow(id, wait.row, index -> selection.needs(open.numberOf(id), wait.row, index)),
        verdicts -> {
          wait.isAsked = false;
          if (isNext(open, id, wait)) {
            verdicts.ifPresentOrElse(
                found -> answered(id, wait, found), () -> stalls.notFound(id, wait.row.position()));
          }
        });
  }

  private void answered(UUID id, Wait wait, List<Verdict> verdicts) {
    for (int index = 0; index < verdicts.size(); index++) {
      Verdict verdict = verdicts.get(index);
      if (!verdict.isFinal()
          && !(verdict == Verdict.UNREVOKED && wait.row.entries().get(index).mayBeEarly())) {
        stalled(id, wait.row, index, verdict);
        return;
      }
    }
    wait.verdicts = verdicts;
  }

  /** A missing batch is no stall: within seconds, the reader tries to revoke it. */
  private void stalled(UUID id, LogRow row, int index, Verdict verdict) {
    if (verdict == Verdict.IN_DOUBT) {
      stalls.inDoubt(id, row, index);
    } else if (verdict == Verdict.UNREVOKED) {
      stalls.unrevoked(id, row, index);
    }
  }

  /** Asks whether the events of awaited entries have arrived. */
  void askForAwaited() {
    List<Awaited> open = asksForAwaited ? List.of() : awaited.with(verdict -> !verdict.isFinal());
    if (open.isEmpty()) {
      return;
    }
    asksForAwaited = true;
    Map<EntryPlace, Verdict> found = new ConcurrentHashMap<>();
    steps.then(
        Stages.tryEach(
            open,
            one ->
                node.verdicts()
                    .decide(one.writer(), one.row(), one.place().index())
                    .thenAccept(verdict -> found.put(one.place(), verdict))),
        done -> {
          asksForAwaited = false;
          for (Awaited one : open) {
            Verdict verdict = requireNonNull(found.get(one.place()));
            awaited.update(one, verdict);
            if (awaited.contains(one.place()) && holdsUp(verdict)) {
              stalled(one.writer(), one.row(), one.place().index(), verdict);
            }
          }
        });
  }

  /** An event that was missing after the reader's start was not acknowledged before it. */
  private static boolean holdsUp(Verdict verdict) {
    return verdict == Verdict.VALID || verdict == Verdict.IN_DOUBT;
  }

  /** Whether a reader that has taken all rows of its range has all of its events. */
  boolean mayEnd() {
    return awaited.with(UndecidedRows::holdsUp).isEmpty();
  }

  /**
   * Moves on behind the awaited entries and the rows that are decided.
   *
   * @param wanted gets their events
   * @return whether it has passed a row
   */
  boolean passDecided(LogMerge open, List<WantedRow> wanted) {
    if (selection.positions().usedPart() == null) {
      selection.deliver(awaited.with(Verdict.VALID::equals), wanted);
    }
    forgetDecided(open);
    boolean hasPassed = false;
    for (Map.Entry<UUID, Wait> one : waits.entrySet()) {
      List<Verdict> verdicts = one.getValue().verdicts;
      if (verdicts != null && isNext(open, one.getKey(), one.getValue())) {
        pass(open, one.getKey(), one.getValue().row, verdicts, wanted);
        hasPassed = true;
      }
    }
    return hasPassed;
  }

  private void pass(
      LogMerge open, UUID id, LogRow row, List<Verdict> verdicts, List<WantedRow> wanted) {
    Set<Integer> leftOut = new HashSet<>();
    List<Awaited> missing = new ArrayList<>();
    for (int index = 0; index < verdicts.size(); index++) {
      if (verdicts.get(index) != Verdict.VALID) {
        leftOut.add(index);
      }
      if (verdicts.get(index) == Verdict.UNREVOKED) {
        missing.add(new Awaited(new EntryPlace(open.numberOf(id), row.position(), index), id, row));
      }
    }
    selection.pass(open.decide(id, leftOut), missing, open, wanted);
  }
}

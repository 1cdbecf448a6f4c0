// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import io.holdfast.internal.fence.ModelEvents.Row;
import io.holdfast.internal.search.Model.Choice;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.StoredBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A reader of the feed that reads the stream before the logs. It takes its positions in the logs,
 * then reads the stream, and is then like any other reader of the logs.
 */
final class ModelNewcomer {
  private enum State {
    NEW,
    POSITIONED,
    READING,
    IN_LOGS
  }

  private final ModelStorage storage;
  private final World world;
  private final ModelStorage.View view;
  private final ModelStorage.View immediate;
  private final SettledReads reads;
  private final boolean slow;
  private final boolean awaitsEarlyEntries;
  private final Fault fault;

  /** The answers to the read that is under way. */
  private final List<String> answers = new ArrayList<>();

  private State state = State.NEW;

  /** Where to begin in the logs. */
  final TreeMap<UUID, Long> positions = new TreeMap<>();

  /** The events that the stream had, by sequence number less one. */
  final List<String> delivered = new ArrayList<>();

  ModelNewcomer(ModelStorage storage, World world, Bounds bounds, Fault fault) {
    this.storage = storage;
    this.world = world;
    this.slow = bounds.slowNewcomer();
    this.fault = fault;
    this.awaitsEarlyEntries = bounds.earlyEntries() && fault != Fault.POSITIONS_AFTER_OPEN_ROWS;
    this.view = storage.new View(bounds.writers() + 2, answers);
    this.immediate = storage.new View(bounds.writers() + 2, new ArrayList<>());
    immediate.immediate = true;
    this.reads = new SettledReads(view);
  }

  void addChoices(List<Choice> choices) {
    if (state == State.NEW
        && storage.ownership() != null
        && !(awaitsEarlyEntries && mayEventArrive())) {
      choices.add(new Choice(() -> "N takes its positions", this::begin));
    } else if (state == State.POSITIONED) {
      choices.add(new Choice(() -> "N reads the stream", this::read));
    }
  }

  private void begin() {
    takePositions();
    state = State.POSITIONED;
  }

  private void takePositions() {
    storage.loggers().forEach(writer -> positions.put(writer, storage.logEnd(writer)));
  }

  /** Whether a row that is not final has an undecided entry without its batch. */
  private boolean mayEventArrive() {
    EntryResolver resolver = new EntryResolver(immediate, false);
    for (UUID writer : storage.loggers()) {
      List<LogRow> rows = storage.log(writer, storage.firstRow(writer));
      long settledTo = rows.stream().mapToLong(LogRow::settledTo).max().orElse(0);
      if (rows.stream()
          .filter(row -> row.position() >= settledTo)
          .flatMap(row -> row.entries().stream())
          .anyMatch(entry ->
              ModelFeedReader.verdictNow(resolver.decide(writer, entry), /* mayMeetDamage= */ true)
                  == EntryResolver.Verdict.MISSING)) {
        return true;
      }
    }
    return false;
  }

  private void read() {
    state = State.READING;
    view.immediate = !slow;
    reads.readBeforeLogs(World.STREAM).whenComplete(this::found);
  }

  private void found(@Nullable SettledStream stream, @Nullable Throwable failure) {
    answers.clear();
    boolean passesDoubts = fault == Fault.DOUBT_TAKEN_FOR_HISTORY || fault == Fault.DOUBT_LEFT_OUT;
    if (stream == null || !(stream.complete() || (passesDoubts && stream.inDoubt() != null))) {
      state = State.POSITIONED;
      return;
    }
    state = State.IN_LOGS;
    if (fault == Fault.POSITIONS_AFTER_STREAMS) {
      takePositions();
    }
    long last = stream.sequenceNr();
    StoredBatch inDoubt = stream.inDoubt();
    if (inDoubt != null && fault == Fault.DOUBT_TAKEN_FOR_HISTORY) {
      last = inDoubt.entry().lastSequenceNr();
    }
    List<Row> history = storage.history();
    if (history.size() < last) {
      world.violate("a newcomer was told of events up to " + last + ", but finds " + history);
      return;
    }
    history.subList(0, (int) last).forEach(row -> delivered.add(row.event()));
  }

  /** The first position of a log that it needs. */
  long needed(UUID writer) {
    return state == State.NEW
        ? Long.MAX_VALUE
        : positions.getOrDefault(writer, LogRow.FIRST_POSITION);
  }

  boolean hasReadStream() {
    return state == State.IN_LOGS;
  }

  /** Whether it may take rows of the logs. */
  boolean isInLogs() {
    return hasReadStream() || (fault == Fault.LOGS_BESIDE_STREAMS && state != State.NEW);
  }

  void describe(StringBuilder text) {
    text.append("|N").append(state).append(delivered).append(answers);
    positions.forEach((writer, position) ->
        text.append(writer.getMostSignificantBits())
            .append('.')
            .append(writer.getLeastSignificantBits())
            .append('@')
            .append(position));
  }
}

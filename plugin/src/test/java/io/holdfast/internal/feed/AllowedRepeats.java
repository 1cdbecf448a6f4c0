// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.fence.Owner;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * The batches of a {@link FeedWorld} that may come twice, because only some readers got one of
 * their entries.
 */
final class AllowedRepeats {
  private final ModelKeyspace keyspace;

  /** For each stream and epoch, the entries that had their events when somebody began to end it. */
  private final Map<Map.Entry<String, Long>, List<LogEntry>> atRevocation = new HashMap<>();

  private final Map<UUID, List<LogEntry>> atClosing = new HashMap<>();

  AllowedRepeats(ModelKeyspace keyspace) {
    this.keyspace = keyspace;
  }

  void claimBegins(String id) {
    for (Owner owner : requireNonNull(keyspace.streams.get(id)).owners()) {
      atRevocation.computeIfAbsent(Map.entry(id, owner.epoch()), first -> arrived(owner.writer()));
    }
  }

  /** Without a claim before it, a reader has missed an event. */
  void revoked(String id, long epoch) {
    atRevocation.putIfAbsent(Map.entry(id, epoch), List.of());
  }

  void closingBegins(UUID writer) {
    atClosing.computeIfAbsent(writer, this::arrived);
  }

  private List<LogEntry> arrived(UUID writer) {
    long end = keyspace.end(writer);
    return keyspace.allRows(writer).stream()
        .filter(row -> row.position() < end)
        .flatMap(row -> row.entries().stream())
        .filter(
            entry ->
                keyspace.epochOf(entry.persistenceId(), entry.lastSequenceNr()) == entry.epoch())
        .toList();
  }

  boolean contains(LogEntry batch) {
    return keyspace.writers.stream().anyMatch(writer -> isAmbiguousIn(writer.id(), batch));
  }

  private boolean isAmbiguousIn(UUID log, LogEntry batch) {
    int originals = 0;
    for (LogRow row : keyspace.allRows(log)) {
      int index = row.entries().indexOf(batch);
      if (index < 0 && !row.adopted().contains(batch)) {
        continue;
      }
      boolean isOutsideLog =
          row.position() >= keyspace.limit(log) || row.deletableTo() < keyspace.begin(log);
      if (isOutsideLog
          || (index >= 0 && (++originals > 1 || isVoid(log, row, index) || wasLate(log, batch)))) {
        return true;
      }
    }
    return false;
  }

  private boolean isVoid(UUID log, LogRow row, int index) {
    return keyspace.isNotedVoid(log, row.position(), index);
  }

  private boolean wasLate(UUID log, LogEntry batch) {
    return batch.mayBeEarly()
        && !(atClosing.getOrDefault(log, List.of(batch)).contains(batch)
            && atRevocation
                .getOrDefault(Map.entry(batch.persistenceId(), batch.epoch()), List.of(batch))
                .contains(batch));
  }
}

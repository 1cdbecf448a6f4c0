// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.cli.importing.IdListing.Fact;
import io.holdfast.cli.importing.SourceRows.UnreadableException;
import io.holdfast.internal.StorageException;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.events.LastRow;
import io.holdfast.internal.cassandra.table.Columns;
import io.holdfast.internal.cassandra.table.LargestLately;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the ids that an import can pass over, with one request to each side for a group of ids.
 * Such an id has the same snapshots, deletions and last event on both sides. The search reads both
 * sides anew, so it does not depend on the options or the end of an earlier run. In any doubt, an
 * id counts as changed. Thread-safe.
 */
final class ChangeSearch {
  private static final int MAX_GROUP = 20;
  private static final int GROUP_BYTES = 512 << 10;

  /** After this many failures in a row, Cassandra is down or refuses such requests. */
  private static final int MAX_FAILURES = 50;

  private final SourceTables tables;
  private final @Nullable Target target;
  private final LargestLately largestRow = new LargestLately();
  private final AtomicInteger failures = new AtomicInteger();

  ChangeSearch(SourceTables tables, @Nullable Target target) {
    this.tables = tables;
    this.target = target;
  }

  /** Passes each id to one of the consumers, unless neither side has anything of it. */
  void run(
      List<ListedId> ids, BiConsumer<ListedId, IdResult> unchanged, Consumer<ListedId> changed) {
    for (int from = 0; from < ids.size(); ) {
      long rowBytes = largestRow.bytes();
      int size = rowBytes == 0 ? 1 : (int) Math.max(1, Math.min(MAX_GROUP, GROUP_BYTES / rowBytes));
      List<ListedId> group = new ArrayList<>(ids.subList(from, Math.min(ids.size(), from + size)));
      from += size;
      Map<String, IdResult> equal = Map.of();
      if (failures.get() < MAX_FAILURES) {
        try {
          Map<String, List<Row>> rows = tables.lastRows(group);
          largestRow.saw(
              rows.values().stream().mapToInt(last -> Columns.sizeOf(last.get(0))).max().orElse(1));
          group.removeIf(
              listed ->
                  !rows.containsKey(listed.id())
                      && !listed.has(Fact.SNAPSHOT)
                      && !listed.has(Fact.DELETION)
                      && !listed.has(Fact.IMPORTED));
          equal = target == null ? Map.of() : compare(target, group, rows);
          failures.set(0);
        } catch (StorageException | UnreadableException e) {
          failures.incrementAndGet(); // The import of each id retries, and reports the cause.
        }
      }
      for (ListedId listed : group) {
        IdResult result = equal.get(listed.id());
        if (result == null) {
          changed.accept(listed);
        } else {
          unchanged.accept(listed, result);
        }
      }
    }
  }

  private Map<String, IdResult> compare(
      Target target, List<ListedId> group, Map<String, List<Row>> rows) throws UnreadableException {
    Map<String, EventRow> events = new HashMap<>();
    Map<String, Long> highest = new HashMap<>();
    for (ListedId listed : group) {
      if (!listed.has(Fact.IMPORTED)
          || !listed.hasEqualSnapshots()
          || listed.deletedTo() > listed.targetDeletedTo()) {
        continue;
      }
      List<Row> last = rows.get(listed.id());
      if (last == null || tables.eventRows().sequenceNr(last.get(0)) <= listed.deletedTo()) {
        if (listed.deletedTo() > 0 || listed.has(Fact.SNAPSHOT)) {
          highest.put(listed.id(), listed.targetDeletedTo());
        }
      } else if (last.size() == 1) {
        EventRow event = tables.eventRows().event(listed.id(), last.get(0));
        events.put(listed.id(), event);
        highest.put(listed.id(), event.sequenceNr());
      }
    }
    Map<String, LastRow> stored = target.lastRows(highest);
    Map<String, IdResult> equal = new HashMap<>();
    List<LastRow> unproved = new ArrayList<>();
    for (ListedId listed : group) {
      Long end = highest.get(listed.id());
      EventRow event = events.get(listed.id());
      LastRow row = stored.get(listed.id());
      if (end != null && listed.latestSnapshot() <= end && isSame(listed, event, row)) {
        equal.put(listed.id(), IdResult.unchanged(listed, event));
        if (row != null && row.sequenceNr() <= listed.finishedAfter()) {
          unproved.add(row);
        }
      }
    }
    Set<String> acknowledged = target.acknowledged(unproved);
    unproved.stream()
        .map(LastRow::persistenceId)
        .filter(id -> !acknowledged.contains(id))
        .forEach(equal::remove);
    return equal;
  }

  private static boolean isSame(ListedId listed, @Nullable EventRow event, @Nullable LastRow row) {
    return event == null
        ? row == null
        : row != null
            && row.sequenceNr() > listed.targetDeletedTo()
            && row.event().equals(Optional.of(event));
  }
}

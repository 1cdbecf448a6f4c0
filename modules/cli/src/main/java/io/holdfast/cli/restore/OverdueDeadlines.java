// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.cql.Row;
import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.common.EventLines;
import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.PassRunner;
import io.holdfast.cli.common.Reads;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.events.EventRow.StreamEvent;
import io.holdfast.internal.cassandra.events.EventsTable;
import io.holdfast.workflows.WorkflowEvent;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts the deadlines and timed commands that fire as soon as a node starts. They come from the
 * streams of the processes, and are found only if these are stored as JSON. Methods block.
 */
record OverdueDeadlines(Reads reads, Instant now) {
  private static final String SET = WorkflowEvent.ProcessDeadlineSet.class.getSimpleName();
  private static final String ANSWERED = WorkflowEvent.ProcessCommandAnswered.class.getSimpleName();
  private static final String ENDED = WorkflowEvent.ProcessEnded.class.getSimpleName();
  private static final EventLines LINES = new EventLines();

  /** The overdue messages among some events of one process. */
  private final class Open {
    private final Map<String, Boolean> isCommandById = new HashMap<>();

    void add(EventRow row) {
      String type = typeOf(row);
      if (type.equals(SET)) {
        JsonNode set = LINES.write(row).path("data");
        if (set.path("dueMillis").asLong(Long.MAX_VALUE) <= now.toEpochMilli()) {
          isCommandById.put(set.path("id").asText(), !set.path("target").asText().isEmpty());
        }
      } else if (count() > 0 && endsInputs(row)) {
        isCommandById.values().removeIf(isCommand -> !isCommand);
      } else if (count() > 0 && type.equals(ANSWERED)) {
        isCommandById.remove(idIn(row));
      }
    }

    long count() {
      return isCommandById.size();
    }
  }

  private static String typeOf(EventRow row) {
    return row.content() instanceof StreamEvent event ? event.data().type() : "";
  }

  private static String idIn(EventRow answer) {
    return LINES.write(answer).path("data").path("id").asText();
  }

  /** Whether a process takes no events and deadlines after this row. */
  static boolean endsInputs(EventRow row) {
    return typeOf(row).equals(ENDED)
        || (typeOf(row).equals(ANSWERED) && idIn(row).equals("end-when-answered"));
  }

  /** By manager. It scans the table {@code events}, and reads the processes that may have any. */
  SortedMap<String, Long> count(PassRunner runner) {
    Set<String> found = ConcurrentHashMap.newKeySet();
    runner.run(
        new Cql(reads)
            .overRanges(
                "Deadlines", EventsTable.SCAN_RANGE.cql(), page -> found.addAll(suspectsIn(page))));
    List<String> processes = List.copyOf(found);
    long[] counts = new long[processes.size()];
    runner.run(
        new Pass("Overdue processes", counts.length, i -> counts[i] = countIn(processes.get(i))));
    SortedMap<String, Long> byManager = new TreeMap<>();
    for (int i = 0; i < counts.length; i++) {
      if (counts[i] > 0) {
        byManager.merge(
            ManagerStreams.ofProcess(processes.get(i)).orElseThrow(), counts[i], Long::sum);
      }
    }
    return byManager;
  }

  /** Another page may have the answers. */
  private Set<String> suspectsIn(List<Row> page) {
    Map<String, Open> processes = new HashMap<>();
    for (Row row : page) {
      String id = requireNonNull(row.getString("persistence_id"));
      if (ManagerStreams.ofProcess(id).isPresent()) {
        StoredRows.eventIn(row).ifPresent(processes.computeIfAbsent(id, any -> new Open())::add);
      }
    }
    processes.values().removeIf(open -> open.count() == 0);
    return processes.keySet();
  }

  private long countIn(String process) {
    Open open = new Open();
    reads
        .owner(process)
        .ifPresent(row -> {
          long last = reads.get(keyspace -> keyspace.readHighestSequenceNr(process, row));
          new StoredRows(reads).forEach(process, row.deletedTo() + 1, last, open::add);
        });
    return open.count();
  }
}

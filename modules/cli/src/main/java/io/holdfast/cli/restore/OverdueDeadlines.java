// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import static com.fasterxml.jackson.databind.DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES;
import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.cql.Row;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectReader;
import io.holdfast.cli.common.EventLines;
import io.holdfast.cli.common.Json;
import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.PassRunner;
import io.holdfast.cli.common.Reads;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.events.EventRow.StreamEvent;
import io.holdfast.internal.cassandra.events.EventsTable;
import io.holdfast.internal.workflows.ProcessReader;
import io.holdfast.internal.workflows.process.ProcessState;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.WorkflowEvent.ProcessEnded;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts the deadlines and timed commands that fire as soon as a node starts. They come from the
 * streams of the processes, and are found only if these are stored as JSON. Methods block.
 */
record OverdueDeadlines(Reads reads, Instant now) {
  private static final EventLines LINES = new EventLines();
  private static final ObjectReader READER =
      Json.MAPPER.reader().with(FAIL_ON_MISSING_CREATOR_PROPERTIES);

  /** The fold of some events of one process. */
  private final class Open {
    private ProcessState<String> state = ProcessState.initial("", /* firstVersion= */ 1);

    void add(EventRow row) {
      state = recordIn(row).map(state::after).orElse(state);
    }

    long count() {
      return state.timedToCome().filter(it -> it.dueMillis() <= now.toEpochMilli()).count();
    }
  }

  /** Empty for an event of the application, and for a record that the tool cannot read. */
  private static Optional<WorkflowEvent> recordIn(EventRow row) {
    String type = row.content() instanceof StreamEvent event ? event.data().type() : "";
    if (type.equals(ProcessEnded.class.getSimpleName())) {
      return Optional.of(new ProcessEnded()); // It has no fields, so any serializer will do.
    }
    return ProcessReader.classOf(type)
        .map(found -> {
          try {
            return READER.treeToValue(LINES.write(row).path("data"), found);
          } catch (JsonProcessingException unreadable) {
            return null;
          }
        });
  }

  /** Whether a process takes no events and deadlines after this row. */
  static boolean endsInputs(EventRow row) {
    ProcessState<String> running = ProcessState.initial("", /* firstVersion= */ 1);
    return !recordIn(row).map(running::after).orElse(running).isRunning();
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

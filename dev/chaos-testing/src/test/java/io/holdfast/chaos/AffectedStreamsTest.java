// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.holdfast.chaos.app.DurableConsumers;
import io.holdfast.chaos.checker.RecordedHistory;
import io.holdfast.chaos.history.Consistency;
import io.holdfast.chaos.history.Expected;
import io.holdfast.chaos.history.HistoryRecord;
import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Outcome;
import io.holdfast.chaos.history.Result;
import io.holdfast.chaos.page.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AffectedStreamsTest {
  private static final long SECOND = 1_000_000_000;
  private static final Outcome APPENDED = Outcome.ok(new Result.Appended(1, 1, false));
  private static final Outcome UNAVAILABLE = new Outcome.Unavailable("");

  @TempDir private Path folder;

  private final List<HistoryRecord> records =
      new ArrayList<>(List.of(new HistoryRecord.Header(0, HistoryRecord.FORMAT, "", 0, Map.of())));

  private void fault(String kind, String where, int from, int to, String... probes) {
    long number = records.size();
    records.add(new HistoryRecord.FaultBegin(from * SECOND, number, kind, where, ""));
    if (probes.length > 0) {
      boolean oldest = where.equals("app-1");
      records.add(new HistoryRecord.Probing(from * SECOND, number, oldest, true, List.of(probes)));
    }
    records.add(new HistoryRecord.FaultEnd(to * SECOND, number));
  }

  private void ask(String client, Operation operation, int from, int to, Outcome outcome) {
    long number = records.size();
    records.add(new HistoryRecord.Invocation(from * SECOND, number, client, operation));
    records.add(new HistoryRecord.Completion(to * SECOND, number, outcome));
  }

  private void append(String client, int from, int to, Outcome outcome) {
    ask(client, new Operation.Append(client, List.of("e"), Expected.any()), from, to, outcome);
  }

  private Waits waits() throws IOException {
    JsonMapper json = JsonMapper.builder().build();
    List<String> lines = new ArrayList<>();
    for (HistoryRecord record : records) {
      lines.add(json.writerFor(HistoryRecord.class).writeValueAsString(record));
    }
    Path file = Files.write(folder.resolve("history.jsonl"), lines);
    return new Waits(new Availability(RecordedHistory.load(file)).faults());
  }

  @Test
  void theSlowestAffectedStreamCountsWithItsRetries() throws IOException {
    fault("kill", "app-1", 10, 10, "slow", "fast", "reader");
    append("unaffected", 10, 11, APPENDED);
    append("fast", 10, 12, APPENDED);
    append("slow", 10, 14, UNAVAILABLE);
    append("slow", 14, 17, APPENDED);
    append("fast", 40, 41, UNAVAILABLE);
    append("fast", 41, 43, APPENDED);
    Operation read = new Operation.GetVersion("fast", Consistency.LINEARIZABLE);
    ask("reader", read, 10, 15, Outcome.ok(new Result.Version(1)));
    fault("restart", "cassandra-2", 42, 60);

    assertThat(waits().lines())
        .containsExactly(
            "  10 s  kill app-1 (oldest): appends 7.0 s, reads 5.0 s; later at most 3.0 s [overlaps restart cassandra-2]");
    assertThat(waits().table()).endsWith("| `kill` | no | 1 | 1 | 7.0 s | 7.0 s | 3.0 s | - |\n");
  }

  @Test
  void theSubscriptionWaitsForFirstDeliveriesOfEventsFromBeforeTheStreamsResumed()
      throws IOException {
    String name = DurableConsumers.SUBSCRIPTION;
    records.add(new HistoryRecord.ConsumerStart(0, name, "subscription", "", 0));
    fault("kill", "app-2", 10, 10, "probe");
    append("probe", 10, 13, APPENDED);
    append("before", 7, 8, APPENDED);
    append("after", 20, 21, APPENDED);
    records.add(new HistoryRecord.Delivery(15 * SECOND, name, "before", 1, "e"));
    records.add(new HistoryRecord.Delivery(30 * SECOND, name, "before", 1, "e"));
    records.add(new HistoryRecord.Delivery(40 * SECOND, name, "after", 1, "e"));

    assertThat(waits().lines().get(0)).contains("appends 3.0 s, reads 0.0 s, subscription 5.0 s;");
    assertThat(waits().table()).endsWith("| 3.0 s | 0.0 s | 5.0 s |\n");
  }

  @Test
  void overlappedAndUnansweredWaitsAreMarkedAndShortFaultsDoNotCount() throws IOException {
    fault("freeze", "app-2", 0, 2, "short");
    append("short", 0, 2, APPENDED);
    fault("freeze", "app-2", 10, 25, "alone");
    fault("isolate", "app-2", 12, 25);
    append("alone", 10, 15, APPENDED);
    fault("restart", "cassandra-1", 30, 45);
    fault("freeze", "app-1", 40, 55, "never");
    append("never", 40, 70, UNAVAILABLE);

    assertThat(waits().lines().get(0)).contains("too short to count");
    assertThat(waits().lines().get(2)).contains("OR MORE", "[overlaps restart cassandra-1]");
    assertThat(waits().table())
        .endsWith(
            """
            | `freeze` | no | 1 | 0 | 5.0 s | 5.0 s | 0.0 s | - |
            | `freeze` | yes | 1 | 1 | 30.0 s | over 30.0 s | 0.0 s | - |
            """);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.week;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.benchmarks.week.WeekEntry.Kind;
import io.holdfast.benchmarks.week.WeekEntry.Subject;
import io.holdfast.benchmarks.week.WeekReport.Found;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class WeekReportTest {
  private final NavigableMap<Long, WeekEvent> beginnings =
      new TreeMap<>(
          Map.of(0L, WeekEvent.PAUSE, 100L, WeekEvent.DRAIN, 200L, WeekEvent.KILL_APPLICATION));
  private final List<WeekEntry> entries = new ArrayList<>();

  WeekReportTest() {
    add(1, Kind.DRIVER_READ, 1_500, null);
    add(2, Kind.APPEND, 3_499, null, "Order|1/a");
    add(3, Kind.DELIVERY, 0, null, "Order|1/a");
    add(101, Kind.DRIVER_WRITE, 10, null);
    add(102, Kind.PERSIST, 20, null, "Actor|1/b");
  }

  private void add(long at, Kind kind, long millis, @Nullable String failure, String... events) {
    entries.add(new WeekEntry(at, "app-1", kind, millis, failure, List.of(events)));
  }

  private WeekReport report() {
    Found found = new Found(List.of("Order|1/a", "Actor|1/b"), List.of("Actor|1/b"));
    return new WeekReport(beginnings, entries, found);
  }

  @Test
  void goalHoldsWhateverThePeerAndTheFailoversShow() {
    add(4, Kind.PEER_PERSIST, 2_000, "timed out");
    add(5, Kind.PEER_STOPPED_ACTOR, 0, "timed out");
    add(201, Kind.APPEND, 9_000, "unavailable");

    assertThat(report().misses()).isEmpty();
    assertThat(report().table(false).lines())
        .hasSize(4)
        .contains(
            "| one Cassandra pauses for 2.5 s | 1 / 0 / 0 / 3.50 s | 1 / 0 / – / 1.50 s | 0 / 0 / – / 0.00 s | 1 / 1 / 1 / 2.00 s |");
    assertThat(report().table(true)).contains("application node | 1 / 1 / 0 / 9.00 s |");
  }

  @Test
  void comparesWithTheDriversPlainCallsOfTheSameEvent() {
    add(103, Kind.DRIVER_CONDITIONAL, 5_000, null);
    add(104, Kind.READ, 2_010, null);
    add(105, Kind.READY, 9_000, null);

    assertThat(report().misses()).containsExactly("DRAIN: 0 failed, 0 stopped, 1 slow");
    assertThat(report().incidents(Subject.HOLDFAST))
        .singleElement()
        .asString()
        .endsWith("DRAIN READ app-1 2.01 s []: slow");
  }

  @Test
  void countsFailedCallsAndStoppedActors() {
    add(4, Kind.READY, 5, "no tables");
    add(5, Kind.APPEND, 5, "unknown", "Order|1/c");
    add(6, Kind.STOPPED_ACTOR, 0, "unknown");

    assertThat(report().misses()).containsExactly("PAUSE: 2 failed, 1 stopped, 0 slow");
  }

  @Test
  void showsTheWaitsOfFirstDeliveriesAndDeadlinesBesideThoseOfAppends() {
    beginnings.put(-100L, WeekEvent.QUIET);
    add(-9, Kind.NEW_STREAM, 20, null, "Timer|1/c");
    add(-8, Kind.QUICK_DELIVERY, 30, null, "Timer|1/c");
    add(-8, Kind.QUICK_DELIVERY, 9_000, null, "Timer|1/c");
    add(-7, Kind.DEADLINE, 200, null, "Timer|1/c");
    add(201, Kind.NEW_STREAM, 3_000, null, "Timer|2/d");
    add(202, Kind.READ, 8_000, null);
    add(203, Kind.QUICK_DELIVERY, 4_000, null, "Timer|2/d");
    add(204, Kind.DEADLINE, 5_000, null, "Timer|2/d");
    add(205, Kind.NEW_STREAM, 10, null, "Timer|3/e");
    add(206, Kind.QUICK_DELIVERY, 10, null, "Timer|3/e");

    assertThat(report().waits().lines().skip(2))
        .containsExactly(
            "| nothing | 0.02 s | 0.03 s | 0.20 s |",
            "| `kill -9` of the oldest application node | 3.00 s | 4.00 s | 5.00 s, and 1 still waiting |");
  }

  @Test
  void missesTheGoalIfAnInstanceMovesWhileNoApplicationNodeChanges() {
    startInstance(4, "app-1", "quick/0");
    startInstance(5, "app-2", "quick/1");
    startInstance(103, "app-2", "quick/1");
    startInstance(104, "app-3", "quick/0");
    startInstance(201, "app-3", "quick/1");

    assertThat(report().misses()).containsExactly("DRAIN: quick/0 has moved from app-1 to app-3");
  }

  private void startInstance(long at, String node, String instance) {
    entries.add(new WeekEntry(at, node, Kind.INSTANCE_START, 0, null, List.of(instance)));
  }

  @Test
  void findsLostDoubledAndUndeliveredEvents() {
    Found found = new Found(List.of("Actor|1/b", "Actor|1/b"), List.of());

    assertThat(new WeekReport(beginnings, entries, found).misses())
        .containsExactly(
            "events not stored: 1, such as Order|1/a",
            "events stored twice: 1, such as Actor|1/b",
            "events not delivered: 1, such as Actor|1/b");
  }

  @Test
  void missesTheGoalIfTheLoadOrTheCheckDidNotRun() {
    beginnings.put(150L, WeekEvent.REPAIR);

    assertThat(new WeekReport(beginnings, entries, null).misses())
        .containsExactly("REPAIR: the load did not run", "the stored events were not checked");
  }
}

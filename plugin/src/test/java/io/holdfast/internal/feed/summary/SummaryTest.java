// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.summary;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.cassandra.log.StoredSummary;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SummaryTest {
  private static final FeedFilter ALL = FeedFilter.all();

  private static LogRow row(long position, long time, LogEntry... entries) {
    return new LogRow(
        position,
        List.of(entries),
        time,
        Map.of(),
        Map.of(),
        List.of(),
        1,
        Instant.ofEpochMilli(time));
  }

  private static LogEntry entry(String id, String type, String tag) {
    return new LogEntry(id, 1, 1, 1, Set.of(type), Set.of(tag));
  }

  private static StoredSummary summary(LogRow... rows) {
    SummaryBuilder stretch = new SummaryBuilder(1, null);
    List.of(rows).forEach(stretch::add);
    return stretch.build();
  }

  private static List<Integer> needed(StoredSummary stored, SoughtKeys sought) {
    return Summary.decode(stored, sought.exactly()).orElseThrow().needed().stream()
        .boxed()
        .toList();
  }

  @Test
  void namesTheRowsThatAFilterMatches() {
    List<LogEntry> entries =
        List.of(
            entry("Cart|1", "Added", "red"),
            entry("Cart|2", "Paid", "blue"),
            entry("gift-card-7", "Paid", "red"),
            entry("|", "", ""));
    StoredSummary stored =
        summary(
            IntStream.range(0, 4)
                .mapToObj(i -> row(i + 1L, i + 1L, entries.get(i)))
                .toArray(LogRow[]::new));
    int slice = FeedFilter.sliceOf("Cart|2");
    for (FeedFilter filter :
        List.of(
            ALL,
            ALL.tag("red"),
            ALL.tag("none", "blue"),
            ALL.tag("Paid"),
            ALL.tag("red").eventType("Paid"),
            ALL.category("gift-card"),
            ALL.category("gift", "Cart"),
            ALL.entityType(""),
            ALL.slices(slice, slice),
            ALL.entityType("Cart").slices(slice, slice))) {
      assertThat(needed(stored, SoughtKeys.ofEvents(filter)).stream().map(entries::get))
          .as("%s", filter.conditions())
          .containsExactlyElementsOf(
              entries.stream()
                  .filter(
                      one -> filter.mayInclude(one.persistenceId(), one.eventTypes(), one.tags()))
                  .toList());
    }
  }

  @Test
  void tellsStatesFromEvents() {
    StoredSummary stored =
        summary(
            row(1, 1, entry("a", "Added", "red")),
            row(2, 2, LogEntry.ofState("a", 1, -1, Set.of("red"))),
            row(3, 3, LogEntry.ofState("a", 2, -2, Set.of())));
    assertThat(needed(stored, SoughtKeys.ofEvents(ALL))).containsExactly(0);
    assertThat(needed(stored, SoughtKeys.ofStates(ALL, "red"))).containsExactly(1, 2);
    assertThat(needed(stored, SoughtKeys.ofStates(ALL, "blue")))
        .as("the deletion")
        .containsExactly(2);
  }

  @Test
  void everyReaderNeedsARowThatARepairHasFilled() {
    StoredSummary stored =
        summary(row(1, 0), row(2, 2, entry("a", "Added", "red")), row(3, 2), row(4, 4));
    assertThat(needed(stored, SoughtKeys.ofEvents(ALL.tag("lost")))).containsExactly(0, 2);
  }

  @Test
  void aMissingOrChangedCellHidesNothing() {
    StoredSummary whole = summary(row(1, 1, entry("a", "Added", "red")));
    SoughtKeys red = SoughtKeys.ofEvents(ALL.tag("red"));
    assertThat(Summary.isWhole(whole)).isTrue();
    for (long cell : red.cells()) {
      StoredSummary broken = new StoredSummary(1, 2, new HashMap<>(whole.cells()));
      broken.cells().put(cell, ByteBuffer.allocate(20));
      assertThat(Summary.decode(broken, red)).isEmpty();
      broken.cells().remove(cell);
      assertThat(Summary.decode(broken, red)).isEmpty();
      assertThat(Summary.isWhole(broken)).isFalse();
    }
  }

  /** With another hash, the stored summaries would hide all events. */
  @Test
  void keysNeverChange() {
    List<Long> keys = new ArrayList<>();
    SummaryKeys.forEach(entry("Cart|1", "Added", "red"), keys::add);
    assertThat(keys)
        .containsExactly(
            -7236694152922949404L,
            -8175325840110272211L,
            -9188088899269428304L,
            -6639619678083063095L);
    assertThat(keys.stream().map(SummaryKeys::cellOf)).containsExactly(38, 3, 47, 31);
  }
}

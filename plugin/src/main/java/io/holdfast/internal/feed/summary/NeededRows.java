// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.summary;

import io.holdfast.internal.cassandra.log.StoredSummary;
import java.time.Instant;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * The rows that one reader needs from a position on, by one page of a log's summaries. It needs all
 * rows that these do not cover. Not thread-safe.
 */
public final class NeededRows {
  private static final int PAGE = 200;
  private static final int PAGE_WITH_SLICES = 25;

  /** Reading this many unwanted entries costs about as much time as a further request. */
  private static final long ENTRIES_PER_REQUEST = 1_000;

  private final long from;
  private final BitSet excluded = new BitSet();
  private final NavigableMap<Long, Map<UUID, Long>> after = new TreeMap<>();
  private final List<Summary> summaries;
  private final long end;
  private final long entriesPerRow;

  private NeededRows(long from, List<StoredSummary> page, SoughtKeys sought) {
    this.from = from;
    this.summaries = page.stream().flatMap(one -> Summary.decode(one, sought).stream()).toList();
    this.end = page.isEmpty() ? from : page.get(page.size() - 1).to();
    long rows = 1;
    long entries = 0;
    for (Summary summary : summaries) { // Those of different nodes may overlap.
      for (long at = Math.max(from, summary.from()); at < summary.to(); at++) {
        excluded.set(index(at), !summary.needed().get((int) (at - summary.from())));
      }
      summary
          .after()
          .forEach(
              (row, logs) -> after.computeIfAbsent(row, first -> new HashMap<>()).putAll(logs));
      rows += summary.to() - summary.from();
      entries += summary.entries();
    }
    this.entriesPerRow = 1 + entries / rows;
  }

  public static NeededRows all(long from) {
    return new NeededRows(from, List.of(), SoughtKeys.ALL_ROWS);
  }

  public static CompletionStage<NeededRows> read(
      SummaryStorage storage, UUID writer, long from, SoughtKeys sought) {
    List<Long> cells = sought.cells();
    int most = cells.contains((long) SummaryKeys.SLICES_CELL) ? PAGE_WITH_SLICES : PAGE;
    return storage
        .readSummaries(writer, from, cells, most)
        .thenApply(page -> new NeededRows(from, page, sought));
  }

  private int index(long position) {
    return (int) (position - from);
  }

  /** The end of the last summary. */
  public long end() {
    return end;
  }

  /** Where the next page of summaries may begin. */
  public long nextPage() {
    return end > from ? end : StoredSummary.sectionEnd(from);
  }

  /** The first needed row from a position on. */
  public long next(long position) {
    return position >= end ? position : from + excluded.nextClearBit(index(position));
  }

  /** The reader does not need the first row. This counts only if a summary covers that row. */
  public void excludeFirst() {
    excluded.set(0, summaries.stream().anyMatch(one -> one.from() <= from));
  }

  /** The end of the last stretch whose rows are all older than a time; 0 if there is none. */
  public long endBefore(Instant time) {
    return summaries.stream()
        .filter(one -> one.loggedAt().isBefore(time))
        .mapToLong(Summary::to)
        .max()
        .orElse(0);
  }

  /** The end of the needed rows that are worth one request from a position on, up to a limit. */
  public long endOfRead(long position, long limit) {
    long to = position;
    for (long row = next(to);
        row < limit && (row - to) * entriesPerRow <= ENTRIES_PER_REQUEST;
        row = next(to)) {
      to = row + 1;
    }
    return to;
  }

  /** Where a skip from a position ends: at a needed row, or at one with further dependencies. */
  public long endOfSkip(long position) {
    Long dependent = after.higherKey(position);
    return dependent == null ? next(position) : Math.min(dependent, next(position));
  }

  /** The dependencies of the rows up to a position that no earlier call has returned. */
  public Map<UUID, Long> takeDependencies(long position) {
    Map<UUID, Long> all = new HashMap<>();
    Map<Long, Map<UUID, Long>> due = after.headMap(position, true);
    due.values()
        .forEach(logs -> logs.forEach((log, reached) -> all.merge(log, reached, Math::max)));
    due.clear();
    return all;
  }
}

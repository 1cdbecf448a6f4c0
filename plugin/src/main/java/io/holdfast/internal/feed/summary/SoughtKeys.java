// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.summary;

import io.holdfast.feed.FeedFilter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A reader's filter in the terms of summaries. A row may match only if it meets each condition.
 * Immutable.
 */
public final class SoughtKeys {
  /** A row must have one of these keys, which are in these cells. */
  record Condition(Set<Integer> cells, LongPredicate keys) {}

  /** For a reader that needs every row. */
  public static final SoughtKeys ALL_ROWS = new SoughtKeys(List.of(), List.of());

  private static final Map<String, Integer> KINDS =
      Map.of(
          "tag",
          SummaryKeys.TAG,
          "eventType",
          SummaryKeys.EVENT_TYPE,
          "entityType",
          SummaryKeys.ENTITY_TYPE,
          "category",
          SummaryKeys.CATEGORY);

  private final List<Condition> conditions;
  private final List<Condition> withSlices;

  private SoughtKeys(List<Condition> conditions, List<Condition> withSlices) {
    this.conditions = conditions;
    this.withSlices = withSlices;
  }

  public static SoughtKeys ofEvents(FeedFilter filter) {
    return of(filter, /* stateBit= */ 0, List.of());
  }

  /** The entry of a deletion has no tag, so it matches each. */
  public static SoughtKeys ofStates(FeedFilter ids, @Nullable String tag) {
    return of(
        ids,
        SummaryKeys.STATE_BIT,
        tag == null ? List.of() : List.of(anyOf(SummaryKeys.STATE_TAG, List.of(tag, ""))));
  }

  private static SoughtKeys of(FeedFilter filter, long stateBit, List<Condition> more) {
    List<Condition> all = new ArrayList<>(more);
    filter
        .conditions()
        .forEach((name, values) -> {
          Integer kind = KINDS.get(name);
          if (kind != null) {
            all.add(anyOf(kind, values));
          }
        });
    List<Condition> withoutSlices = List.copyOf(all);
    all.add(inSlices(filter, stateBit));
    return new SoughtKeys(withoutSlices, all);
  }

  private static Condition anyOf(int kind, Collection<String> values) {
    Set<Long> keys =
        values.stream().map(value -> SummaryKeys.of(kind, value)).collect(Collectors.toSet());
    return new Condition(
        keys.stream().map(SummaryKeys::cellOf).collect(Collectors.toSet()), keys::contains);
  }

  private static Condition inSlices(FeedFilter filter, long stateBit) {
    Optional<String> type =
        filter.conditions().getOrDefault("entityType", Set.of()).stream().findAny();
    long mask = SummaryKeys.STATE_BIT | (type.isPresent() ? SummaryKeys.TYPE_BITS : 0);
    long wanted =
        stateBit
            | type.map(
                    name -> SummaryKeys.of(SummaryKeys.ENTITY_TYPE, name) & SummaryKeys.TYPE_BITS)
                .orElse(0L);
    FeedFilter.SliceRange range = filter.sliceRange();
    return new Condition(
        Set.of(SummaryKeys.SLICES_CELL),
        key -> {
          long slice = key & SummaryKeys.SLICE_BITS;
          return (key & mask) == wanted && slice >= range.min() && slice <= range.max();
        });
  }

  /** Whether summaries can exclude any row. */
  public boolean isSelective() {
    return !conditions.isEmpty();
  }

  /**
   * Also tells slices apart, and events from states. That cell is large, so use this only for
   * deleted rows.
   */
  public SoughtKeys exactly() {
    return new SoughtKeys(withSlices, withSlices);
  }

  List<Condition> conditions() {
    return conditions;
  }

  /** The cells to read. */
  List<Long> cells() {
    Set<Long> cells = new TreeSet<>(Set.of(Summary.HEADER_CELL));
    conditions.forEach(one -> one.cells().forEach(cell -> cells.add((long) cell)));
    return List.copyOf(cells);
  }
}

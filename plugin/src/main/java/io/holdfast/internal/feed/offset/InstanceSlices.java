// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.offset;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.feed.offset.SliceOffsets.Range;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Divides the 1,024 slices, or shares of all streams, among the instances of a subscription. Of 4
 * instances, number 1 has slices 256–511. Their offsets can be merged into one ({@link
 * SliceOffsets}), and divided again for another number of instances.
 */
public final class InstanceSlices {
  private InstanceSlices() {}

  public static SliceRange slicesOf(int instance, int instances) {
    int size = FeedFilter.NUMBER_OF_SLICES / instances;
    return new SliceRange(instance * size, (instance + 1) * size - 1);
  }

  public static int instanceOf(String streamId, int instances) {
    return FeedFilter.sliceOf(streamId) / (FeedFilter.NUMBER_OF_SLICES / instances);
  }

  /** Merges the offsets of all instances. */
  public static FeedOffset ofInstances(List<FeedOffset> offsets) {
    Map<SliceRange, FeedOffset> all = new HashMap<>();
    for (int instance = 0; instance < offsets.size(); instance++) {
      SliceRange slices = slicesOf(instance, offsets.size());
      all.put(slices, within(offsets.get(instance), slices));
    }
    return FeedOffset.merge(all);
  }

  /**
   * The part of an offset that concerns some slices. A merged offset lacks the slices that the
   * filter has left out; they get the place of the nearest range.
   */
  public static FeedOffset within(FeedOffset offset, SliceRange slices) {
    Optional<SliceOffsets> merged = FeedPosition.of(offset).merged();
    if (merged.isEmpty()) {
      return offset;
    }
    List<Range> ranges = new ArrayList<>(merged.get().ranges());
    int last = ranges.size() - 1;
    ranges.set(0, new Range(0, ranges.get(0).max(), ranges.get(0).offset()));
    ranges.set(
        last,
        new Range(
            ranges.get(last).min(), FeedFilter.NUMBER_OF_SLICES - 1, ranges.get(last).offset()));
    return new SliceOffsets(ranges).within(slices);
  }

  /** The places of the ranges of a merged offset; for any other, the offset itself. */
  public static List<FeedPosition> offsets(FeedOffset offset) {
    FeedPosition position = FeedPosition.of(offset);
    return position
        .merged()
        .map(merged -> merged.ranges().stream().map(Range::offset).toList())
        .orElse(List.of(position));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.offset;

import static java.util.Objects.requireNonNull;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedFilter.SliceRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.pekko.persistence.query.Offset;

/**
 * A merged offset: one offset, or place, for each range of slices that was read separately, as in
 * {@code slices:0-511:2:1.40@@512-1023:2:1.70}. Immutable.
 *
 * @param ranges in the order of their slices, without a gap. None has a merged offset
 */
public record SliceOffsets(List<Range> ranges) {
  private static final String PREFIX = "slices:";
  private static final String SEPARATOR = "@@";
  private static final Pattern RANGE = Pattern.compile("([0-9]+)-([0-9]+):(.*)");

  /** The place of the slices from {@code min} to {@code max}, inclusive. */
  public record Range(int min, int max, FeedPosition offset) {
    public Range at(FeedPosition other) {
      return new Range(min, max, other);
    }

    Range within(SliceRange slices) {
      int low = Math.max(min, slices.min());
      int high = Math.min(max, slices.max());
      return new Range(low, high, offset);
    }

    boolean includes(int slice) {
      return slice >= min && slice <= max;
    }
  }

  /** See {@link io.holdfast.feed.FeedOffset#merge}. */
  public static FeedPosition merge(Map<SliceRange, ? extends Offset> offsets) {
    List<Range> ranges = new ArrayList<>();
    requireNonNull(offsets, "offsets")
        .forEach((slices, offset) -> {
          FeedPosition position = FeedPosition.of(FeedPosition.convert(offset));
          requireValidSlices(slices.min(), slices.max());
          ranges.addAll(
              position
                  .merged()
                  .map(merged -> merged.clipped(slices))
                  .orElse(List.of(new Range(slices.min(), slices.max(), position))));
        });
    ranges.sort(Comparator.comparingInt(Range::min));
    return joined(ranges);
  }

  private static void requireValidSlices(int min, int max) {
    FeedFilter.all().slices(min, max);
  }

  /** One offset for adjoining ranges. It is a plain one if all ranges are at the same place. */
  private static FeedPosition joined(List<Range> ranges) {
    if (ranges.isEmpty()) {
      throw new IllegalArgumentException("offsets is empty; give the offset of each range");
    }
    boolean isSame = true;
    for (int i = 1; i < ranges.size(); i++) {
      Range before = ranges.get(i - 1);
      Range range = ranges.get(i);
      if (range.min != before.max + 1) {
        throw new IllegalArgumentException(
            "slices %s to %s are followed by %s to %s: give one offset for each slice, and for a range that has stored none, the offset at which it begins"
                .formatted(before.min, before.max, range.min, range.max));
      }
      isSame &= range.offset.equals(before.offset);
    }
    return isSame ? ranges.get(0).offset : FeedPosition.of(new SliceOffsets(List.copyOf(ranges)));
  }

  /** The offset of a reader of these slices. Throws if there is no place for some of them. */
  public FeedPosition within(SliceRange slices) {
    return joined(clipped(slices));
  }

  private List<Range> clipped(SliceRange slices) {
    int min = ranges.get(0).min;
    int max = ranges.get(ranges.size() - 1).max;
    if (slices.min() < min || slices.max() > max) {
      throw new IllegalArgumentException(
          "slices %s to %s: the offset was merged from slices %s to %s only; merge the offsets of all ranges that are read"
              .formatted(slices.min(), slices.max(), min, max));
    }
    return ranges.stream()
        .filter(range -> range.max >= slices.min() && range.min <= slices.max())
        .map(range -> range.within(slices))
        .toList();
  }

  /** Changes the place of each range. The result is no merged offset if all are the same. */
  public FeedPosition map(UnaryOperator<FeedPosition> change) {
    return joined(ranges.stream().map(range -> range.at(change.apply(range.offset))).toList());
  }

  /** The place of a stream, which must be in one of the ranges. */
  public FeedPosition ofStream(String streamId) {
    int slice = FeedFilter.sliceOf(streamId);
    for (Range range : ranges) {
      if (range.includes(slice)) {
        return range.offset;
      }
    }
    throw new IllegalArgumentException(
        "offset %s has no place for stream '%s' of slice %s".formatted(this, streamId, slice));
  }

  /** Changes the place of the range that has a stream. */
  public FeedPosition with(String streamId, FeedPosition offset) {
    int slice = FeedFilter.sliceOf(streamId);
    return FeedPosition.of(
        new SliceOffsets(
            ranges.stream()
                .map(range -> range.includes(slice) ? range.at(offset) : range)
                .toList()));
  }

  static boolean isText(String text) {
    return text.startsWith(PREFIX);
  }

  static FeedPosition parse(String text) {
    List<Range> ranges = new ArrayList<>();
    for (String one : text.substring(PREFIX.length()).split(SEPARATOR, -1)) {
      Matcher range = RANGE.matcher(one);
      if (!range.matches() || isText(range.group(3))) {
        throw new IllegalArgumentException(one);
      }
      int min = Integer.parseInt(range.group(1));
      int max = Integer.parseInt(range.group(2));
      requireValidSlices(min, max);
      ranges.add(new Range(min, max, FeedPosition.parse(range.group(3))));
    }
    return joined(ranges);
  }

  @Override
  public String toString() {
    return ranges.stream()
        .map(range -> range.min + "-" + range.max + ":" + range.offset)
        .collect(Collectors.joining(SEPARATOR, PREFIX, ""));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.handler;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.serialization.ErasureLog.Cursor;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An offset as a handler stores it. Once the number of instances has changed, the string begins
 * with the number that it is meant for. So an instance never continues from the offset of other
 * slices. The form is {@code offset}, or {@code instances[#erased:cursor][#comment]/[offset]}.
 *
 * <p>For example, a rescaling from 2 to 4 instances changes instance 1's string from {@code X} to
 * {@code 0/X} (frozen), and then to {@code 4/Y}. A late instance 1 of 2 accepts neither of these.
 *
 * @param instances {@link #ANY}, {@link #NONE}, or the number of instances
 * @param offset empty if the instance begins where the subscription began
 * @param erased the last erasure that was handled. Earlier releases skip it as a comment
 */
public record OffsetText(int instances, Optional<FeedOffset> offset, Cursor erased) {
  /** The string has no number. */
  public static final int ANY = -1;

  /** The offset is final, and is being handed over. */
  public static final int NONE = 0;

  private static final Pattern NUMBERED =
      Pattern.compile("(\\d{1,4})(?:#erased:(\\d+:\\d+))?(?:#[^/]+)?/(.*)");

  public OffsetText(int instances, Optional<FeedOffset> offset) {
    this(instances, offset, Cursor.NONE);
  }

  public static OffsetText parse(Optional<String> stored) {
    Matcher numbered = NUMBERED.matcher(stored.orElse(""));
    return numbered.matches()
        ? new OffsetText(
            Integer.parseInt(numbered.group(1)),
            Optional.of(numbered.group(3)).filter(text -> !text.isEmpty()).map(FeedOffset::parse),
            Optional.ofNullable(numbered.group(2)).map(Cursor::parse).orElse(Cursor.NONE))
        : new OffsetText(ANY, stored.map(FeedOffset::parse));
  }

  /** The first offsets of a number of instances that continue at an offset together. */
  public static List<OffsetText> divided(FeedOffset all, int instances) {
    return FeedFilter.sliceRanges(instances).stream()
        .map(slices -> new OffsetText(instances, Optional.of(InstanceSlices.within(all, slices))))
        .toList();
  }

  /** Where an instance continues; empty if the offset is meant for another number of instances. */
  public Optional<FeedOffset> of(Subscription definition, int instance) {
    return instances == ANY || instances == definition.instances()
        ? Optional.of(offset.orElseGet(() -> definition.beginningOf(instance)))
        : Optional.empty();
  }

  public OffsetText with(Cursor cursor) {
    return new OffsetText(instances, offset, cursor);
  }

  /** The cursor, if the string is meant for this number of instances. */
  public Cursor cursorFor(int number) {
    return instances == number ? erased : Cursor.NONE;
  }

  public String text() {
    return (instances == ANY ? "" : head() + "/") + offset.map(FeedOffset::toString).orElse("");
  }

  /** The part before the slash. */
  private String head() {
    return instances + (erased.equals(Cursor.NONE) ? "" : "#erased:" + erased.text());
  }
}

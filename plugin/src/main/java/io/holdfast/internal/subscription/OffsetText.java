// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import io.holdfast.feed.FeedOffset;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An offset as a handler stores it. Once the number of instances has changed, the string begins
 * with the number that it is meant for. So an instance never continues from the offset of other
 * slices.
 *
 * @param instances {@link #ANY}, {@link #NONE}, or the number of instances
 * @param offset empty if the instance begins where the subscription began
 */
public record OffsetText(int instances, Optional<FeedOffset> offset) {
  /** The string has no number. */
  static final int ANY = -1;

  /** The offset is final, and is being handed over. */
  public static final int NONE = 0;

  private static final Pattern NUMBERED = Pattern.compile("(\\d{1,4})(?:#[^/]+)?/(.*)");

  /** The offset is meant for another number of instances. */
  public static final class RescaledException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public RescaledException() {
      super("the number of instances is changing");
    }
  }

  public static OffsetText parse(Optional<String> stored) {
    Matcher numbered = NUMBERED.matcher(stored.orElse(""));
    return numbered.matches()
        ? new OffsetText(
            Integer.parseInt(numbered.group(1)),
            Optional.of(numbered.group(2)).filter(text -> !text.isEmpty()).map(FeedOffset::parse))
        : new OffsetText(ANY, stored.map(FeedOffset::parse));
  }

  /**
   * @throws RescaledException if the offset is not meant for this number of instances
   */
  Optional<FeedOffset> offsetAmong(int number) {
    if (instances != ANY && instances != number) {
      throw new RescaledException();
    }
    return offset;
  }

  /**
   * A string for the same numbered offset that no instance expects, so that it begins again from
   * there.
   */
  public String unexpectedText() {
    return text().replaceFirst("/", "#" + UUID.randomUUID() + "/");
  }

  public String text() {
    return (instances == ANY ? "" : instances + "/") + offset.map(FeedOffset::toString).orElse("");
  }
}

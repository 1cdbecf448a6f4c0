// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Limits for how many events a stream keeps, and for how long. As soon as limits are set, reads
 * leave out the events beyond them. Storage deletes these events when the stream is next used.
 * Immutable.
 *
 * @param maxCount the number of most recent events that the stream keeps, from 1; empty to keep all
 *     events
 * @param maxAge how long the stream keeps an event after it was recorded, in whole milliseconds
 *     from 1 (fractions are dropped); empty to keep events forever
 */
public record StreamMetadata(OptionalLong maxCount, Optional<Duration> maxAge) {
  private static final Duration LONGEST_AGE = Duration.ofMillis(Long.MAX_VALUE);
  private static final StreamMetadata NONE =
      new StreamMetadata(OptionalLong.empty(), Optional.empty());

  /**
   * @throws IllegalArgumentException if a limit is out of range
   */
  public StreamMetadata {
    requireNonNull(maxCount, "maxCount");
    requireNonNull(maxAge, "maxAge");
    if (maxCount.isPresent() && maxCount.getAsLong() < 1) {
      throw new IllegalArgumentException(
          "maxCount %s is below 1; to keep no event, delete the stream"
              .formatted(maxCount.getAsLong()));
    }
    if (maxAge.isPresent() && maxAge.get().compareTo(Duration.ofMillis(1)) < 0) {
      throw new IllegalArgumentException(
          "maxAge %s is below 1 ms; to keep no event, delete the stream".formatted(maxAge.get()));
    } else if (maxAge.isPresent() && maxAge.get().compareTo(LONGEST_AGE) > 0) {
      throw new IllegalArgumentException(
          "maxAge %s is above %s; to keep events for ever, leave it out"
              .formatted(maxAge.get(), LONGEST_AGE));
    }
    maxAge = maxAge.map(age -> age.truncatedTo(ChronoUnit.MILLIS));
  }

  /** No limits: every event is kept until it is deleted. */
  public static StreamMetadata none() {
    return NONE;
  }

  public StreamMetadata withMaxCount(long events) {
    return new StreamMetadata(OptionalLong.of(events), maxAge);
  }

  public StreamMetadata withMaxAge(Duration age) {
    return new StreamMetadata(maxCount, Optional.of(requireNonNull(age, "age")));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.search;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The result of one step of a search. {@code EventSearch.Page} explains the components. */
public record SearchPage<T>(
    List<T> found,
    int examined,
    double progress,
    Instant searchedTo,
    Optional<String> scanReason,
    Optional<String> continueFrom) {
  /** What {@link LogRanges} and {@link Sighting} cannot tell from the logs. */
  public static final String CAVEAT =
      "This search reads only the logs of its time range. It can miss an event whose write began over a minute after its recorded time, or whose time did not come from the system clock."
          + " It can miss or repeat a write that was interrupted by a crash and recovered by release 186bd455 or earlier.";

  public <R> SearchPage<R> with(List<R> others) {
    return new SearchPage<>(others, examined, progress, searchedTo, scanReason, continueFrom);
  }
}

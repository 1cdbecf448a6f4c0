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
  public <R> SearchPage<R> with(List<R> others) {
    return new SearchPage<>(others, examined, progress, searchedTo, scanReason, continueFrom);
  }
}

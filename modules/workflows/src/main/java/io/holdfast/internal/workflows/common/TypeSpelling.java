// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.common;

import io.holdfast.feed.FeedFilter;
import java.util.Locale;
import java.util.Optional;

/**
 * Detects a misspelt entity type during a scan of stream ids: no id has the wanted type, but some
 * have one that differs only in case, surrounding spaces or a final "s". Thread-safe.
 */
public final class TypeSpelling {
  private final String wanted;
  private volatile boolean isFound;
  private volatile Optional<String> similar = Optional.empty();

  public TypeSpelling(String wanted) {
    this.wanted = wanted;
  }

  public String wanted() {
    return wanted;
  }

  public void see(String streamId) {
    String type = FeedFilter.entityTypeOf(streamId);
    if (type.equals(wanted)) {
      isFound = true;
    } else if (stem(type).equals(stem(wanted))) {
      similar = Optional.of(type);
    }
  }

  /** The type that was probably meant; empty if the wanted type was seen, or no similar one. */
  public Optional<String> suggestion() {
    return isFound ? Optional.empty() : similar;
  }

  private static String stem(String type) {
    String lower = type.strip().toLowerCase(Locale.ROOT);
    return lower.endsWith("s") ? lower.substring(0, lower.length() - 1) : lower;
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.query;

import io.holdfast.internal.settings.Section;
import java.time.Duration;

/**
 * The section {@code holdfast.query}, parsed and checked once. {@code reference.conf} explains its
 * keys.
 *
 * @param settleTimeoutPath the path of {@code settleTimeout}, for messages
 */
public record QuerySettings(
    String writePlugin,
    Duration refreshInterval,
    Duration settleTimeout,
    String settleTimeoutPath,
    int pageSize) {
  /** The settings of a store's own section {@code query}. */
  public static QuerySettings of(Section store) {
    return of(store, store.section("query"));
  }

  public static QuerySettings of(Section store, Section section) {
    return new QuerySettings(
        section.text("write-plugin"),
        section.positiveTime("refresh-interval"),
        section.positiveTime("settle-timeout"),
        section.pathOf("settle-timeout"),
        store.integer("advanced.page-size", 1, 10_000));
  }
}

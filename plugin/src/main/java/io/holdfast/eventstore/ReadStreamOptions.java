// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import static java.util.Objects.requireNonNull;

import java.util.OptionalInt;

/**
 * The range, limit, direction, consistency and query of a read. An empty range ({@code toVersion <
 * fromVersion}) and a range beyond the end of the stream give an empty result.
 *
 * @param fromVersion the lowest version, inclusive; at least 1
 * @param toVersion the highest version, inclusive; {@link Long#MAX_VALUE} for the end of the stream
 * @param limit the maximum number of stored events to read, at least 1; empty for no limit. The
 *     result can have more or fewer events, because an {@link io.holdfast.serialization.Upcaster}
 *     may split or drop them
 * @param reverse whether the highest version comes first
 * @param consistency whether the read must see every append that was acknowledged before it began
 * @param query selects the events to return; others do not count towards the limit
 */
public record ReadStreamOptions(
    long fromVersion,
    long toVersion,
    OptionalInt limit,
    boolean reverse,
    ReadConsistency consistency,
    EventQuery query) {
  private static final ReadStreamOptions ALL =
      new ReadStreamOptions(
          1,
          Long.MAX_VALUE,
          OptionalInt.empty(),
          false,
          ReadConsistency.LINEARIZABLE,
          EventQuery.all());

  public ReadStreamOptions {
    requireNonNull(limit, "limit");
    requireNonNull(consistency, "consistency");
    requireNonNull(query, "query");
  }

  /** Options without a query. */
  public ReadStreamOptions(
      long fromVersion,
      long toVersion,
      OptionalInt limit,
      boolean reverse,
      ReadConsistency consistency) {
    this(fromVersion, toVersion, limit, reverse, consistency, EventQuery.all());
  }

  /** All versions in ascending order, linearizable and without a limit. */
  public static ReadStreamOptions all() {
    return ALL;
  }

  public ReadStreamOptions fromVersion(long version) {
    return new ReadStreamOptions(version, toVersion, limit, reverse, consistency, query);
  }

  public ReadStreamOptions toVersion(long version) {
    return new ReadStreamOptions(fromVersion, version, limit, reverse, consistency, query);
  }

  public ReadStreamOptions limit(int events) {
    return new ReadStreamOptions(
        fromVersion, toVersion, OptionalInt.of(events), reverse, consistency, query);
  }

  /** Reads in reverse order: the highest version comes first. */
  public ReadStreamOptions reversed() {
    return new ReadStreamOptions(fromVersion, toVersion, limit, true, consistency, query);
  }

  public ReadStreamOptions consistency(ReadConsistency value) {
    return new ReadStreamOptions(fromVersion, toVersion, limit, reverse, value, query);
  }

  /**
   * Reads only events that match a query. A node's first such read takes as long as reading the
   * whole range. The node then remembers the events' types and tags, within a memory limit, and
   * reads only the events that match or that it has not seen yet.
   */
  public ReadStreamOptions matching(EventQuery value) {
    return new ReadStreamOptions(fromVersion, toVersion, limit, reverse, consistency, value);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static java.util.Objects.requireNonNull;

/**
 * Configures how a {@link CommandService} stores states of long streams, so that it need not read
 * such a stream from its first event. See {@link CommandService#withSnapshots}.
 *
 * @param name a name for the kind of state, such as {@code balance}. Deciders that share a stream
 *     need different names
 * @param schemaVersion the version of the state, from 1. Raise it when the state's fields change,
 *     or when {@code evolve} computes it differently. Snapshots of other versions are ignored
 * @param stateType a type that all states have. Their classes must be registered with the store's
 *     serializer
 * @param interval the number of events between two snapshots of a stream, from 1
 */
public record StateSnapshots<S>(String name, int schemaVersion, Class<S> stateType, int interval) {
  private static final int DEFAULT_INTERVAL = 100;

  public StateSnapshots {
    requireNonNull(name, "name");
    requireNonNull(stateType, "stateType");
    if (schemaVersion < 1) {
      throw new IllegalArgumentException(
          "schemaVersion is %s; versions begin at 1".formatted(schemaVersion));
    }
    if (interval < 1) {
      throw new IllegalArgumentException(
          "interval is %s; there is at least 1 event between two snapshots".formatted(interval));
    }
  }

  /** A snapshot for every 100 events of a stream. */
  public static <S> StateSnapshots<S> of(String name, int schemaVersion, Class<S> stateType) {
    return new StateSnapshots<>(name, schemaVersion, stateType, DEFAULT_INTERVAL);
  }

  /**
   * Returns a copy with a different interval. With fewer events, a read is shorter, and states are
   * written more often.
   */
  public StateSnapshots<S> withInterval(int events) {
    return new StateSnapshots<>(name, schemaVersion, stateType, events);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fitness;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A member's answer in an {@link Agreement}. Its format may only grow.
 *
 * @param store by name, the values that identify its store and give its rows their meaning; empty
 *     until it is connected
 * @param placement by name, the settings that decide where its streams live; empty without an event
 *     store
 * @param listing whether it has just found its own row in the table {@code nodes}
 * @param writes null unless it is connected
 * @param server null unless it has looked for its row. Release 37a8bd50 tells it only without a row
 */
record Standing(
    Stage stage,
    Map<String, String> store,
    Map<String, String> placement,
    Listing listing,
    @Nullable Writes writes,
    Servers.@Nullable Server server) {
  /** Only a node with the same {@link Agreement.Store#history} must find these writes. */
  record Writes(String history, KnownWrites.Latest latest) {}

  Standing(Stage stage, Map<String, String> store, Map<String, String> placement, Listing listing) {
    this(stage, store, placement, listing, /* writes= */ null, /* server= */ null);
  }

  enum Listing {
    FOUND,
    /** It has not looked, or has no row, as when a disk is full. */
    ABSENT,
    /** Cassandra has not answered it in time. */
    UNKNOWN
  }

  enum Stage {
    /** It uses no streams, and will ask all members before it does. */
    IDLE,
    /** It is asking the other members. */
    CANDIDATE,
    ADMITTED
  }

  /** A member that has no say: it has not started the store, or is shut out. */
  static final Standing NONE = new Standing(Stage.IDLE, Map.of(), Map.of(), Listing.ABSENT);

  /** Whether both are meant to have the same streams. Separate services may share a cluster. */
  boolean concerns(Standing other) {
    return agree(placement, other.placement, Agreement.ENTITY_TYPE)
        || (agree(store, other.store, Agreement.STORE_ID)
            && agree(placement, other.placement, Agreement.ROLE));
  }

  private static boolean agree(Map<String, String> own, Map<String, String> other, String name) {
    String value = own.get(name);
    return value != null && value.equals(other.get(name));
  }

  /** Describes each value that both have, and that differs. */
  List<String> differences(Standing other) {
    Map<String, String> theirs = other.values();
    return values().entrySet().stream()
        .filter(own -> !own.getValue().equals(theirs.getOrDefault(own.getKey(), own.getValue())))
        .map(own ->
            "%s is '%s' here and '%s' there"
                .formatted(own.getKey(), own.getValue(), theirs.get(own.getKey())))
        .toList();
  }

  private Map<String, String> values() {
    Map<String, String> all = new TreeMap<>(store);
    all.putAll(placement);
    return all;
  }
}

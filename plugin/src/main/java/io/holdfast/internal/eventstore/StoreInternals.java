// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import io.holdfast.feed.FeedFilter;
import io.holdfast.serialization.TypeChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The facts about a store that only Holdfast's own code needs. {@link Destination#internalsOf}
 * finds them behind any wrappers.
 */
public interface StoreInternals {
  /**
   * The path of the store's sections in the configuration; {@code holdfast} by default. Empty for a
   * store in memory, which has no keyspace.
   */
  String config();

  /** The stored types that the store's serializer may read as other types. */
  List<TypeChange> typeChanges();

  /** The types that the store's serializer knows, with their schema versions. */
  Map<String, Integer> knownTypes();

  /** Whether the store has the events of persistent actors, in place of an event store's. */
  boolean readsActors();

  /** A warning if the filter names only actors' streams in an event store, or the reverse. */
  CompletionStage<Optional<String>> blindSpot(FeedFilter filter);
}

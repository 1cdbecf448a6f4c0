// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import io.holdfast.feed.FeedFilter;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The facts about a store that only Holdfast's own code needs. {@link Destination#internalsOf} finds
 * them behind any wrappers.
 */
public interface StoreInternals {
  /** Whether the store has the events of persistent actors, in place of an event store's. */
  boolean readsActors();

  /** A warning if the filter names only actors' streams in an event store, or the reverse. */
  CompletionStage<Optional<String>> blindSpot(FeedFilter filter);
}

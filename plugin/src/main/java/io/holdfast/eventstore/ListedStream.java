// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.entity.StreamProperties;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.internal.query.PersistenceIdListings;
import io.holdfast.query.QueryUnavailableException;
import java.util.Optional;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * An entry in the list of all streams, which also has deleted ones and those of persistent actors.
 *
 * @param hasLimits whether it has a {@code maxAge} or a {@code maxCount}; also true if its metadata
 *     is damaged
 */
public record ListedStream(String streamId, boolean hasLimits) {
  /**
   * Lists the streams in a fixed order, with one request per page. It reads no events, and asks no
   * stream's actor. The source fails with a {@link QueryUnavailableException}.
   *
   * @param afterId the last id of an earlier listing; empty to begin with the first id
   * @throws IllegalArgumentException if the store is in memory
   */
  public static Source<ListedStream, NotUsed> all(
      ClassicActorSystemProvider system, EventStore store, Optional<String> afterId) {
    String config = Destination.internalsOf(store).config();
    if (config.isEmpty()) {
      throw new IllegalArgumentException(
          "a store in memory cannot list its streams; use a store on Cassandra");
    }
    return PersistenceIdListings.of(system.classicSystem(), config)
        .withProperties(requireNonNull(afterId, "afterId"), ListedStream::of)
        .mapError(Throwable.class, ListedStream::translate);
  }

  private static ListedStream of(String id, @Nullable String properties) {
    try {
      return new ListedStream(
          id, !StreamProperties.of(properties).metadata().equals(StreamMetadata.none()));
    } catch (IllegalArgumentException damaged) {
      return new ListedStream(id, true);
    }
  }

  private static Throwable translate(Throwable failure) {
    Throwable cause = Stages.unwrap(failure);
    return cause instanceof StorageException
        ? new QueryUnavailableException(String.valueOf(cause.getMessage()), cause)
        : cause;
  }
}

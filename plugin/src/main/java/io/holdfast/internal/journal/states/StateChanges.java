// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal.states;

import static java.util.Objects.requireNonNull;

import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.states.DurableStateRow;
import io.holdfast.internal.feed.Feed;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.states.StateChange;
import io.holdfast.internal.feed.states.StateFilter;
import io.holdfast.internal.journal.ScalaFutures;
import io.holdfast.serialization.SerializationException;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.query.DeletedDurableState;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.NoOffset$;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.UpdatedDurableState;
import org.apache.pekko.stream.javadsl.Source;

/** The changes of durable states, as Pekko's queries return them. Thread-safe. */
final class StateChanges {
  private final ActorSystem system;
  private final String store;
  private final Function<DurableStateRow, CompletionStage<Optional<Object>>> deserializer;

  /** The result of {@code deserializer} is empty for the row of a deleted state. */
  StateChanges(
      ActorSystem system,
      String store,
      Function<DurableStateRow, CompletionStage<Optional<Object>>> deserializer) {
    this.system = system;
    this.store = store;
    this.deserializer = deserializer;
  }

  /** The changes after an offset, including future ones. */
  Source<DurableStateChange<Object>, NotUsed> live(StateFilter filter, Offset offset) {
    return toPekko(Feed.get(system, store).liveStates(filter, feedOffsetOf(offset)));
  }

  /** The changes after an offset that were made before the source was run. */
  Source<DurableStateChange<Object>, NotUsed> current(StateFilter filter, Offset offset) {
    return toPekko(Feed.get(system, store).currentStates(filter, feedOffsetOf(offset)));
  }

  private static FeedOffset feedOffsetOf(Offset offset) {
    requireNonNull(offset, "offset");
    if (offset instanceof NoOffset$) {
      return FeedOffset.streamsFirst();
    }
    // A change's offset has known positions in the logs, and is not merged from ranges of slices.
    // The feed's beginning is refused: it would miss the states that are in no log.
    if (offset instanceof FeedPosition known
        && known.isKnown()
        && known.merged().isEmpty()
        && !known.equals(FeedOffset.beginning())) {
      return known;
    }
    throw new IllegalArgumentException(
        "offset %s (%s): a query for changes of durable states begins with NoOffset, or with the offset of a change that it has returned"
            .formatted(offset, offset.getClass().getSimpleName()));
  }

  private Source<DurableStateChange<Object>, NotUsed> toPekko(Source<StateChange, NotUsed> states) {
    return states
        .mapAsync(1, this::deserialize)
        .mapError(Throwable.class, failure -> ScalaFutures.translate(Stages.unwrap(failure)));
  }

  private CompletionStage<DurableStateChange<Object>> deserialize(StateChange change) {
    DurableStateRow state = change.state();
    String id = state.persistenceId();
    long revision = state.revision();
    long timestamp = state.storedAt().toEpochMilli();
    return deserializer
        .apply(state)
        .exceptionally(failure -> throwWithOffset(Stages.unwrap(failure), change))
        .thenApply(value ->
            value.isPresent()
                ? new UpdatedDurableState<>(id, revision, value.get(), change.offset(), timestamp)
                : new DeletedDurableState<>(id, revision, change.offset(), timestamp));
  }

  private static Optional<Object> throwWithOffset(Throwable cause, StateChange change) {
    if (cause instanceof SerializationException) {
      String message =
          "%s. To skip it, continue from offset %s".formatted(cause.getMessage(), change.offset());
      throw new SerializationException(message, cause.getCause(), change.offset());
    }
    throw new CompletionException(cause);
  }
}

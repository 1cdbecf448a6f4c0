// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal.states;

import static java.util.Objects.requireNonNull;

import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.Stages;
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
  private final Function<DurableStateRow, CompletionStage<Optional<Object>>> reader;

  /** The reader deserializes a state; its result is empty if it is deleted */
  StateChanges(
      ActorSystem system,
      String store,
      Function<DurableStateRow, CompletionStage<Optional<Object>>> reader) {
    this.system = system;
    this.store = store;
    this.reader = reader;
  }

  /** The changes after an offset, including future ones. */
  Source<DurableStateChange<Object>, NotUsed> live(StateFilter filter, Offset offset) {
    return changes(Feed.get(system, store).liveStates(filter, feedOffsetOf(offset)));
  }

  /** The changes after an offset that were made before the source was run. */
  Source<DurableStateChange<Object>, NotUsed> current(StateFilter filter, Offset offset) {
    return changes(Feed.get(system, store).currentStates(filter, feedOffsetOf(offset)));
  }

  private static FeedOffset feedOffsetOf(Offset offset) {
    requireNonNull(offset, "offset");
    if (offset instanceof NoOffset$) {
      return FeedOffset.streamsFirst();
    }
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

  private Source<DurableStateChange<Object>, NotUsed> changes(Source<StateChange, NotUsed> states) {
    return states
        .mapAsync(1, this::change)
        .mapError(Throwable.class, failure -> ScalaFutures.translate(Stages.unwrap(failure)));
  }

  private CompletionStage<DurableStateChange<Object>> change(StateChange change) {
    DurableStateRow state = change.state();
    long timestamp = state.storedAt().toEpochMilli();
    return reader
        .apply(state)
        .exceptionally(
            failure -> {
              throw Stages.unwrap(failure) instanceof SerializationException unreadable
                  ? new SerializationException(
                      "%s. To skip it, continue from offset %s"
                          .formatted(unreadable.getMessage(), change.offset()),
                      unreadable.getCause(),
                      change.offset())
                  : new CompletionException(Stages.unwrap(failure));
            })
        .thenApply(
            value ->
                value.isPresent()
                    ? new UpdatedDurableState<>(
                        state.persistenceId(),
                        state.revision(),
                        value.get(),
                        change.offset(),
                        timestamp)
                    : new DeletedDurableState<>(
                        state.persistenceId(), state.revision(), change.offset(), timestamp));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.internal.async.SharedThreads;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.internal.eventstore.SnapshotSubjects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves states as snapshots in the background, and finds them again. A snapshot that cannot be
 * saved is left out: only reads become longer. Thread-safe.
 */
final class SnapshotKeeper<S> {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotKeeper.class);

  /** The most snapshots that are saved at a time. Further ones are left out. */
  private static final int MAX_SAVES = 32;

  /**
   * Ends the names of snapshots in a store with subjects. Earlier builds have left erased events
   * out of theirs, which do not show that.
   */
  private static final String WHOLE = ".whole";

  /** How many of a stream's last events are read for command ids, which a snapshot lacks. */
  final int idWindow;

  private final StateSnapshots<S> options;
  private final Function<S, DecisionModel<S>> modelFromState;
  private final Set<String> streamsBeingSaved = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  SnapshotKeeper(StateSnapshots<S> options, Function<S, DecisionModel<S>> modelFromState) {
    this(options, modelFromState, CommandIds.WINDOW);
  }

  private SnapshotKeeper(
      StateSnapshots<S> options, Function<S, DecisionModel<S>> modelFromState, int idWindow) {
    this.idWindow = idWindow;
    this.options = options;
    this.modelFromState = modelFromState;
  }

  SnapshotKeeper<S> withIdWindow(int events) {
    return new SnapshotKeeper<>(options, modelFromState, events);
  }

  private String nameIn(Destination destination) {
    return destination.hasSubjects() ? options.name() + WHOLE : options.name();
  }

  /**
   * The state in the latest snapshot of a stream. The stream may have changed since then. If the
   * initial model refuses a truncated stream, a snapshot can only be that of an earlier build.
   */
  CompletionStage<Optional<FoldedState<S>>> find(
      EventStore store, String streamId, Destination destination, DecisionModel<S> initial) {
    return store
        .getStreamInfo(streamId, ReadConsistency.OWNER)
        .thenCompose(stream ->
            mayHaveOne(stream) && initial.before(stream).refusal().isEmpty()
                ? SnapshotSubjects.read(
                        store, streamId, stream, nameIn(destination), options.schemaVersion())
                    .thenApply(found -> found.flatMap(snapshot -> stateOf(snapshot, stream)))
                : completedFuture(Optional.empty()));
  }

  /** A short stream has no snapshot, nor has one with a {@code maxCount} or {@code maxAge}. */
  private boolean mayHaveOne(StreamInfo stream) {
    return stream.version() - stream.firstVersion() + 1 >= options.interval()
        && stream.metadata().equals(StreamMetadata.none());
  }

  private Optional<FoldedState<S>> stateOf(StreamSnapshot<?> snapshot, StreamInfo stream) {
    return options.stateType().isInstance(snapshot.state())
        ? Optional.of(
            new FoldedState<>(
                modelFromState.apply(options.stateType().cast(snapshot.state())),
                snapshot.firstVersion(),
                stream.truncatedTo() > 0,
                snapshot.version(),
                StreamMetadata.none(),
                snapshot.subject() == null ? Set.of() : Set.of(snapshot.subject())))
        : Optional.empty();
  }

  private StreamSnapshot<S> snapshot(String streamId, String name, FoldedState<S> state) {
    return new StreamSnapshot<>(
        streamId,
        name,
        options.schemaVersion(),
        state.firstVersion(),
        state.version(),
        state.model().state(),
        state.subjects().stream().findFirst().orElse(null));
  }

  /**
   * Saves a state if a snapshot is due. If it has data of a subject, it is encrypted with the
   * subject's key. A state with data of several subjects is not saved. Nor is one that lacks an
   * event, because a snapshot would hide that lack.
   *
   * @param eventsBefore a snapshot is due if a multiple of the interval was passed since this count
   */
  void save(
      EventStore store,
      String streamId,
      Destination destination,
      FoldedState<S> state,
      long eventsBefore) {
    boolean isDue = state.events() / options.interval() > eventsBefore / options.interval();
    if (!isDue
        || state.hasSeveralSubjects()
        || state.model().refusal().isPresent()
        || streamsBeingSaved.size() >= MAX_SAVES
        || !streamsBeingSaved.add(streamId)) {
      return;
    }
    // The command's events are stored, so its caller must get no exception. The stage catches all.
    var _ =
        CompletableFuture.completedFuture(state)
            .thenApply(due -> snapshot(streamId, nameIn(destination), due))
            .thenComposeAsync(due -> SnapshotSubjects.save(store, due), SharedThreads.workers())
            .whenComplete((saved, failure) -> {
              streamsBeingSaved.remove(streamId);
              if (failure != null) {
                report(Stages.unwrap(failure));
              }
            });
  }

  private void report(Throwable failure) {
    if (failure instanceof RejectedException && !hasWarned.getAndSet(true)) {
      LOG.warn(
          "States cannot be saved as snapshots, so commands read more events than necessary. This is logged once: {}",
          failure.getMessage());
    } else {
      LOG.debug("A state could not be saved as a snapshot", failure);
    }
  }
}

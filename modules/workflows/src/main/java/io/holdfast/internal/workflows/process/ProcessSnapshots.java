// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.process;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ForwardingEventStore;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StateSnapshots;
import io.holdfast.internal.workflows.common.Memos;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Saves a {@link ProcessState} as two snapshots, so that the application's serializer and its
 * function for subjects get the application's own state. The two count only at the same version.
 */
public final class ProcessSnapshots<S> extends ForwardingEventStore {
  private static final String OPEN_MESSAGES = ".open";

  private final Definition<S, ?> definition;
  private final StateSnapshots<S> options;

  public ProcessSnapshots(
      EventStore store, Definition<S, ?> definition, StateSnapshots<S> options) {
    super(store);
    this.definition = definition;
    this.options = options;
  }

  @SuppressWarnings("unchecked") // A class literal has no type arguments.
  static <S> CommandService<ProcessDecider.Call, ProcessState<S>, Object> addTo(
      CommandService<ProcessDecider.Call, ProcessState<S>, Object> service,
      EventStore store,
      Definition<S, ?> definition,
      StateSnapshots<S> options) {
    var type = (Class<ProcessState<S>>) (Class<?>) ProcessState.class;
    return service
        .withStore(new ProcessSnapshots<>(store, definition, options))
        .withSnapshots(
            new StateSnapshots<>(
                options.name(), options.schemaVersion(), type, options.interval()));
  }

  @Override
  public ForwardingEventStore withDelegate(EventStore view) {
    return new ProcessSnapshots<>(view, definition, options);
  }

  @Override
  public boolean allowsSharedAppends() {
    return delegateAllowsSharedAppends();
  }

  @Override
  public boolean allowsSearch() {
    return true;
  }

  private boolean hasState() {
    return !options.stateType().equals(Void.class);
  }

  @Override
  public CompletionStage<Void> saveSnapshot(StreamSnapshot<?> whole) {
    ProcessState<?> state = (ProcessState<?>) whole.state();
    if (state.stray().isPresent()) {
      return completedFuture(null); // The snapshot would hide an event that is not folded.
    }
    StreamSnapshot<?> open =
        with(whole, whole.name() + OPEN_MESSAGES, Memos.asState(state.toSnapshot()));
    return hasState()
        ? super.saveSnapshot(with(whole, whole.name(), state.own()))
            .thenCompose(saved -> super.saveSnapshot(open))
        : super.saveSnapshot(open);
  }

  @Override
  public CompletionStage<Optional<StreamSnapshot<?>>> readSnapshot(
      StreamInfo stream, String name, int schemaVersion) {
    var open = super.readSnapshot(stream, name + OPEN_MESSAGES, schemaVersion);
    return open.thenCombine(
        hasState() ? super.readSnapshot(stream, name, schemaVersion) : open,
        (ids, own) ->
            ids.isEmpty() || own.isEmpty() ? Optional.empty() : join(ids.get(), own.get()));
  }

  private Optional<StreamSnapshot<?>> join(StreamSnapshot<?> open, StreamSnapshot<?> own) {
    Optional<String> ids = Memos.contentOf(open);
    if (open.version() != own.version()
        || ids.isEmpty()
        || (hasState() && !options.stateType().isInstance(own.state()))) {
      return Optional.empty();
    }
    S state =
        hasState() ? options.stateType().cast(own.state()) : definition.manager().initialState();
    return ProcessState.restored(state, ids.get(), own.firstVersion())
        .map(whole -> with(own, options.name(), whole));
  }

  private static StreamSnapshot<?> with(StreamSnapshot<?> like, String name, Object state) {
    return new StreamSnapshot<>(
        like.streamId(),
        name,
        like.schemaVersion(),
        like.firstVersion(),
        like.version(),
        state,
        like.subject());
  }
}

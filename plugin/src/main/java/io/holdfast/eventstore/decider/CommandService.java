// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.internal.eventstore.Destination;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Handles commands to streams with a {@link StreamDecider}. The service folds the stream's events
 * into a state, and lets the decider decide. It appends the new events in one atomic write at
 * exactly the version that it has folded (0 for a new stream).
 *
 * <p>The service caches the states of the most recently used streams. A command to such a stream is
 * a single append, without a read. The states of long streams can also be stored; see {@link
 * #withSnapshots}.
 *
 * <p>Commands to one stream do not compete. While an append is in flight, up to 10,000 further
 * commands wait, each for at most the timeout of an append. They are then decided in order, each
 * against the state left by the earlier ones, and share the next append. Commands to a stream that
 * limits its events each get their own append. Services on different nodes take turns.
 *
 * <p>Commands through a wrapper of the store each get their own append, unless it {@linkplain
 * io.holdfast.eventstore.ForwardingEventStore#allowsSharedAppends allows shared ones}. They wait
 * for as long as the commands before them make progress. A service accepts only wrappers that
 * follow the rules of {@link io.holdfast.eventstore.ForwardingEventStore}, and no mocks: creating
 * it throws an {@link IllegalArgumentException} otherwise.
 *
 * <p>With a {@link ModelDecider}, no command waits for another. The service reads the events on
 * which the command depends, and appends the new events if no further event of this kind was
 * stored. It caches nothing. It does not notice a deletion between the read and the append.
 *
 * <p>If another writer got there first, the service reads the new events, folds them, and decides
 * again. It does so in its turn or after a short random backoff, and a limited number of times.
 * Every command is therefore decided on all events before its own, even if other writers on other
 * nodes write to the same stream, delete it or truncate it.
 *
 * <p>Thread-safe; does not block. The decider runs on the caller's thread and on threads of the
 * event store. At most 1,000 events of a stream are in memory at a time. Create one service and use
 * it for all commands: another service does not know what this one caches.
 *
 * <pre>{@code
 * CommandService<Post, Long, AccountEvent> accounts =
 *     CommandService.of(store.streams("Account", AccountEvent.class), new Account());
 * accounts.handle("17", new Post(-30)).thenAccept(decided -> show(decided.state()));
 * accounts.load("17").thenAccept(account -> show(account.state()));
 * }</pre>
 */
public final class CommandService<C, S, E> {
  private static final int DEFAULT_MAX_ATTEMPTS = 10;
  private static final int DEFAULT_CACHED_STATES = 1_000;

  final EventStore store;
  final ModelDecider<C, S, E> decider;
  final int maxAttempts;
  final StateCache<S> states;
  final @Nullable SnapshotKeeper<S> snapshots;

  final CommandQueue queue;

  /** The stream for an id that a caller gives. */
  private final UnaryOperator<String> streamIds;

  private CommandService(
      EventStore store,
      ModelDecider<C, S, E> decider,
      int maxAttempts,
      StateCache<S> states,
      @Nullable SnapshotKeeper<S> snapshots,
      CommandQueue queue,
      UnaryOperator<String> streamIds) {
    this.store = Destination.checked(store);
    this.decider = requireNonNull(decider, "decider");
    this.maxAttempts = maxAttempts;
    this.states = states;
    this.snapshots = snapshots;
    this.queue = queue;
    this.streamIds = streamIds;
  }

  /**
   * A service for one entity type. Its methods take the ids of entities, as those of {@link
   * TypedStreams} do. It decides a command at most 10 times, and caches the states of 1,000
   * entities.
   */
  public static <C, S, E> CommandService<C, S, E> of(
      TypedStreams<E> streams, StreamDecider<C, S, E> decider) {
    return of(streams.store(), decider, streams.eventType(), streams::streamId);
  }

  /**
   * A service that decides a command at most 10 times, and caches the states of 1,000 streams.
   *
   * @param store a store whose serializer has names for the events' classes
   * @param eventType the common type of all events in the streams
   */
  public static <C, S, E> CommandService<C, S, E> of(
      EventStore store, StreamDecider<C, S, E> decider, Class<E> eventType) {
    return of(store, decider, eventType, UnaryOperator.identity());
  }

  private static <C, S, E> CommandService<C, S, E> of(
      EventStore store,
      StreamDecider<C, S, E> decider,
      Class<E> eventType,
      UnaryOperator<String> streamIds) {
    WholeStream<C, S, E> wholeStream =
        new WholeStream<>(
            requireNonNull(decider, "decider"), requireNonNull(eventType, "eventType"));
    return new CommandService<>(
        store,
        wholeStream,
        DEFAULT_MAX_ATTEMPTS,
        new StateCache<>(DEFAULT_CACHED_STATES),
        null,
        new CommandQueue(),
        streamIds);
  }

  /**
   * A service for commands that depend on some events of a stream. It decides a command at most 10
   * times.
   *
   * @param store a store whose serializer has names for the events' classes
   */
  public static <C, S, E> CommandService<C, S, E> of(
      EventStore store, ModelDecider<C, S, E> decider) {
    return new CommandService<>(
        store,
        decider,
        DEFAULT_MAX_ATTEMPTS,
        new StateCache<>(0),
        null,
        new CommandQueue(),
        UnaryOperator.identity());
  }

  /**
   * Returns a copy with a different limit on how many times a command is decided. Command services
   * take turns on a busy stream, but other writers do not. A stream with many other writers
   * therefore needs more attempts. A decision on a cached state that turns out to be outdated does
   * not count.
   *
   * @param attempts at least 1; with 1, a command fails with its first conflict
   */
  public CommandService<C, S, E> withMaxAttempts(int attempts) {
    if (attempts < 1) {
      throw new IllegalArgumentException(
          "maxAttempts is %s; a command is decided at least once".formatted(attempts));
    }
    return new CommandService<>(store, decider, attempts, states, snapshots, queue, streamIds);
  }

  /**
   * Returns a copy that caches the states of a different number of streams. Its cache starts empty.
   * When the cache is full, the least recently used state is evicted.
   *
   * @param streams 0 to disable the cache, so that each command reads the stream
   * @throws IllegalStateException if the service has a {@link ModelDecider}
   */
  public CommandService<C, S, E> withCachedStates(int streams) {
    if (streams < 0) {
      throw new IllegalArgumentException(
          "the number of cached states is %s; it is at least 0".formatted(streams));
    }
    return new CommandService<>(
        store, wholeStream(), maxAttempts, new StateCache<>(streams), snapshots, queue, streamIds);
  }

  /**
   * Returns a copy that also stores the states of long streams as {@linkplain
   * io.holdfast.eventstore.StreamSnapshot snapshots}. If a stream is not cached, it reads the
   * latest snapshot and the events after it. Snapshots are saved in the background: no command
   * waits for them, and a failed save does not fail a command.
   *
   * @throws IllegalStateException if the service has a {@link ModelDecider}
   */
  public CommandService<C, S, E> withSnapshots(StateSnapshots<S> options) {
    requireNonNull(options, "options");
    return new CommandService<>(
        store,
        decider,
        maxAttempts,
        snapshots == null ? states.emptyCopy() : states, // A new fold leads to a snapshot.
        new SnapshotKeeper<>(options, wholeStream()::modelFrom),
        queue,
        streamIds);
  }

  /**
   * Returns a copy that, after a snapshot, reads fewer than the last 100,000 events for their
   * {@linkplain #handleOnce command ids}. It may then miss the id of an earlier event.
   *
   * @param events 1–100,000
   * @throws IllegalStateException unless {@link #withSnapshots} was called before
   */
  public CommandService<C, S, E> withCommandIdWindow(int events) {
    if (events < 1 || events > CommandIds.WINDOW) {
      throw new IllegalArgumentException(
          "the window has %s events, but must have 1–%s".formatted(events, CommandIds.WINDOW));
    } else if (snapshots == null) {
      throw new IllegalStateException(
          "a service without snapshots reads all events anyway; call withSnapshots first");
    }
    return new CommandService<>(
        store, decider, maxAttempts, states, snapshots.withIdWindow(events), queue, streamIds);
  }

  /**
   * The stream for an id as {@link #handle} takes it, such as {@code Account|17} for {@code 17}.
   *
   * @throws io.holdfast.eventstore.RejectedException if this is not a valid entity id
   */
  public String streamId(String id) {
    return streamIds.apply(requireNonNull(id, "id"));
  }

  /**
   * This service over another view of the same streams, with the same cached states and the same
   * queues. An example is {@link io.holdfast.eventstore.tracing.TracingEventStore#within}, which
   * gives each request its own view.
   *
   * @throws IllegalArgumentException if the other store has other streams
   */
  public CommandService<C, S, E> withStore(EventStore view) {
    requireSameStreams(view);
    return new CommandService<>(view, decider, maxAttempts, states, snapshots, queue, streamIds);
  }

  void requireSameStreams(EventStore view) {
    String own = Destination.internalsOf(store).config();
    String other = Destination.internalsOf(view).config();
    if (!other.equals(own)) {
      throw new IllegalArgumentException(
          "the store '%s' has other streams than '%s'; create another service for it"
              .formatted(other, own));
    }
  }

  /** Whether it makes no difference which of two services of one queue decides. */
  @SuppressWarnings("ReferenceEquality")
  boolean decidesLike(CommandService<?, ?, ?> other) {
    return maxAttempts == other.maxAttempts
        && states == other.states
        && snapshots == other.snapshots;
  }

  WholeStream<C, S, E> wholeStream() {
    if (decider instanceof WholeStream<C, S, E> wholeStream) {
      return wholeStream;
    }
    throw new IllegalStateException(
        "the states of a ModelDecider depend on the command, and cannot be used for another one; use a StreamDecider");
  }

  /**
   * Loads the state after all events that were acknowledged before the call. For a cached stream,
   * it reads only the new events.
   *
   * @param streamId the stream, as for {@link #handle}
   * @return the result of a command that produces no events: the state and its version. Fails with
   *     the same exceptions as {@link #handle}, but never with a {@link ConcurrencyException}
   * @throws IllegalStateException if the service has a {@link ModelDecider}
   */
  public CompletionStage<Decided<S, E>> load(String streamId) {
    Loading<S, E> loading = new Loading<>(wholeStream());
    // Loading ignores its command, so any object will do as one.
    return new CommandService<>(store, loading, maxAttempts, states, snapshots, queue, streamIds)
        .handle(streamId, loading);
  }

  /**
   * Loads the state after the events up to a version. It folds them with the current decider and
   * upcasters, and neither uses nor changes cached states and snapshots. Deleted and erased events
   * count as they do for {@link #load}.
   *
   * @param version 0 for the initial state
   * @return fails like {@link #load}, and with a {@link io.holdfast.eventstore.RejectedException}
   *     if the stream has no such version, or no longer has any event up to it
   * @throws IllegalStateException if the service has a {@link ModelDecider}
   */
  public CompletionStage<Decided<S, E>> loadAt(String streamId, long version) {
    return PastState.load(this, streamId, OptionalLong.of(version), Instant.MAX);
  }

  /**
   * Like {@link #loadAt(String, long)}, but ends before the first event that was {@linkplain
   * StreamDomainEvent#recordedAt recorded} after a time. The result has the version of that state.
   */
  public CompletionStage<Decided<S, E>> loadAt(String streamId, Instant time) {
    return PastState.load(this, streamId, OptionalLong.empty(), requireNonNull(time, "time"));
  }

  /** Handles a command whose events have no metadata; see the other {@code handle}. */
  public CompletionStage<Decided<S, E>> handle(String streamId, C command) {
    return handle(streamId, command, EventMetadata.empty());
  }

  /**
   * Handles one command. When the stage completes, the events are stored.
   *
   * @param streamId the id of the stream; or the id of the entity, if the service was created for
   *     {@link TypedStreams}
   * @param metadata the metadata of all events of the command, for example {@link
   *     EventMetadata#causedBy}
   * @return fails, unwrapped, with
   *     <ul>
   *       <li>the same exception that a function of the decider threw; nothing is written, unless a
   *           {@link DecisionModel} does not accept an event of this command itself;
   *       <li>the last {@link ConcurrencyException}, if every attempt failed with one; nothing is
   *           written;
   *       <li>{@link ClassCastException}, if an event does not have the type that the decider
   *           expects; nothing is written;
   *       <li>{@link io.holdfast.eventstore.RejectedException}, if the state would lack an
   *           {@linkplain StreamDecider#evolveErased erased} or a {@linkplain
   *           StreamDecider#stateAfterDeletion truncated} event; nothing is written;
   *       <li>{@link io.holdfast.eventstore.OverloadedException}, if too many commands wait for the
   *           stream; nothing is written;
   *       <li>any other exception of the store, which is not retried. After an {@link
   *           io.holdfast.eventstore.UnknownOutcomeException} the events may be stored. To retry
   *           the command safely, give it an id: {@link #handleOnce}.
   *     </ul>
   */
  public CompletionStage<Decided<S, E>> handle(String streamId, C command, EventMetadata metadata) {
    return start(streamId, null, command, metadata, Command.Reply.throwing(this::decided));
  }

  /** Handles a command whose events have no metadata; see the other {@code handleOnce}. */
  public CompletionStage<Decided<S, E>> handleOnce(String streamId, String commandId, C command) {
    return handleOnce(streamId, commandId, command, EventMetadata.empty());
  }

  /**
   * Handles a command with an id, which takes effect once. Call it again after an unknown outcome,
   * on any node and after any restart. If the stream has events of a command with this id, the
   * decider is not called, and nothing is written. The result then has those events, except erased
   * ones, and their version, together with the current state.
   *
   * <p>An id is remembered until 100,000 further events are in the stream, or until reads no longer
   * return its events. A command that was refused or had no events leaves no trace, and is decided
   * again. Snapshots have no ids, so the first command with an id after a snapshot reads the last
   * 100,000 events. Commands are not compared: another one with the same id counts as a retry.
   *
   * @param commandId 1–400 characters that name this command within its stream, such as a UUID. The
   *     events get the tag {@code holdfast-command:} with the id, and tags are never erased
   * @return fails as {@link #handle(String, Object, EventMetadata)} does
   */
  public CompletionStage<Decided<S, E>> handleOnce(
      String streamId, String commandId, C command, EventMetadata metadata) {
    requireNonNull(commandId, "commandId");
    return start(streamId, commandId, command, metadata, Command.Reply.throwing(this::decided));
  }

  /** Handles a command whose events have no metadata; see the other {@code tryHandle}. */
  public CompletionStage<CommandResult<Decided<S, E>>> tryHandle(String streamId, C command) {
    return tryHandle(streamId, command, EventMetadata.empty());
  }

  /**
   * Like {@link #handle(String, Object, EventMetadata)}, but completes with a value if {@code
   * decide} throws a {@link CommandRefusedException}. Any other exception fails the stage.
   */
  public CompletionStage<CommandResult<Decided<S, E>>> tryHandle(
      String streamId, C command, EventMetadata metadata) {
    return start(streamId, null, command, metadata, Command.Reply.asValue(this::decided));
  }

  /** Handles a command whose events have no metadata; see the other {@code tryHandleOnce}. */
  public CompletionStage<CommandResult<Decided<S, E>>> tryHandleOnce(
      String streamId, String commandId, C command) {
    return tryHandleOnce(streamId, commandId, command, EventMetadata.empty());
  }

  /** Like {@link #handleOnce}, but a refusal is a value, as in {@link #tryHandle}. */
  public CompletionStage<CommandResult<Decided<S, E>>> tryHandleOnce(
      String streamId, String commandId, C command, EventMetadata metadata) {
    requireNonNull(commandId, "commandId");
    return start(streamId, commandId, command, metadata, Command.Reply.asValue(this::decided));
  }

  private <R> CompletionStage<R> start(
      String givenId,
      @Nullable String commandId,
      C command,
      EventMetadata metadata,
      Command.Reply<S, R> reply) {
    requireNonNull(givenId, "streamId");
    requireNonNull(command, "command");
    requireNonNull(metadata, "metadata");
    try {
      String id = streamIds.apply(givenId);
      String tag = commandId == null ? null : CommandIds.tag(id, commandId);
      Command<S> pending =
          new Command<>(
              Map.of(id, Command.Source.of(this)),
              Scope.factory(this, id, () -> decider.model(command)),
              scope -> Map.of(id, decide(command, scope.present().get())),
              tag,
              metadata,
              reply);
      if (decider instanceof WholeStream<?, ?, ?>) {
        queue.submit(id, pending);
      } else {
        Handling.alone(pending);
      }
    } catch (Throwable thrown) {
      reply.fail(thrown);
    }
    return reply.stage();
  }

  private List<E> decide(C command, S state) {
    return requireNonNull(
        decider.decide(command, state), "decide returned null; return List.of() for no events");
  }

  @SuppressWarnings("unchecked") // The payloads are objects that a decider has returned.
  private Decided<S, E> decided(S state, Map<String, AppendBatchResult> streams) {
    AppendBatchResult stream = streams.values().iterator().next();
    return new Decided<>(
        (List<StreamDomainEvent<E>>) (List<?>) stream.events(), state, stream.currentVersion());
  }

  /**
   * A command that takes part in a {@linkplain Commands transaction}.
   *
   * @param streamId as for {@link #handle}
   * @throws io.holdfast.eventstore.RejectedException if this is not a valid entity id
   */
  public Commands command(String streamId, C command) {
    requireNonNull(command, "command");
    return stream(streamId, () -> decider.model(command))
        .deciding(state -> Map.of(streamId(streamId), decide(command, state)));
  }

  /**
   * A stream that takes part in a decision over {@linkplain SeveralStreams several streams}.
   *
   * @param streamId as for {@link #handle}
   * @throws IllegalStateException if the service has a {@link ModelDecider}
   */
  public SeveralStreams<S> stream(String streamId) {
    return stream(streamId, wholeStream()::initialModel);
  }

  private SeveralStreams<S> stream(String streamId, Supplier<DecisionModel<S>> initial) {
    String id = streamIds.apply(requireNonNull(streamId, "streamId"));
    return SeveralStreams.of(id, this, Scope.factory(this, id, initial));
  }

  /**
   * New events for one stream, as a result of {@link SeveralStreams#command}. This call stores
   * nothing.
   *
   * @param streamId as for {@link #handle}
   * @throws io.holdfast.eventstore.RejectedException if this is not a valid entity id
   */
  public StreamEvents events(String streamId, List<? extends E> events) {
    return new StreamEvents(
        this, streamId(streamId), List.copyOf(requireNonNull(events, "events")));
  }

  /** For {@link #load}: folds the stream as the service's decider does, and decides no events. */
  record Loading<S, E>(WholeStream<?, S, E> wholeStream) implements ModelDecider<Object, S, E> {
    @Override
    public DecisionModel<S> model(Object command) {
      return wholeStream.modelFrom(wholeStream.decider().initialState());
    }

    @Override
    public List<E> decide(Object command, S state) {
      return List.of();
    }

    @Override
    public Set<String> tags(E event) {
      return Set.of();
    }
  }
}

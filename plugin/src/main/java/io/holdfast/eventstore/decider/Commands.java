// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventMetadata;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Commands to different streams that form one transaction: the events of all are stored, or none.
 * Each command is decided by the decider of its service, and if one is refused, the whole
 * transaction is refused. Immutable.
 *
 * <pre>{@code
 * accounts.command("17", new Post(-30)).and(accounts.command("18", new Post(30))).commit();
 * }</pre>
 *
 * <p>For a rule that needs the states of several streams at once, use {@link SeveralStreams}.
 */
public final class Commands {
  /** Combining the states of one decides it, and gives its new events by stream id. */
  private final List<SeveralStreams<Map<String, List<?>>>> commands;

  private final SeveralStreams<?> streams;

  private final @Nullable String busyStream;
  private final @Nullable String commandId;
  private final EventMetadata metadata;

  Commands(SeveralStreams<Map<String, List<?>>> streams) {
    this(
        List.of(streams),
        streams,
        /* busyStream= */ null,
        /* commandId= */ null,
        EventMetadata.empty());
  }

  private Commands(
      List<SeveralStreams<Map<String, List<?>>>> commands,
      SeveralStreams<?> streams,
      @Nullable String busyStream,
      @Nullable String commandId,
      EventMetadata metadata) {
    this.commands = commands;
    this.streams = streams;
    this.busyStream = busyStream;
    this.commandId = commandId;
    this.metadata = metadata;
  }

  /**
   * These commands together with others; at most {@link AppendToStreams#MAX_STREAMS} in all.
   *
   * @throws IllegalArgumentException if two commands have the same stream, if the services have
   *     different stores, or if the others have an id or metadata of their own
   */
  public Commands and(Commands others) {
    requireNonNull(others, "others");
    streams.requireStoreOf(others.streams);
    if (others.commandId != null || !others.metadata.equals(EventMetadata.empty())) {
      throw new IllegalArgumentException(
          "the command to stream '%s' has an id or metadata of its own; call withId and withMetadata on the whole transaction"
              .formatted(others.streams.firstId()));
    }
    return new Commands(
        Stream.concat(commands.stream(), others.commands.stream()).toList(),
        streams.and(others.streams, (own, _) -> own),
        busyStream != null ? busyStream : others.busyStream,
        commandId,
        metadata);
  }

  /**
   * This transaction with an id, so that it takes effect once, as with {@link
   * CommandService#handleOnce}. If a command to other streams has used the id in one of these, the
   * transaction fails with a {@link io.holdfast.eventstore.ConcurrencyException}.
   */
  public Commands withId(String commandId) {
    return new Commands(
        commands, streams, busyStream, requireNonNull(commandId, "commandId"), metadata);
  }

  /** This transaction with metadata for all its events. */
  public Commands withMetadata(EventMetadata metadata) {
    return new Commands(
        commands, streams, busyStream, commandId, requireNonNull(metadata, "metadata"));
  }

  /**
   * Marks the stream of the first of these commands as busy. Transactions that wait for it on this
   * node are then decided one after the other, and up to 19 of them share one commit. Each stays
   * atomic and gets its own result, but their events have the same {@link
   * io.holdfast.eventstore.StreamDomainEvent#transactionId}.
   *
   * <pre>{@code
   * orders.command("17", place).and(items.command("5", sell).withSharedCommit()).commit();
   * }</pre>
   *
   * <p>They wait and share as the commands of a {@link CommandService} do. Two transactions do not
   * share a commit if they have another stream in common. If several streams are marked, the first
   * one counts.
   */
  public Commands withSharedCommit() {
    return new Commands(commands, streams, streams.firstId(), commandId, metadata);
  }

  /**
   * Decides the commands, and appends their events. If another writer changed any of the streams
   * first, the commands to these streams are decided again.
   *
   * @return fails as {@link CommandService#handle(String, Object, EventMetadata)} does
   */
  public CompletionStage<Committed> commit() {
    return start(Command.Reply.throwing(this::committed));
  }

  /** Like {@link #commit}, but a refusal is a value, as in {@link CommandService#tryHandle}. */
  public CompletionStage<CommandResult<Committed>> tryCommit() {
    return start(Command.Reply.asValue(this::committed));
  }

  /**
   * Like {@link #tryCommit()}, for a caller that stores the message of a refusal, and must know
   * whose personal data it may quote.
   *
   * @param quotable runs before a refusal is returned. By stream id, it gets the {@linkplain
   *     io.holdfast.eventstore.Subjects subjects} of the state that the decision saw; two of them
   *     if there are more
   */
  public CompletionStage<CommandResult<Committed>> tryCommit(
      Consumer<Map<String, Set<String>>> quotable) {
    return start(Command.Reply.asValue(this::committed, requireNonNull(quotable, "quotable")));
  }

  private <R> CompletionStage<R> start(Command.Reply<List<Object>, R> reply) {
    return streams.start(new Decisions(commands)::on, commandId, metadata, busyStream, reply);
  }

  private Committed committed(List<Object> states, Map<String, AppendBatchResult> appended) {
    return new Committed(streams, states, appended);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventMetadata;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Commands to different streams that form one transaction: the events of all are stored, or none.
 * Each command is decided by the decider of its service, and if one is refused, the whole
 * transaction is refused. Immutable.
 *
 * <pre>{@code
 * accounts.command("17", new Post(-30)).and(accounts.command("18", new Post(30))).handle();
 * }</pre>
 *
 * <p>For a rule that needs the states of several streams at once, use {@link SeveralStreams}.
 */
public final class Commands {
  private final SeveralStreams<List<Object>> streams;

  /** In the order of the states. */
  private final List<Part> parts;

  private final @Nullable String commandId;
  private final EventMetadata metadata;

  private record Part(String streamId, Function<Object, List<?>> decision, boolean isBusy) {}

  private Commands(
      SeveralStreams<List<Object>> streams,
      List<Part> parts,
      @Nullable String commandId,
      EventMetadata metadata) {
    this.streams = streams;
    this.parts = parts;
    this.commandId = commandId;
    this.metadata = metadata;
  }

  @SuppressWarnings("unchecked") // Each part gets the state of its own stream.
  static <S> Commands of(String streamId, SeveralStreams<S> stream, Function<S, List<?>> decision) {
    Part part = new Part(streamId, state -> decision.apply((S) state), /* isBusy= */ false);
    return new Commands(
        stream.map(Collections::<Object>singletonList), List.of(part), null, EventMetadata.empty());
  }

  /**
   * These commands together with others; at most {@link AppendToStreams#MAX_STREAMS} in all.
   *
   * @throws IllegalArgumentException if two commands have the same stream, if the services have
   *     different stores, or if the others have an id or metadata of their own
   */
  public Commands and(Commands others) {
    requireNonNull(others, "others");
    if (!streams.hasStoreOf(others.streams)) {
      throw new IllegalArgumentException(
          "the command to stream '%s' has another EventStore, but one store serializes all events of a transaction; create the services on the same store"
              .formatted(others.parts.get(0).streamId()));
    } else if (others.commandId != null || !others.metadata.equals(EventMetadata.empty())) {
      throw new IllegalArgumentException(
          "the command to stream '%s' has an id or metadata of its own; call withId and withMetadata on the whole transaction"
              .formatted(others.parts.get(0).streamId()));
    }
    return new Commands(
        streams.and(others.streams, Commands::concat),
        concat(parts, others.parts),
        commandId,
        metadata);
  }

  private static <T> List<T> concat(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  /**
   * This transaction with an id, so that it takes effect once, as with {@link
   * CommandService#handleOnce}. If a command to other streams has used the id in one of these, the
   * transaction fails with a {@link io.holdfast.eventstore.ConcurrencyException}.
   */
  public Commands withId(String commandId) {
    return new Commands(streams, parts, requireNonNull(commandId, "commandId"), metadata);
  }

  /** This transaction with metadata for all its events. */
  public Commands withMetadata(EventMetadata metadata) {
    return new Commands(streams, parts, commandId, requireNonNull(metadata, "metadata"));
  }

  /**
   * Marks the stream of the first of these commands as busy. Transactions that wait for it on this
   * node are then decided one after the other, and up to 19 of them share one commit. Each stays
   * atomic and gets its own result, but their events have the same {@link
   * io.holdfast.eventstore.StreamDomainEvent#transactionId}.
   *
   * <pre>{@code
   * orders.command("17", place).and(items.command("5", sell).withSharedCommit()).handle();
   * }</pre>
   *
   * <p>They wait and share as the commands of a {@link CommandService} do. Two transactions do not
   * share a commit if they have another stream in common. If several streams are marked, the first
   * one counts.
   */
  public Commands withSharedCommit() {
    Part busy = new Part(parts.get(0).streamId(), parts.get(0).decision(), /* isBusy= */ true);
    return new Commands(
        streams, concat(List.of(busy), parts.subList(1, parts.size())), commandId, metadata);
  }

  private @Nullable String busyStream() {
    return parts.stream().filter(Part::isBusy).map(Part::streamId).findFirst().orElse(null);
  }

  /**
   * Decides the commands, and appends their events. If another writer changed any of the streams
   * first, all commands are decided again.
   *
   * @return its state is the list of the streams' states, in the order of the commands. Fails as
   *     {@link CommandService#handle(String, Object, EventMetadata)} does
   */
  public CompletionStage<DecidedAll<List<Object>>> handle() {
    return streams.start(
        this::decide, commandId, metadata, busyStream(), Command.Reply.throwing(DecidedAll::new));
  }

  /** Like {@link #handle}, but a refusal is a value, as in {@link CommandService#tryHandle}. */
  public CompletionStage<CommandResult<DecidedAll<List<Object>>>> tryHandle() {
    return streams.start(
        this::decide, commandId, metadata, busyStream(), Command.Reply.asValue(DecidedAll::new));
  }

  private Map<String, List<?>> decide(List<Object> states) {
    Map<String, List<?>> events = new HashMap<>();
    for (int i = 0; i < parts.size(); i++) {
      events.put(parts.get(i).streamId(), parts.get(i).decision().apply(states.get(i)));
    }
    return events;
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import java.util.concurrent.CompletionStage;

/**
 * A {@link CommandService} that does not cache states: each command reads its stream. Thread-safe.
 *
 * @deprecated Use {@link CommandService}, which has the same methods.
 */
@Deprecated
public final class CommandHandler<C, S, E> {
  private final CommandService<C, S, E> service;

  private CommandHandler(CommandService<C, S, E> service) {
    this.service = service;
  }

  /** See {@link CommandService#of(EventStore, Decider, Class)}. */
  public static <C, S, E> CommandHandler<C, S, E> of(
      EventStore store, Decider<C, S, E> decider, Class<E> eventType) {
    return new CommandHandler<>(CommandService.of(store, decider, eventType).withCachedStates(0));
  }

  /** See {@link CommandService#withMaxAttempts}. */
  public CommandHandler<C, S, E> withMaxAttempts(int attempts) {
    return new CommandHandler<>(service.withMaxAttempts(attempts));
  }

  /** See {@link CommandService#handle(String, Object)}. */
  public CompletionStage<Decided<S, E>> handle(String streamId, C command) {
    return service.handle(streamId, command);
  }

  /** See {@link CommandService#handle(String, Object, EventMetadata)}. */
  public CompletionStage<Decided<S, E>> handle(String streamId, C command, EventMetadata metadata) {
    return service.handle(streamId, command, metadata);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.app;

import io.holdfast.chaos.history.Event;
import io.holdfast.chaos.history.Operation.Command;
import io.holdfast.chaos.history.Outcome;
import io.holdfast.chaos.history.Result;
import io.holdfast.chaos.history.Stock;
import io.holdfast.chaos.history.Stock.Changed;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.eventstore.decider.CommandResult;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Decided;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StateSnapshots;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.internal.async.Stages;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/** Commands to stocks, through the one {@link CommandService} of an application. */
final class Sales {
  /** Short, so that a new application often finds a repeated command behind a snapshot. */
  private static final int SNAPSHOT_EVENTS = 25;

  private static final class SoldOut extends CommandRefusedException {
    private static final long serialVersionUID = 1L;

    private final transient Stock stock;

    SoldOut(Stock stock) {
      super("sold out: " + stock);
      this.stock = stock;
    }
  }

  private static final class Shop implements StreamDecider<Command, Stock, Changed> {
    @Override
    public Stock initialState() {
      return Stock.EMPTY;
    }

    @Override
    public StatePolicy<Stock> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<Changed> decide(Command command, Stock stock) {
      if (!stock.allows(command)) {
        throw new SoldOut(stock);
      }
      return IntStream.range(0, command.events())
          .mapToObj(part -> new Changed(command.id(), part, command.change(), stock))
          .toList();
    }

    @Override
    public Stock evolve(Stock stock, Changed event) {
      return stock.after(event);
    }
  }

  private final EventStore store;
  private final CommandService<Command, Stock, Changed> service;

  /**
   * @param store has the {@link #serializer}
   */
  Sales(EventStore store) {
    this.store = store;
    service =
        CommandService.of(store, new Shop(), Changed.class)
            .withSnapshots(
                StateSnapshots.of("stock", 1, Stock.class).withInterval(SNAPSHOT_EVENTS));
  }

  static EventSerializer serializer() {
    return JsonEventSerializer.lossless().register(Changed.class).register(Stock.class).build();
  }

  CompletionStage<Outcome> handle(Command command) {
    String stream = command.stream();
    if (command.tries()) {
      return (command.once()
              ? service.tryHandleOnce(stream, command.id(), command)
              : service.tryHandle(stream, command))
          .thenApply(result ->
              result instanceof CommandResult.Refused<?> refused
                  ? failed(refused.reason())
                  : accepted(result.orThrow()));
    }
    return (command.once()
            ? service.handleOnce(stream, command.id(), command)
            : service.handle(stream, command))
        .thenApply(Sales::accepted)
        .exceptionally(Sales::failed);
  }

  private static Outcome failed(Throwable failure) {
    return Stages.unwrap(failure) instanceof SoldOut refusal
        ? Outcome.ok(new Result.SoldOut(refusal.stock))
        : StoreOperations.failed(failure);
  }

  private static Outcome accepted(Decided<Stock, Changed> decided) {
    return Outcome.ok(
        new Result.Accepted(
            decided.events().stream().map(Sales::entry).toList(),
            decided.version(),
            decided.state()));
  }

  CompletionStage<Outcome> ledger(String stream) {
    return store
        .readStream(stream)
        .thenApply(read ->
            Outcome.ok(new Result.Ledger(read.events().stream().map(Sales::entry).toList())));
  }

  private static Stock.Entry entry(StreamDomainEvent<?> event) {
    return new Stock.Entry(new Event(event.version(), event.id()), event.payloadAs(Changed.class));
  }
}

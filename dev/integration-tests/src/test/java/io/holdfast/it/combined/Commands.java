// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.combined;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Decided;
import io.holdfast.eventstore.decider.DecisionModel;
import io.holdfast.eventstore.decider.ModelDecider;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StateSnapshots;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.it.combined.Orders.Basket;
import io.holdfast.it.combined.Orders.OrderEvent;
import io.holdfast.it.combined.Orders.Paid;
import io.holdfast.it.combined.Orders.Shipped;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;

/** Sends commands to deciders with mutable states, and compares these with the history. */
final class Commands {
  private static final StatePolicy<Basket> COPIED =
      StatePolicy.copiedBy(basket -> new Basket(new ArrayList<>(basket.items())));

  private record Payments(List<OrderEvent> events, boolean isRefused) {}

  private static final class Paying implements StreamDecider<Payments, Basket, OrderEvent> {
    @Override
    public Basket initialState() {
      return new Basket(new ArrayList<>());
    }

    @Override
    public StatePolicy<Basket> statePolicy() {
      return COPIED;
    }

    @Override
    public List<OrderEvent> decide(Payments command, Basket basket) {
      if (command.isRefused()) {
        basket.items().add("touched by a refused command");
        throw new ArithmeticException("refused");
      }
      return command.events();
    }

    @Override
    public Basket evolve(Basket basket, OrderEvent event) {
      return add(basket, event);
    }

    @Override
    public Basket stateAfterDeletion(long firstVersion) {
      return initialState();
    }

    @Override
    public Basket evolveErased(Basket basket, String type) {
      return basket;
    }
  }

  private static final class Shipping implements ModelDecider<Shipped, Basket, OrderEvent> {
    @Override
    public DecisionModel<Basket> model(Shipped command) {
      return DecisionModel.of(
              Selection.SHIPPED.query(),
              Shipped.class,
              new Basket(new ArrayList<>()),
              Commands::add,
              COPIED,
              (basket, _) -> basket)
          .acceptingTruncation();
    }

    @Override
    public List<OrderEvent> decide(Shipped command, Basket shipped) {
      return shipped.items().isEmpty() ? List.of(command) : List.of();
    }

    @Override
    public Set<String> tags(OrderEvent event) {
      return Set.of();
    }
  }

  private final EventStore store;
  private final History history;
  private final CommandService<Payments, Basket, OrderEvent> remembering;

  Commands(EventStore store, History history) {
    this.store = store;
    this.history = history;
    this.remembering = paying(store);
  }

  private static CommandService<Payments, Basket, OrderEvent> paying(EventStore store) {
    return CommandService.of(store, new Paying(), OrderEvent.class)
        .withSnapshots(StateSnapshots.of("basket", 1, Basket.class).withInterval(2));
  }

  private static Basket add(Basket basket, OrderEvent event) {
    basket.items().add(event.toString());
    return basket;
  }

  void pay(Step.Pay pay) {
    String stream = history.stream(pay.stream());
    long version = history.version(stream);
    List<OrderEvent> events =
        LongStream.rangeClosed(1, pay.events())
            .<OrderEvent>mapToObj(i -> new Paid(version + i, ""))
            .toList();
    CompletionStage<Decided<Basket, OrderEvent>> decided =
        (pay.isCold() ? paying(store) : remembering)
            .handle(stream, new Payments(events, pay.isRefused()));
    if (pay.isRefused()) {
      failure(decided, ArithmeticException.class);
    } else {
      check(stream, get(decided), Selection.ALL, pay.events(), Orders.Type.PAID);
    }
  }

  void ship(Step.Ship ship) {
    String stream = history.stream(ship.stream());
    int events = items(stream, Selection.SHIPPED).isEmpty() ? 1 : 0;
    Shipped command = new Shipped(history.version(stream) + 1, "");
    Decided<Basket, OrderEvent> decided =
        get(CommandService.of(store, new Shipping()).handle(stream, command));
    check(stream, decided, Selection.SHIPPED, events, Orders.Type.SHIPPED);
  }

  private void check(
      String stream,
      Decided<Basket, OrderEvent> decided,
      Selection selection,
      int events,
      Orders.Type type) {
    history.add(stream, Collections.nCopies(events, new Step.Event(type, 0, false, Set.of())));
    assertThat(decided.events()).as("the new events").hasSize(events);
    assertThat(decided.state().items()).as("the state").isEqualTo(items(stream, selection));
    decided.state().items().add("touched by the caller");
  }

  private List<String> items(String stream, Selection selection) {
    return history.read(history.kept(stream), selection).stream()
        .map(Part::payload)
        .filter(OrderEvent.class::isInstance)
        .map(Object::toString)
        .toList();
  }
}

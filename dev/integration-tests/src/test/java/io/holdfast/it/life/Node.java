// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.life;

import static io.holdfast.it.fixtures.Stages.get;
import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.it.life.Customers.Register;
import io.holdfast.it.life.Customers.Registered;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.serialization.MasterKey;
import io.holdfast.workflows.UniqueKeys;
import io.holdfast.workflows.Workflows;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** The shop on one actor system, wired as its main method would do it. */
final class Node {
  final ActorSystem<?> system;
  final Build build;
  final EventStore store;
  final CommandService<Register, Boolean, Registered> customers;
  final CommandService<Wallets.Command, Long, Wallets.Event> wallets;
  final CommandService<Orders.Command, Integer, Orders.Event> orders;
  final UniqueKeys emails;
  final DurableSubscription publisher;
  final JdbcReadModel tables;
  private @Nullable Workflows workflows;

  Node(
      ActorSystem<?> system,
      Build build,
      DataSource database,
      MasterKey key,
      Wallets decider,
      OrderTopic topic) {
    this.system = system;
    this.build = build;
    store =
        EventStore.builder(system)
            .serializer(build.serializer())
            .encryption(key, (type, payload) -> Personal.in(payload).map(Personal::customer))
            .redaction((type, payload) -> Personal.in(payload).map(Personal::redacted))
            .start();
    customers = CommandService.of(store.streams("Customer", Registered.class), new Customers());
    wallets = CommandService.of(store.streams("Wallet", Wallets.Event.class), decider);
    orders = CommandService.of(store.streams("Order", Orders.Event.class), new Orders(build));
    tables = Tables.start(store, database);
    publisher = topic.startPublisher(store);
    Visits.startProjection(system, database);
    emails =
        retried(() ->
            UniqueKeys.open(
                store,
                "Email",
                "the secret of this shop",
                email -> email.toLowerCase(Locale.ROOT)));
    get(tables.subscription().started());
  }

  /** Repeats a call while the store is unavailable or the outcome is unknown, as clients do. */
  static <T> T retried(Supplier<CompletionStage<T>> call) {
    return await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .ignoreExceptionsMatching(failure ->
            failure instanceof UnavailableException
                || failure instanceof UnknownOutcomeException
                || failure instanceof ConcurrencyException)
        .until(() -> get(call.get()), result -> true);
  }

  void startWorkflows() {
    workflows =
        Workflows.builder(store)
            .service(Orders.Command.class, orders)
            .service(Wallets.Command.class, wallets)
            .run(build.checkout())
            .run(Managers.BILLING)
            .run(Managers.PROMOTION)
            .start();
    subscriptions().forEach(subscription -> get(subscription.started()));
  }

  Workflows workflows() {
    return requireNonNull(workflows);
  }

  DurableSubscription checkout() {
    return workflows().subscription(Managers.CHECKOUT.name());
  }

  List<DurableSubscription> subscriptions() {
    return Stream.concat(
            workflows().names().stream().map(workflows()::subscription),
            Stream.of(tables.subscription(), publisher))
        .toList();
  }

  List<Object> events(String streamId) {
    return retried(() -> store.readStream(streamId)).events().stream()
        .<Object>map(StreamDomainEvent::payload)
        .toList();
  }
}

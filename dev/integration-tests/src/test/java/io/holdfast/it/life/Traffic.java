// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.life;

import static io.holdfast.it.fixtures.Stages.get;
import static io.holdfast.it.life.Node.retried;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.decider.CommandResult;
import io.holdfast.it.life.Customers.Register;
import io.holdfast.it.life.Orders.Place;
import io.holdfast.it.life.Receipts.Customer;
import io.holdfast.it.life.Receipts.Fee;
import io.holdfast.it.life.Receipts.Habit;
import io.holdfast.it.life.Receipts.Order;
import io.holdfast.it.life.Wallets.Bill;
import io.holdfast.it.life.Wallets.Post;
import io.holdfast.it.life.Wallets.Purpose;
import io.holdfast.it.life.Wallets.WrittenOff;
import io.holdfast.test.Patience;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The shop's clients. The seed alone decides what they ask for. */
final class Traffic {
  private static final Executor CLIENTS = request -> new Thread(request, "client").start();

  private final Deployment shop;
  private final Receipts receipts;
  private final Random random;
  private int lastId;
  private boolean hasPromotion;

  Traffic(Deployment shop, Receipts receipts, Random random) {
    this.shop = shop;
    this.receipts = receipts;
    this.random = random;
  }

  void announcePromotion() {
    hasPromotion = true;
  }

  /** A new customer registers, and somebody else tries an address that is taken. */
  Customer register() {
    Customer customer = register(nextId("mail") + "@example.com");
    register(any(receipts.customers).email().toUpperCase(Locale.ROOT));
    return customer;
  }

  private Customer register(String email) {
    Node node = shop.newest();
    String id = nextId("customer");
    Customer customer = new Customer(id, email);
    var request =
        node.customers
            .command(id, new Register(id, customer.name(), email))
            .and(node.emails.claim(email, id))
            .withId(id);
    if (retried(request::tryCommit) instanceof CommandResult.Accepted) {
      receipts.customers.add(customer);
      deposit(id);
    } else {
      receipts.turnedAway.add(customer);
    }
    return customer;
  }

  /** Chooses a customer who has ordered, and who will not order again. */
  Customer leave() {
    Customer customer = any(receipts.orders).customer();
    receipts.customers.remove(customer);
    return customer;
  }

  /** Erases a customer, whose address somebody else then takes. */
  void erase(Customer customer) {
    Node node = shop.newest();
    retried(node.emails.release(customer.email(), customer.id()).withId("release")::commit);
    retried(() -> node.store.subjects().erase(customer.id()));
    receipts.erased.add(customer);
    register(customer.email());
  }

  /** Places some orders, at least one for each habit. */
  List<Order> place(Node node, Duration timeToPay) {
    return place(node, timeToPay, receipts.customers);
  }

  List<Order> place(Node node, Duration timeToPay, List<Customer> buyers) {
    List<Habit> habits = new ArrayList<>(List.of(Habit.values()));
    habits.addAll(Collections.nCopies(random.nextInt(1, 4), Habit.PROMPTLY));
    Collections.shuffle(habits, random);
    Instant payBy = Instant.now().plus(timeToPay).truncatedTo(ChronoUnit.MILLIS);
    List<Order> orders = new ArrayList<>();
    for (Habit habit : habits) {
      orders.add(
          new Order(
              nextId("order"), any(buyers), random.nextInt(100, 1000), payBy, habit, hasPromotion));
    }
    get(
        inParallel(
            orders.stream(),
            order -> {
              Place place = new Place(order.customer().id(), order.customer().name(), payBy);
              retried(() -> node.orders.handleOnce(order.id(), "place", place));
            }));
    receipts.orders.addAll(orders);
    return orders;
  }

  CompletionStage<Void> payPromptly() {
    return pay(order -> order.habit() == Habit.PROMPTLY);
  }

  /** Pays some of the unpaid orders, on the newest node. */
  CompletionStage<Void> pay(Predicate<Order> chosen) {
    Node node = shop.newest();
    return inParallel(
        receipts.orders.stream()
            .filter(order -> !receipts.payments.containsKey(order))
            .filter(chosen),
        order -> {
          Post payment = new Post(Purpose.PAYMENT, order.id(), -order.cents());
          retried(() -> node.wallets.handleOnce(order.customer().id(), order.id(), payment));
          receipts.payments.put(order, Instant.now());
        });
  }

  /** Bills a customer who has the money. */
  void bill() {
    bill(any(receipts.customers).id(), random.nextBoolean(), /* refused= */ false);
  }

  private String bill(String wallet, boolean deferred, boolean refused) {
    Fee fee = new Fee(nextId("fee"), wallet, random.nextInt(10, 100), deferred, refused);
    retried(() ->
        shop.newest()
            .wallets
            .handleOnce(wallet, fee.id(), new Bill(fee.id(), fee.cents(), deferred)));
    receipts.fees.add(fee);
    return fee.id();
  }

  /**
   * Bills an empty wallet in both ways, and fills it after the refusals. Housekeeping deletes the
   * process that has ended. Needs a single node.
   */
  void billEmptyWallet() {
    Node node = shop.newest();
    String wallet = nextId("wallet");
    String deferred = bill(wallet, /* deferred= */ true, /* refused= */ true);
    String direct = bill(wallet, /* deferred= */ false, /* refused= */ true);
    await("both fees are refused")
        .until(() ->
            shop.refusals.contains(deferred)
                && node.events("Wallet|" + wallet).contains(new WrittenOff(direct)));
    get(node.workflows().awaitIdle(Patience.LIMIT));
    retried(() ->
        node.store.deleteStream(
            Managers.BILLING.name() + ".process|" + direct, ExpectedVersion.any()));
    deposit(wallet);
  }

  void visit() {
    String page = nextId("page");
    get(Visits.note(shop.newest().system, page));
    receipts.visits.add(page);
  }

  private void deposit(String wallet) {
    Post deposit = new Post(Purpose.DEPOSIT, wallet, Receipts.DEPOSIT_CENTS);
    retried(() -> shop.newest().wallets.handleOnce(wallet, "deposit", deposit));
    receipts.wallets.add(wallet);
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private String nextId(String kind) {
    return kind + ++lastId;
  }

  private static CompletionStage<Void> inParallel(Stream<Order> orders, Consumer<Order> request) {
    return CompletableFuture.allOf(
        orders
            .map(order -> CompletableFuture.runAsync(() -> request.accept(order), CLIENTS))
            .toArray(CompletableFuture<?>[]::new));
  }
}

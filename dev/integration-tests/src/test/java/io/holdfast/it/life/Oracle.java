// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.life;

import static io.holdfast.it.fixtures.Stages.get;
import static io.holdfast.it.life.Node.retried;
import static java.util.stream.Collectors.joining;

import io.holdfast.it.life.Customers.Registered;
import io.holdfast.it.life.Orders.Marked;
import io.holdfast.it.life.Orders.Placed;
import io.holdfast.it.life.Orders.Status;
import io.holdfast.it.life.Receipts.Customer;
import io.holdfast.it.life.Receipts.Fee;
import io.holdfast.it.life.Receipts.Habit;
import io.holdfast.it.life.Receipts.Order;
import io.holdfast.it.life.Wallets.Billed;
import io.holdfast.it.life.Wallets.Posted;
import io.holdfast.it.life.Wallets.Purpose;
import io.holdfast.it.life.Wallets.WrittenOff;
import io.holdfast.test.Patience;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The rules of the business. They hold at any speed: if a slow machine acknowledges a payment too
 * late, the order may ship or be refunded.
 */
final class Oracle {
  private final Deployment shop;
  private final Receipts receipts;
  private final Violations violations;
  private final Set<Order> closed = new HashSet<>();

  Oracle(Deployment shop, Receipts receipts, Violations violations) {
    this.shop = shop;
    this.receipts = receipts;
    this.violations = violations;
  }

  /** Waits until these orders are shipped or cancelled. */
  void awaitClosed(String rule, List<Order> orders) {
    violations.awaitNone(
        rule, () -> orders.stream().filter(order -> !isClosed(order)).map(Order::id));
  }

  boolean isClosed(Order order) {
    if (!closed.contains(order)) {
      List<Object> events = shop.newest().events("Order|" + order.id());
      if (count(events, Status.SHIPPED) + count(events, Status.CANCELLED) > 0) {
        closed.add(order);
      }
    }
    return closed.contains(order);
  }

  /** Checks the whole history. Needs a single node, and no traffic. */
  void check() {
    Node node = shop.newest();
    violations.awaitNone("no work is left behind", () -> leftBehind(node));
    get(node.workflows().awaitIdle(Patience.LIMIT));
    get(node.tables.subscription().awaitCaughtUp(Patience.LIMIT));
    if (!receipts.erased.isEmpty()) {
      violations.awaitNone(
          "an erased name is nowhere", () -> NameSearch.erased(shop, receipts.erased));
    }
    Map<String, List<Object>> streams = new LinkedHashMap<>();
    Function<String, List<Object>> read = id -> streams.computeIfAbsent(id, node::events);
    receipts.orders.forEach(order -> checkOrder(order, read.apply("Order|" + order.id())));
    receipts.wallets.forEach(wallet -> checkWallet(wallet, read));
    checkCustomers(read);
    checkTables(streams);
    checkTopic(read);
    String visit = receipts.visits.get(receipts.visits.size() - 1);
    violations.awaitNone(
        "the projection runs",
        () -> Stream.of(visit).filter(page -> !rows("page", "visits").contains(page)));
    violations.checkSame(
        "the projection has each visit once", receipts.visits, rows("page", "visits"));
  }

  private void checkTopic(Function<String, List<Object>> read) {
    get(shop.newest().publisher.awaitCaughtUp(Patience.LIMIT));
    Supplier<Stream<String>> differing =
        () -> {
          Map<String, List<Object>> published = shop.topic.read();
          return Stream.concat(
                  published.keySet().stream(),
                  receipts.orders.stream().map(it -> "Order|" + it.id()))
              .filter(id -> !publicForms(read.apply(id)).equals(published.get(id)));
        };
    violations.awaitNone("the topic equals the streams", differing);
    shop.topic.withNames.forEach(key -> violations.check(false, "no name is published", key));
  }

  /** The old build reads only orders from before the rollout, which ask for no reminder. */
  private static List<Object> publicForms(List<Object> events) {
    return events.stream()
        .map(event ->
            event instanceof Orders.OldPlaced old
                ? new Orders.NewPlaced(old.customer(), "", old.payBy(), /* wantsReminder= */ false)
                : event)
        .map(event -> event instanceof Personal personal ? personal.redacted() : event)
        .toList();
  }

  void checkEncryption() {
    NameSearch.tablesWithClearNames(shop)
        .forEach(table -> violations.check(false, "names are encrypted", table));
  }

  private static Stream<String> leftBehind(Node node) {
    return Stream.concat(
        node.subscriptions().stream()
            .flatMap(one -> retried(one::parked).stream())
            .map(event -> "parked " + event.streamId()),
        node.workflows().names().stream()
            .filter(name -> node.workflows().deadlines(name).failing() > 0)
            .map(name -> "failing deadlines of " + name));
  }

  private void checkOrder(Order order, List<Object> events) {
    int shipped = count(events, Status.SHIPPED);
    int reminded = count(events, Status.REMINDED);
    String id = order.id();
    violations.check(
        events.stream().filter(Placed.class::isInstance).count() == 1,
        "an order is placed once",
        id);
    violations.check(shipped + count(events, Status.CANCELLED) == 1, "an order is closed once", id);
    violations.check(
        shipped > 0 || !receipts.isPaidInTime(order), "an order that was paid in time ships", id);
    violations.check(
        shipped == 0 || order.habit() == Habit.PROMPTLY, "an unpaid order does not ship", id);
    violations.check(
        receipts.withReminder.contains(order) ? reminded == 1 : reminded <= 1,
        "a reminder comes once",
        id);
  }

  private static int count(List<Object> events, Status status) {
    return Collections.frequency(events, new Marked(status));
  }

  /** The wallet has exactly the postings that the receipts explain. */
  private void checkWallet(String wallet, Function<String, List<Object>> read) {
    List<Object> actual = new ArrayList<>(read.apply("Wallet|" + wallet));
    List<Object> expected = new ArrayList<>();
    expected.add(new Posted(Purpose.DEPOSIT, wallet, Receipts.DEPOSIT_CENTS));
    for (Order order : receipts.orders) {
      if (!order.customer().id().equals(wallet)) {
        continue;
      }
      if (receipts.payments.containsKey(order)) {
        expected.add(new Posted(Purpose.PAYMENT, order.id(), -order.cents()));
        if (count(read.apply("Order|" + order.id()), Status.SHIPPED) == 0) {
          expected.add(new Posted(Purpose.REFUND, order.id(), order.cents()));
        }
      }
      Posted bonus = new Posted(Purpose.BONUS, order.id(), Managers.BONUS_CENTS);
      if (order.earnsBonus()) {
        expected.add(bonus);
      } else {
        violations.check(
            !actual.remove(bonus), "an order before the promotion earns no bonus", order.id());
      }
    }
    for (Fee fee : receipts.fees) {
      if (!fee.wallet().equals(wallet)) {
        continue;
      }
      expected.add(new Billed(fee.id(), fee.cents(), fee.deferred()));
      Posted debit = new Posted(Purpose.FEE, fee.id(), -fee.cents());
      if (!fee.refused()) {
        expected.add(debit);
      } else if (fee.deferred()) {
        violations.check(!actual.remove(debit), "a refusal is final", fee.id());
      } else {
        expected.add(new WrittenOff(fee.id()));
        violations.check(!actual.remove(debit), "a written-off fee is not collected", fee.id());
      }
    }
    violations.checkSame("money adds up", expected, actual);
  }

  private void checkCustomers(Function<String, List<Object>> read) {
    for (Customer customer : receipts.customers) {
      String id = customer.id();
      violations.check(ownerOf(customer).equals(Optional.of(id)), "an address has one owner", id);
      violations.checkSame(
          "a customer keeps their data",
          List.of(new Registered(id, customer.name(), customer.email())),
          read.apply("Customer|" + id));
    }
    for (Customer customer : receipts.erased) {
      violations.checkSame(
          "an erased customer stays, without their data",
          List.of(new Registered(customer.id(), "", "")),
          read.apply("Customer|" + customer.id()));
    }
    for (Customer customer : receipts.turnedAway) {
      String id = customer.id();
      violations.check(read.apply("Customer|" + id).isEmpty(), "a refusal is final", id);
      violations.check(
          receipts.customers.stream()
              .anyMatch(owner -> owner.email().equalsIgnoreCase(customer.email())),
          "a free address can be taken",
          id);
    }
  }

  private Optional<String> ownerOf(Customer customer) {
    return retried(() -> shop.newest().emails.ownerOf(customer.email()));
  }

  private void checkTables(Map<String, List<Object>> streams) {
    List<String> expected = new ArrayList<>();
    streams.forEach((stream, events) -> {
      for (Object event : events) {
        if (event instanceof Personal person) {
          expected.add("%s %s %s".formatted(stream, person.customer(), person.name()));
        } else if (event instanceof Marked marked) {
          expected.add("%s %s".formatted(stream, marked.status()));
        } else if (event instanceof Posted posted) {
          expected.add("%s %s %s".formatted(stream, posted.reference(), posted.cents()));
        }
      }
    });
    // A command that was stored as its node crashed is not acknowledged, and comes with a sweep.
    String rule = "tables equal the streams";
    violations.awaitNone(
        rule,
        () ->
            expected.stream()
                .filter(Predicate.not(tableRows()::contains))
                .map(row -> "missing " + row));
    violations.checkSame(rule, expected, tableRows());
  }

  private List<String> tableRows() {
    List<String> all = new ArrayList<>(rows("stream, customer, name", "names"));
    all.addAll(rows("stream, status", "statuses"));
    all.addAll(rows("stream, reference, cents", "postings"));
    return all;
  }

  private List<String> rows(String columns, String table) {
    return shop.sql.queryForList("SELECT %s FROM %s".formatted(columns, table)).stream()
        .map(row -> row.values().stream().map(Object::toString).collect(joining(" ")))
        .toList();
  }
}

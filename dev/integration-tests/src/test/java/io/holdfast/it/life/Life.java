// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.life;

import static io.holdfast.it.fixtures.Stages.get;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.subscription.InstanceStatus;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.life.Receipts.Customer;
import io.holdfast.it.life.Receipts.Habit;
import io.holdfast.it.life.Receipts.Order;
import io.holdfast.test.Patience;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import org.slf4j.LoggerFactory;

/**
 * Takes the shop through its stages. Each begins and ends with one node, happens while orders are
 * open, and is followed by a check of the whole history.
 */
final class Life {
  private static final Duration TIME_TO_PAY = Duration.ofMillis(1500);

  private record Stage(String name, Runnable script) {}

  private final Deployment shop;
  private final Violations violations;
  private final Random random;
  private final Receipts receipts = new Receipts();
  private final Traffic traffic;
  private final Oracle oracle;

  Life(Deployment shop, Violations violations, long seed) {
    this.shop = shop;
    this.violations = violations;
    // The first numbers of Random are alike for small seeds.
    this.random = new Random(new SplittableRandom(seed).nextLong());
    this.traffic = new Traffic(shop, receipts, random);
    this.oracle = new Oracle(shop, receipts, violations);
  }

  void run() {
    for (Stage stage : stages()) {
      Instant began = Instant.now();
      violations.enter(stage.name());
      try {
        run(stage);
      } catch (RuntimeException | AssertionError e) {
        if (!shop.hasOneNode()) {
          throw e;
        }
        LoggerFactory.getLogger(Life.class).error("The stage {} has failed", stage.name(), e);
        violations.check(false, "the stage completes", stage.name() + ": " + e);
      }
      System.out.printf(
          "life: %s took %s ms; so far %s orders, %s paid in time%n",
          stage.name(),
          Duration.between(began, Instant.now()).toMillis(),
          receipts.orders.size(),
          receipts.orders.stream().filter(receipts::isPaidInTime).count());
    }
    oracle.checkEncryption();
  }

  private void run(Stage stage) {
    stage.script().run();
    traffic.visit();
    traffic.register();
    oracle.awaitClosed("an order is shipped or cancelled", receipts.orders);
    get(traffic.pay(order -> order.habit() == Habit.AFTER_CANCELLATION && oracle.isClosed(order)));
    traffic.billEmptyWallet();
    oracle.check();
  }

  private List<Stage> stages() {
    Stage rollout = new Stage("rollout", this::rollout);
    List<Stage> stages =
        new ArrayList<>(
            List.of(
                new Stage("lag", this::lag),
                new Stage("restart", this::restart),
                new Stage("crash", this::crash),
                rollout,
                new Stage("rescale", this::rescale),
                new Stage("erasure", this::erasure),
                new Stage("rebuild", this::rebuild),
                new Stage("restore", this::restore)));
    Collections.shuffle(stages, random);
    stages.add(
        random.nextInt(stages.indexOf(rollout), stages.size()) + 1,
        new Stage("rollback", this::rollback));
    stages.add(0, new Stage("opening", this::opening));
    System.out.println("life: " + stages.stream().map(Stage::name).toList());
    return stages;
  }

  /** The first orders are older than the process managers. */
  private void opening() {
    Node node = shop.startWithoutWorkflows(Build.OLD);
    traffic.register();
    traffic.register();
    get(trade());
    node.startWorkflows();
    traffic.announcePromotion();
  }

  /** Timeouts are set; then the payments wait in the feed until after the timeouts. */
  private void lag() {
    Node node = shop.newest();
    Instant payBy = traffic.place(node, TIME_TO_PAY.multipliedBy(3)).get(0).payBy();
    get(node.workflows().awaitIdle(Patience.LIMIT));
    get(node.checkout().pause());
    await("the checkout pauses")
        .until(() ->
            get(node.checkout().status()).instances().stream()
                .allMatch(instance -> instance.state() == InstanceStatus.State.PAUSED));
    get(traffic.payPromptly());
    await("the timeouts are overdue").until(() -> Instant.now().isAfter(payBy.plusSeconds(1)));
    get(node.checkout().resume());
  }

  private void restart() {
    shop.start(stopDuringTrade());
  }

  private void restore() {
    new Restore(shop).returnToService(stopDuringTrade());
  }

  private void crash() {
    shop.start(shop.newest().build);
    get(trade());
    duringTrade(shop::crashOldest);
  }

  private void rollout() {
    shop.start(Build.NEW);
    receipts.withReminder.addAll(traffic.place(shop.newest(), TIME_TO_PAY));
    get(trade());
    oracle.awaitClosed("orders go on beside an old node", receipts.orders);
    shop.stopOldest();
  }

  /** The open orders of the new build may wait for its return. All others go on. */
  private void rollback() {
    shop.start(Build.OLD);
    traffic.place(shop.oldest(), TIME_TO_PAY.multipliedBy(3));
    get(shop.oldest().checkout().awaitCaughtUp(Patience.LIMIT));
    get(shop.oldest().workflows().stop());
    get(traffic.payPromptly());
    shop.stopOldest();
    // A new customer's payments cannot wait behind a parked one.
    List<Customer> newcomer = List.of(traffic.register());
    List<Order> ofOldBuild = traffic.place(shop.newest(), TIME_TO_PAY, newcomer);
    get(traffic.payPromptly());
    oracle.awaitClosed("orders go on after a rollback", ofOldBuild);
    shop.start(Build.NEW);
    shop.stopOldest();
  }

  private void rescale() {
    shop.start(shop.newest().build);
    duringTrade(() ->
        shop.newest().subscriptions().stream()
            .map(one -> one.rescale(random.nextBoolean() ? 2 : 4))
            .toList()
            .forEach(Stages::get));
    duringTrade(shop::stopOldest);
  }

  private void erasure() {
    Customer customer = traffic.leave();
    duringTrade(() -> traffic.erase(customer));
  }

  private void rebuild() {
    duringTrade(() -> get(shop.newest().tables.rebuild(Tables::clear)));
  }

  /** Places orders and a bill. The payments are still in flight on return. */
  private CompletionStage<Void> trade() {
    traffic.visit();
    traffic.bill();
    traffic.place(shop.oldest(), TIME_TO_PAY);
    return traffic.payPromptly();
  }

  private void duringTrade(Runnable operation) {
    CompletionStage<Void> payments = trade();
    operation.run();
    get(payments);
  }

  /** Stops the only node, and returns its build. */
  private Build stopDuringTrade() {
    Build build = shop.newest().build;
    get(trade());
    shop.stopOldest();
    return build;
  }
}

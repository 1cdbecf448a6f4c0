// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static io.holdfast.internal.subscription.control.ModelRows.now;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.RejectedException;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.subscription.control.World.Rule;
import io.holdfast.internal.subscription.handler.LedgerRows;
import io.holdfast.internal.subscription.names.SubscriptionNames;
import io.holdfast.internal.subscriptionstore.Retirement;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Renames and deletes the subscription, with calls that overlap, freeze and crash. The model's
 * database knows no names; live tests cover its rows.
 */
final class SimulatedOperator implements LedgerRows {
  private static final String NEW_NAME = "renamed";
  private static final int MAX_CALLS = 100;

  private final SubscriptionHistory history;
  private final World world;
  private final ModelRows rows;

  /** Until then, a late call of the renaming may be at work. */
  private long renamingUntil;

  SimulatedOperator(SubscriptionHistory history) {
    this.history = history;
    this.world = history.world;
    this.rows = history.rows;
  }

  private CompletableFuture<Optional<Throwable>> call(
      World.Machine machine, Function<SubscriptionNames, CompletionStage<Void>> change) {
    return change
        .apply(
            new SubscriptionNames(
                rows.from(machine), machine.clocks, world::newId, Optional.of(this)))
        .handle((done, failure) -> Optional.ofNullable(failure).map(Stages::unwrap))
        .toCompletableFuture();
  }

  private boolean isRetired() {
    return Retirement.in(rows.definition().build()).isPresent();
  }

  /** Returns false if a change of the number of instances is in the way. */
  boolean rename(Runnable meanwhile) {
    String old = rows.name;
    for (int calls = 0; calls < MAX_CALLS && world.violation().isEmpty(); calls++) {
      meanwhile.run();
      World.Machine twin = world.new Machine();
      var _ = call(twin, names -> names.rename(old, NEW_NAME));
      int frozenUntil = 1_500 + world.random.nextInt(20_000);
      world.outside.later(world.random.nextInt(1_500), twin::freeze);
      world.outside.later(frozenUntil, world.oneIn(2) ? twin::kill : twin::thaw);
      renamingUntil = Math.max(renamingUntil, world.millis() + frozenUntil + 5_000);
      world.run(world.random.nextInt(100));
      CompletableFuture<Optional<Throwable>> result =
          call(world.new Machine(), names -> names.rename(old, NEW_NAME));
      if (!world.run(120_000, result::isDone)) {
        break;
      } else if (result.join().isEmpty()) {
        rows.name = NEW_NAME;
        return true;
      } else if (result.join().get() instanceof RejectedException) {
        world.run(40_000); // The other calls end.
        if (!isRetired()) {
          return false;
        }
      }
      world.faultRate = calls < 5 ? world.faultRate : 0;
    }
    world.require(false, Rule.RETIRES_ITS_NAME, () -> "the renaming does not end");
    return false;
  }

  /** A second call finishes the work of one that is frozen, and the name is then used again. */
  void delete() {
    if (world.violation().isPresent()) {
      return;
    }
    String name = rows.name;
    SubscriptionStore store = rows.rows;
    boolean isAlone = renamingUntil < world.millis();
    World.Machine slow = world.new Machine();
    var _ = call(slow, names -> names.delete(name));
    world.run(10_000, this::isRetired);
    world.run(world.random.nextInt(1_000));
    slow.freeze();
    CompletableFuture<Optional<Throwable>> result =
        call(world.new Machine(), names -> names.delete(name));
    if (!world.run(60_000, result::isDone)) {
      world.require(false, Rule.RETIRES_ITS_NAME, () -> "the deletion does not end");
      return;
    }
    world.run(Math.max(3_000, renamingUntil - world.millis()));
    List<SimulatedNode> running =
        history.nodes.stream()
            .filter(node -> node.isStarted() && node.isHealthy() && !node.local.isClosed())
            .toList();
    // A late renaming may refuse the second call, or leave an offset that counts nowhere.
    boolean isClean =
        result.join().isEmpty()
            && now(store.owners(name)).isEmpty()
            && Stream.of(-1, 0, 1).allMatch(part -> now(store.parked(name, part)).isEmpty());
    world.require(
        running.isEmpty() && now(store.find(name)).isEmpty() && (isClean || !isAlone),
        Rule.RETIRES_ITS_NAME,
        () ->
            "%s left %s, %s and %s"
                .formatted(result.join(), running, now(store.find(name)), now(store.owners(name))));
    if (world.violation().isPresent()) {
      return;
    }

    now(store.register(name, 1, FeedOffset.beginning()));
    now(store.take(name, 0, world.newId()));
    slow.thaw();
    world.run(40_000);
    world.require(
        now(store.find(name)).isPresent() && now(store.owners(name)).containsKey(0),
        Rule.SPARES_THE_NEXT_SUBSCRIPTION,
        () -> "a late deletion has removed rows");
  }

  @Override
  public CompletionStage<Boolean> has(String name) {
    return completedFuture(!name.equals(NEW_NAME));
  }

  @Override
  public CompletionStage<Void> delete(Held subscription) {
    return subscription.confirm().get();
  }

  @Override
  public CompletionStage<Void> rename(Held subscription, String to) {
    return subscription.confirm().get();
  }
}

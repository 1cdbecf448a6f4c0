// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import static io.holdfast.cli.Application.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.cli.Application;
import io.holdfast.cli.upgrade.NodeProgram;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.DurableSubscriptionBuilder;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.FeedBatch;
import io.holdfast.eventstore.subscription.FeedEventHandler;
import io.holdfast.eventstore.subscription.ParkEventException;
import io.holdfast.eventstore.subscription.SubscriptionStatus;
import io.holdfast.eventstore.subscription.TransactionalFeedHandler;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.subscription.control.SubscriptionProbes;
import io.holdfast.test.Patience;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/**
 * The kept subscriptions that were rescaled, renamed, interrupted and paused, that have parked a
 * stream or a part of an event, or whose handler stores its own offset.
 */
record KeptReadModels(KeptScene scene) implements KeptPart {
  /** Events that fail are still retried when the keyspace is kept. */
  private static final String PATIENT = "holdfast.subscription.max-attempts = 1000";

  /** Their ids are so long that an annotation of them needs a page. */
  private static final List<String> WALLETS =
      IntStream.range(0, 12).mapToObj(n -> "Wallet|" + "w".repeat(400) + n).toList();

  private static final String BACKUP = "offset-of-wallets";

  /** A database with one offset. */
  private static final class Database implements TransactionalFeedHandler {
    final List<String> applied = new CopyOnWriteArrayList<>();
    volatile Optional<String> offset = Optional.empty();
    volatile boolean parks;

    @Override
    public CompletionStage<Optional<String>> offset(int instance) {
      return completedFuture(offset);
    }

    @Override
    public synchronized CompletionStage<?> handle(FeedBatch batch) {
      FeedBatch.OffsetChange change = batch.offset().orElseThrow();
      if (!change.before().equals(offset)) {
        return failedFuture(new IllegalStateException("another offset is stored"));
      } else if (parks && !batch.events().isEmpty()) {
        return failedFuture(new ParkEventException("a bug"));
      }
      batch.events().forEach(item -> applied.add(item.event().streamId()));
      offset = Optional.of(change.after());
      return completedFuture(true);
    }
  }

  @Override
  public void write() throws Exception {
    try (Application node = scene.start(PATIENT)) {
      writeParcels(node);
      writeWallets(node);
      get(node.store().append(AppendEventInput.of("Couple|1", "Pair", Map.of())));
      DurableSubscription couples =
          followCouples(node, item -> item.last() ? completedFuture(true) : parked());
      get(SubscriptionProbes.of(couples).awaitPassed(Patience.LIMIT));
    }
  }

  private void writeParcels(Application node) throws Exception {
    node.append("Parcel|handled", 1);
    node.append("Parcel|parked", 2);
    FeedEventHandler faulty =
        item ->
            switch (item.event().streamId()) {
              case "Parcel|parked" -> parked();
              case "Parcel|retried" -> failedFuture(new IllegalStateException("an outage"));
              default -> completedFuture(true);
            };
    DurableSubscription former = get(followParcels(node, "former-parcels", faulty));
    get(SubscriptionProbes.of(former).awaitPassed(Patience.LIMIT));
    get(former.rescale(2));
    get(former.stop());
    get(DurableSubscription.rename(node.store(), "former-parcels", "parcels"));

    DurableSubscription parcels = get(followParcels(node, "parcels", faulty));
    node.append("Parcel|retried", 1);
    scene.awaitIn("parked_events", "\"attempts\": -");
    get(parcels.interrupt());
    get(parcels.pause());
    get(parcels.stop());
  }

  /** The database is backed up after one replay. The other events are replayed after that. */
  private void writeWallets(Application node) throws Exception {
    for (String wallet : WALLETS) {
      node.append(wallet, 1);
    }
    Database database = new Database();
    database.parks = true;
    DurableSubscription wallets = followWallets(node, database);
    await().until(() -> get(wallets.parked()).size() == WALLETS.size());
    get(SubscriptionProbes.of(wallets).awaitPassed(Patience.LIMIT));
    database.parks = false;
    get(wallets.replayParked(List.of(parkedIn(wallets, WALLETS.get(0)))));
    String backup = database.offset.orElseThrow();
    assertThat(backup).contains("#owed:", "~1.", "#parked:");
    get(KeptHistory.states(node).upsertObject(BACKUP, 1, backup, ""));
    get(wallets.discardParked(parkedIn(wallets, WALLETS.get(1))));
    assertThat(get(wallets.replayParked()).failed()).isZero();
    get(wallets.stop());
  }

  @Override
  public void assertGoesOn() throws Exception {
    try (Application node = scene.start(PATIENT)) {
      assertParcelsGoOn(node);

      Database restored = new Database();
      restored.offset = get(KeptHistory.states(node).getObject(BACKUP)).value();
      DurableSubscription wallets = followWallets(node, restored);
      await().until(() -> restored.applied.size() >= WALLETS.size() - 2);
      get(wallets.awaitCaughtUp(Patience.LIMIT));
      assertThat(restored.applied)
          .containsExactlyInAnyOrderElementsOf(WALLETS.subList(2, WALLETS.size()));

      List<String> parts = new CopyOnWriteArrayList<>();
      DurableSubscription couples =
          followCouples(node, item -> completedFuture(parts.add(item.event().type())));
      get(couples.replayParked());
      get(couples.awaitCaughtUp(Patience.LIMIT));
      assertThat(parts).containsExactly("Bad");
    }
  }

  private static void assertParcelsGoOn(Application node) throws Exception {
    List<String> handled = new CopyOnWriteArrayList<>();
    FeedEventHandler handler =
        item ->
            completedFuture(handled.add(item.event().streamId() + " " + item.event().version()));
    assertThatThrownBy(() -> get(followParcels(node, "former-parcels", handler)))
        .hasMessageContaining("renamed to 'parcels'");
    DurableSubscription parcels = get(followParcels(node, "parcels", handler));
    SubscriptionStatus status = get(parcels.status());
    assertThat(status.paused()).isTrue();
    assertThat(status.instances()).hasSize(2);

    node.append("Parcel|parked", 1);
    get(parcels.resume());
    await().until(() -> handled.contains("Parcel|retried 1"));
    get(SubscriptionProbes.of(parcels).awaitPassed(Patience.LIMIT));
    assertThat(handled).containsExactly("Parcel|retried 1");
    get(parcels.replayParked());
    assertThat(handled)
        .containsExactly(
            "Parcel|retried 1", "Parcel|parked 1", "Parcel|parked 2", "Parcel|parked 3");
  }

  private static CompletionStage<DurableSubscription> followParcels(
      Application node, String name, FeedEventHandler handler) {
    return named(name, "Parcel", FailurePolicy.parkStream()).start(node.store(), handler).started();
  }

  private static DurableSubscription followWallets(Application node, Database database)
      throws Exception {
    return get(
        named("wallets", "Wallet", FailurePolicy.parkEvent())
            .startInTransactions(node.store(), /* maxEvents= */ 1, database)
            .started());
  }

  private static DurableSubscription followCouples(Application node, FeedEventHandler handler)
      throws Exception {
    EventStore store =
        EventStore.builder(node.system()).serializer(NodeProgram.splitting()).start();
    return get(
        named("couples", "Couple", FailurePolicy.parkEvent()).start(store, handler).started());
  }

  private static DurableSubscriptionBuilder named(
      String name, String entityType, FailurePolicy policy) {
    return DurableSubscription.named(name)
        .filter(FeedFilter.all().entityType(entityType))
        .onFailure(policy);
  }

  private static CompletionStage<Boolean> parked() {
    return failedFuture(new ParkEventException("a bug"));
  }

  private static ParkedEvent parkedIn(DurableSubscription subscription, String stream)
      throws Exception {
    return get(subscription.parked()).stream()
        .filter(parked -> parked.streamId().equals(stream))
        .findAny()
        .orElseThrow();
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.operations;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Polling;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.reserved.SubscriptionInstancesKeys;
import io.holdfast.internal.subscription.builds.Build;
import io.holdfast.internal.subscription.node.SubscriptionFailures;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.RequestRow;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The operator's side of one {@link StoredRequest}. Its steps never overlap. */
final class RequestSender {
  private final SubscriptionStore store;
  private final Clocks clocks;
  private final Supplier<UUID> ids;
  private final String name;
  private final StoredRequest asked;
  private final int number;

  /** Set before the acceptance is written, because a write that fails may still take effect. */
  private volatile @Nullable UUID acceptedOffer;

  private volatile @Nullable StoredRequest answer;
  private volatile @Nullable Throwable lastFailure;

  RequestSender(
      SubscriptionStore store, Clocks clocks, Supplier<UUID> ids, String name, Request request) {
    this.store = store;
    this.clocks = clocks;
    this.ids = ids;
    this.name = name;
    this.asked = new StoredRequest(ids.get(), request, StoredRequest.Step.ASKED, null, null);
    this.number = SubscriptionInstancesKeys.request(asked.id());
  }

  /** Completes with the node's answer. Failures of Cassandra are retried until the timeout. */
  <T> CompletionStage<T> send(Class<T> resultType, Duration timeout) {
    return new Polling(clocks, StoredRequest.PAUSES, timeout, Runnable::run)
        .until(clocks.now(), this::step, isAnswered -> isAnswered)
        .thenCompose(ended -> removeRow())
        .thenApply(removed ->
            Optional.ofNullable(answer).orElseThrow(() -> unanswered(timeout)).result(resultType));
  }

  private CompletionStage<Boolean> step() {
    return store
        .request(name, number)
        .thenCompose(found -> found.map(this::respondTo).orElseGet(this::ask))
        .handle((done, failure) -> {
          lastFailure = failure;
          return answer != null;
        });
  }

  private CompletionStage<Boolean> ask() {
    return acceptedOffer == null
        ? store.replaceRequest(name, number, null, asked.toRow(ids.get()))
        : completedFuture(false);
  }

  private Optional<StoredRequest> ownIn(RequestRow row) {
    return StoredRequest.in(row).filter(stored -> stored.id().equals(asked.id()));
  }

  private CompletionStage<Boolean> respondTo(RequestRow row) {
    StoredRequest stored = ownIn(row).orElse(null);
    UUID accepted = acceptedOffer;
    if (stored == null || (accepted != null && !accepted.equals(stored.offer()))) {
      return completedFuture(false);
    }
    return switch (stored.step()) {
      case ASKED -> store.read(name).thenCompose(this::announce);
      case OFFERED -> {
        acceptedOffer = stored.offer();
        yield store.replaceRequest(name, number, row.token(), stored.accepted().toRow(ids.get()));
      }
      case ACCEPTED -> completedFuture(false);
      default -> {
        answer = stored;
        yield completedFuture(true);
      }
    };
  }

  /**
   * Names the row in the definition, which nodes poll anyway. A starting node or another sender may
   * overwrite that, so it is repeated until a node makes an offer.
   */
  private CompletionStage<Boolean> announce(Subscription definition) {
    boolean isSkip = asked.request() instanceof Request.Skip;
    return Build.Stored.in(definition)
        .filter(build -> build.request() != number)
        .map(build -> build.with(ids.get(), build.lineage(), number, isSkip))
        .map(next -> store.setBuild(name, definition.build(), next.text()))
        .orElse(completedFuture(false));
  }

  /** A row that stays behind does no harm. */
  private CompletionStage<Void> removeRow() {
    return store
        .request(name, number)
        .thenCompose(found ->
            found
                .filter(row -> ownIn(row).isPresent())
                .map(row -> store.removeInstance(name, number, row.token()))
                .orElse(completedFuture(null)))
        .exceptionally(failure -> null);
  }

  private EventStoreException unanswered(Duration timeout) {
    Throwable failure = lastFailure;
    String cause =
        failure == null ? "" : ". The last failure was: " + Stages.unwrap(failure).getMessage();
    return acceptedOffer == null
        ? new UnavailableException(
            SubscriptionFailures.ALL_STREAMS,
            "subscription '%s': no node has taken the request within %s s, so it is withdrawn, and nothing was done. A node must run the subscription. If a node runs it but does not take requests, upgrade that node (docs/operations/upgrading.md)%s"
                .formatted(name, timeout.toSeconds(), cause))
        : new UnknownOutcomeException(
            SubscriptionFailures.ALL_STREAMS,
            "subscription '%s': a node has taken the request, but has not answered within %s s. It may still be working. Look at the subscription before you try again%s"
                .formatted(name, timeout.toSeconds(), cause));
  }
}

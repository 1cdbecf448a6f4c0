// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.operations;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Backoff;
import io.holdfast.internal.async.Polling;
import io.holdfast.internal.async.Retrying;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.subscription.builds.Build;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.SubscriptionFailures;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.RequestRow;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node's side of the {@linkplain StoredRequest requests} to one subscription. Thread-safe. */
public final class RequestReceiver {
  private static final Logger LOG = LoggerFactory.getLogger(RequestReceiver.class);

  /**
   * After this time without an acceptance, the sender counts as gone. Safety does not depend on it.
   */
  private static final Duration OFFER_TIMEOUT = Duration.ofSeconds(30);

  private static final int MAX_FAILURES = 20;

  /** The work on this node. */
  public interface Work {
    boolean canDo(Request request);

    CompletionStage<?> carryOut(Request request);
  }

  private final LocalSubscription local;
  private final Work work;

  /** The last announced row that needs no offer, so that an idle node does not read it again. */
  private volatile int settled;

  public RequestReceiver(LocalSubscription local, Work work) {
    this.local = local;
    this.work = work;
  }

  /** Must be called after each poll. After a failure, the next call tries again. */
  public void polled(Subscription definition) {
    int number = local.storedBuild(definition).map(Build.Stored::request).orElse(0);
    if (number != 0
        && number != settled
        && local.build().countsIn(definition)
        && !local.isNodeStopping()) {
      read(number).thenAccept(found -> offerIfAsked(number, found));
    }
  }

  private void offerIfAsked(int number, Optional<RequestRow> found) {
    StoredRequest stored = found.flatMap(StoredRequest::in).orElse(null);
    if (stored == null || stored.step() != StoredRequest.Step.ASKED) {
      settled = number;
    } else if (work.canDo(stored.request())) {
      UUID offer = local.node().ids().get();
      StoredRequest offered = stored.offered(offer);
      RequestRow row = offered.toRow(offer);
      write(number, found.orElseThrow(), row)
          .thenCompose(written -> awaitChange(number, row))
          .thenAccept(next -> {
            if (next.flatMap(StoredRequest::in).equals(Optional.of(offered.accepted()))) {
              carryOut(offered)
                  .thenAccept(answer ->
                      write(number, next.orElseThrow(), answer.toRow(local.node().ids().get())));
            } else if (next.equals(Optional.of(row))) {
              local.store().removeInstance(local.name(), number, offer);
            }
          });
    }
  }

  private CompletionStage<Optional<RequestRow>> awaitChange(int number, RequestRow own) {
    return new Polling(local.clocks(), StoredRequest.PAUSES, OFFER_TIMEOUT, Runnable::run)
        .until(
            local.clocks().now(),
            () -> retried(() -> read(number)),
            row -> !row.equals(Optional.of(own)) || local.isClosed());
  }

  private CompletionStage<StoredRequest> carryOut(StoredRequest stored) {
    LOG.info(
        "Subscription '{}' carries out an operator's request: {}",
        local.name(),
        stored.request().getClass().getSimpleName());
    return completedFuture(stored.request())
        .thenCompose(work::carryOut)
        .handle((result, failure) ->
            failure == null
                ? stored.done(result)
                : stored.failed(
                    SubscriptionFailures.of(
                        local.name(), Stages.unwrap(failure), /* isChange= */ true)));
  }

  private CompletionStage<Optional<RequestRow>> read(int number) {
    return local.store().request(local.name(), number);
  }

  private CompletionStage<Boolean> write(int number, RequestRow before, RequestRow next) {
    return retried(() -> local.store().replaceRequest(local.name(), number, before.token(), next));
  }

  private <T> CompletionStage<T> retried(Supplier<CompletionStage<T>> attempt) {
    return new Retrying(local.clocks(), Backoff.OF_WRITES)
        .run(attempt, (failures, failure) -> failures < MAX_FAILURES && !local.isClosed());
  }
}

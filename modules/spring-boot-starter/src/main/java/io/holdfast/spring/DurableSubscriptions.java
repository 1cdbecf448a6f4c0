// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.DurableSubscriptionBuilder;
import io.holdfast.eventstore.subscription.ErasureHandler;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * The durable subscriptions defined by the application's {@link EventSubscription} and {@code
 * JdbcReadModel} beans. Inject it to read the status of a subscription, to pause or reset it, or to
 * handle its parked events again. Thread-safe.
 */
public final class DurableSubscriptions {
  private static final Logger LOG = LoggerFactory.getLogger(DurableSubscriptions.class);
  private static final long WARNING_SECONDS = 30;

  private final EventStore store;
  private final ApplicationContext context;
  private final Map<String, DurableSubscription> started = new ConcurrentHashMap<>();

  DurableSubscriptions(EventStore store, ApplicationContext context) {
    this.store = store;
    this.context = context;
  }

  /**
   * Starts all of them, once, and waits for them and for the process managers.
   *
   * @param shutdown ends the wait when it completes
   * @throws IllegalStateException if two beans have one name, or if a start is refused
   * @throws IllegalArgumentException if a name or a number of instances is out of range
   */
  void start(CompletionStage<?> shutdown) {
    Set<String> names = new HashSet<>();
    for (EventSubscription bean : context.getBeanProvider(EventSubscription.class)) {
      String name = bean.name();
      DurableSubscriptionBuilder subscription =
          DurableSubscription.named(name)
              .filter(bean.filter())
              .from(bean.from())
              .instances(bean.instances())
              .onFailure(bean.onFailure());
      bean.handlerTimeout().ifPresent(subscription::handlerTimeout);
      bean.checkpointEvents().ifPresent(subscription::checkpointEvents);
      if (bean instanceof ErasureHandler callback) {
        subscription.onErased(callback);
      }
      if (bean.keepsNoPersonalData()) {
        subscription.keepsNoPersonalData();
      }
      if (bean.skipsEarlierErasures()) {
        subscription.skipEarlierErasures();
      }
      if (bean.allowsQuickTakeover()) {
        subscription.allowQuickTakeover();
      }
      if (!names.add(name)) {
        throw new IllegalStateException(
            "two beans are the subscription '%s', one of them a %s: give each a name of its own"
                .formatted(name, bean.getClass().getName()));
      }
      started.put(name, subscription.start(bean.eventSource().orElse(store), bean));
    }
    if (ClassUtils.isPresent("io.holdfast.jdbc.JdbcReadModel", context.getClassLoader())) {
      ReadModels.start(context).forEach(model -> started.put(model.name(), model));
    }
    List<DurableSubscription> awaited = new ArrayList<>(started.values());
    if (ClassUtils.isPresent("io.holdfast.workflows.Workflows", context.getClassLoader())) {
      awaited.addAll(Managers.subscriptions(context));
    }
    awaitStarted(awaited, shutdown);
  }

  /**
   * Spring waits for the result. A subscription that is still starting has no calls to wait for.
   */
  CompletableFuture<Void> stop() {
    List<CompletableFuture<Void>> running = new ArrayList<>();
    for (DurableSubscription one : started.values()) {
      CompletableFuture<Void> stopped = one.stop().toCompletableFuture();
      if (one.started().toCompletableFuture().isDone()) {
        running.add(stopped);
      }
    }
    return CompletableFuture.allOf(running.toArray(CompletableFuture[]::new));
  }

  /** Holds the web server back, so that a changed filter applies before requests append events. */
  private static void awaitStarted(List<DurableSubscription> awaited, CompletionStage<?> shutdown) {
    CompletableFuture<?>[] starts =
        awaited.stream()
            .map(one -> one.started().toCompletableFuture())
            .toArray(CompletableFuture[]::new);
    CompletableFuture<Void> all = CompletableFuture.allOf(starts);
    for (CompletableFuture<?> start : starts) {
      // A refusal does not wait for the other starts.
      var _ =
          start.handle((done, failure) -> failure != null && all.completeExceptionally(failure));
    }
    shutdown.thenRun(
        () -> all.completeExceptionally(new IllegalStateException("the application shuts down")));
    while (!endsInTime(all)) {
      LOG.warn(
          "The application waits for the start of the subscriptions {}",
          awaited.stream()
              .filter(one -> !one.started().toCompletableFuture().isDone())
              .map(DurableSubscription::name)
              .toList());
    }
  }

  private static boolean endsInTime(CompletableFuture<Void> starts) {
    try {
      starts.get(WARNING_SECONDS, TimeUnit.SECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      throw new IllegalStateException("a subscription is not started: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the wait for the subscriptions was interrupted", e);
    }
  }

  /**
   * The subscription defined by the bean with this name.
   *
   * @throws IllegalArgumentException if no bean has this {@link EventSubscription#name name}
   */
  public DurableSubscription get(String name) {
    DurableSubscription subscription = started.get(name);
    if (subscription == null) {
      throw new IllegalArgumentException(
          "no subscription '%s' is started; there are %s".formatted(name, started.keySet()));
    }
    return subscription;
  }
}

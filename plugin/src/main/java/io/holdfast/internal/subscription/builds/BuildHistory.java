// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.builds;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The builds that a subscription has had. A new build applies at once. An earlier build or filter
 * that comes back is a rollback, unless it covers the replaced build: gets and knows all its
 * events. After a rollback, events that need the replaced build {@linkplain Selection wait}.
 *
 * <p>For example, A is deployed, then B with a new event type, and then A again. A came before B,
 * so B is awaited, and events of that type are parked. If an operator accepts the rollback, the
 * type is abandoned: handlers of typed streams skip it.
 *
 * <p>Earlier releases would drop a new field, so abandoned types are one more entry of the order:
 * {@code build-type-type}, each as a hash. The entry counts only while its build is stored: a node
 * of an earlier release may store a build that knows a type again, and leave the entry as it is.
 *
 * @param order hashes of builds and of filters, the latest last
 * @param awaited each stays until a build covers it, or an operator accepts the rollback
 */
public record BuildHistory(List<String> order, List<Build> awaited) {
  /** Keeps the row small. It is enough for 50 builds. */
  private static final int MAX_ORDER = 100;

  private static final String SEPARATOR = "-";

  public static BuildHistory beginningWith(Build first) {
    return new BuildHistory(hashes(first), List.of());
  }

  private static List<String> hashes(Build build) {
    return List.of(build.filterId(), build.shortId());
  }

  /** The history after a build has replaced the stored one. */
  public BuildHistory after(Build stored, Build next) {
    boolean isEarlier =
        next.hasFilterOf(stored)
            ? cameBefore(next, stored)
            : cameBefore(next.filterId(), stored.filterId()); // even if the build itself is new
    Set<String> nextOrder = new LinkedHashSet<>(order);
    List<Build> stillAwaited = new ArrayList<>(awaited);
    if (isEarlier && !next.covers(stored)) { // a rollback
      stillAwaited.add(stored);
    }
    stillAwaited.removeIf(next::covers);
    // The build moves to the end of the order, unless it must stay before one that it awaits.
    if (stillAwaited.isEmpty()) {
      hashes(next).forEach(nextOrder::remove);
    }
    nextOrder.addAll(hashes(next));
    List<String> entries = withAbandoned(nextOrder, next, abandonedBy(stored).stream());
    return new BuildHistory(entries, stillAwaited);
  }

  /** The order's latest entries, with those types as abandoned that the build does not know. */
  private static List<String> withAbandoned(Set<String> order, Build build, Stream<String> types) {
    List<String> nextOrder = new ArrayList<>(order);
    nextOrder.removeIf(entry -> entry.contains(SEPARATOR)); // the former entry of abandoned types
    List<String> abandoned =
        types.filter(type -> !build.types().contains(type)).distinct().sorted().toList();
    if (!abandoned.isEmpty()) {
      nextOrder.add(build.shortId() + SEPARATOR + String.join(SEPARATOR, abandoned));
    }
    return nextOrder.stream().skip(Math.max(0, nextOrder.size() - MAX_ORDER)).toList();
  }

  /** The hashes of the types that only the builds of accepted rollbacks knew. */
  Set<String> abandonedBy(Build build) {
    String start = build.shortId() + SEPARATOR;
    return order.stream()
        .filter(entry -> entry.startsWith(start))
        .flatMap(entry -> Arrays.stream(entry.split(SEPARATOR, -1)).skip(1))
        .collect(Collectors.toSet());
  }

  boolean cameBefore(Build one, Build other) {
    return cameBefore(one.shortId(), other.shortId());
  }

  private boolean cameBefore(String one, String other) {
    return order.contains(one) && order.indexOf(one) < order.indexOf(other);
  }

  /** The history in which the stored build is the latest, and the awaited ones never ran. */
  BuildHistory accepting(Build stored) {
    Set<String> nextOrder = new LinkedHashSet<>(order);
    awaited.forEach(build -> hashes(build).forEach(nextOrder::remove));
    hashes(stored).forEach(nextOrder::remove);
    nextOrder.addAll(hashes(stored));
    Stream<String> types = awaited.stream().flatMap(build -> build.types().stream());
    Stream<String> abandoned = Stream.concat(abandonedBy(stored).stream(), types);
    return new BuildHistory(withAbandoned(nextOrder, stored, abandoned), List.of());
  }

  /** Stops awaiting builds. Fails with an {@link IllegalArgumentException} if none is awaited. */
  public static CompletionStage<Void> acceptRollback(SubscriptionStore store, String name) {
    return store
        .read(name)
        .thenCompose(now -> store.setBuild(name, now.build(), withRollbackAccepted(now).text()))
        .thenCompose(isStored -> isStored ? completedFuture(null) : acceptRollback(store, name));
  }

  private static Build.Stored withRollbackAccepted(Subscription now) {
    Build.Stored stored = Build.Stored.in(now).orElse(null);
    if (stored == null || stored.lineage().awaited().isEmpty()) {
      throw new IllegalArgumentException(
          "there is no rollback to accept: it is accepted already, or the old build has not taken over yet. That happens when the last new node has left");
    }
    UUID token = SubscriptionStore.newOwner(); // Makes concurrent conditional writes fail.
    BuildHistory history = stored.lineage().accepting(stored.build());
    return stored.with(token, history, stored.request(), /* isSkip= */ false);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.internal.subscription.store.SubscriptionStore;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The builds that a subscription has had. Their order tells a rollback from a change on purpose: a
 * build or filter that comes back awaits the build that it replaces, and {@linkplain Selection
 * defers} events for it. A new one applies at once.
 *
 * @param order hashes of builds and of filters, the latest last
 * @param awaited each stays until a build covers it, or an operator accepts the rollback
 * @param abandoned hashes of the types that only the builds of accepted rollbacks knew
 */
public record Lineage(
    List<String> order,
    List<Build> awaited,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Set<String> abandoned) {
  /** Keeps the row small. It is enough for 50 builds. */
  private static final int MAX_ORDER = 100;

  public Lineage {
    abandoned = Objects.requireNonNullElse(abandoned, Set.of()); // Most rows lack it.
  }

  public static Lineage beginningWith(Build first) {
    return new Lineage(hashes(first), List.of(), Set.of());
  }

  private static List<String> hashes(Build build) {
    return List.of(build.filterId(), build.shortId());
  }

  /** The lineage after a build has replaced the stored one. */
  public Lineage after(Build stored, Build next) {
    boolean isBack =
        !next.covers(stored)
            && (next.hasFilterOf(stored)
                ? cameBefore(next, stored)
                : cameBefore(next.filterId(), stored.filterId()));
    Set<String> all = new LinkedHashSet<>(order);
    List<Build> open = new ArrayList<>(awaited);
    if (isBack) {
      open.add(stored);
    }
    open.removeIf(next::covers);
    if (open.isEmpty()) {
      hashes(next).forEach(all::remove);
    }
    all.addAll(hashes(next));
    return new Lineage(
        all.stream().skip(Math.max(0, all.size() - MAX_ORDER)).toList(),
        open,
        unknownTo(next, abandoned.stream()));
  }

  private static Set<String> unknownTo(Build build, Stream<String> types) {
    return types
        .filter(type -> !build.types().contains(type))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  boolean hasAbandoned(String type) {
    return abandoned.contains(Build.typeHash(type, 1));
  }

  boolean cameBefore(Build one, Build other) {
    return cameBefore(one.shortId(), other.shortId());
  }

  private boolean cameBefore(String one, String other) {
    return order.contains(one) && order.indexOf(one) < order.indexOf(other);
  }

  /**
   * The lineage in which the stored build is the latest, and the awaited ones were never started.
   */
  Lineage accepting(Build stored) {
    Set<String> all = new LinkedHashSet<>(order);
    awaited.forEach(build -> hashes(build).forEach(all::remove));
    hashes(stored).forEach(all::remove);
    all.addAll(hashes(stored));
    return new Lineage(
        List.copyOf(all),
        List.of(),
        unknownTo(
            stored,
            Stream.concat(
                abandoned.stream(), awaited.stream().flatMap(build -> build.types().stream()))));
  }

  /** Stops awaiting builds. Fails with an {@link IllegalArgumentException} if none is awaited. */
  public static CompletionStage<Void> acceptRollback(SubscriptionStore store, String name) {
    return store
        .read(name)
        .thenCompose(
            now -> {
              Build.Stored stored =
                  Optional.ofNullable(now.build())
                      .map(Build.Stored::parse)
                      .filter(found -> !found.lineage().awaited().isEmpty())
                      .orElseThrow(
                          () ->
                              new IllegalArgumentException(
                                  "there is no rollback to accept: it is accepted already, or the old build has not taken over yet. That happens when the last new node has left"));
              return store.setBuild(
                  name,
                  now.build(),
                  new Build.Stored(
                          stored.build(),
                          stored.node(),
                          stored.phase(),
                          SubscriptionStore.newOwner(),
                          stored.lineage().accepting(stored.build()),
                          stored.hasLedger())
                      .text());
            })
        .thenCompose(isStored -> isStored ? completedFuture(null) : acceptRollback(store, name));
  }
}

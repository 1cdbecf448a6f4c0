// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.progress;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.internal.workflows.common.Host;
import io.holdfast.internal.workflows.process.Definition;
import io.holdfast.internal.workflows.process.Routing;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Refuses a new manager that would act on the store's past, unless it says where it begins. It may
 * only have been renamed, and would then repeat all its commands.
 *
 * @param serviceBeganMillis later events are requests that have come before the manager runs
 * @param hasPeers whether the cluster has other nodes
 */
public record FirstStart(
    Definition<?, ?> definition,
    Routing routing,
    Host host,
    long serviceBeganMillis,
    BooleanSupplier hasPeers) {
  /** In a store this young, another node may have taken requests, and be about to start it. */
  private static final Duration YOUNG = Duration.ofMinutes(1);

  private record Found(String description, long timestamp) {}

  /** Call this only while the manager's subscription does not exist. It stores nothing. */
  public CompletionStage<?> check() {
    if (definition.from().isPresent()
        || Destination.internalsOf(store()).config().isEmpty()) { // A test in memory.
      return completedFuture(true);
    }
    return hasBookkeeping()
        .thenCompose(has ->
            has
                ? completedFuture(Optional.<Found>empty())
                : first(routing.filter(), it -> it.filter(this::isPastInput).isPresent()))
        .thenCompose(past -> past.map(this::refuseUnlessItHasRun).orElse(completedFuture(null)));
  }

  private EventStore store() {
    return routing.processes().store();
  }

  private CompletionStage<Boolean> hasBookkeeping() {
    String name = definition.storedName();
    return store()
        .getStreamVersions(List.of(FormerMarks.streamOf(name), name + ProgressLog.SUFFIX))
        .thenApply(versions -> versions.values().stream().anyMatch(version -> version > 0));
  }

  private boolean isPastInput(StreamDomainEvent<?> event) {
    return event.timestamp() < serviceBeganMillis
        && routing
            .inputOf(event.streamId(), event.payload())
            .filter(definition.manager()::reactsTo)
            .isPresent();
  }

  /** Release 186bd455 stored only the streams of processes. */
  private CompletionStage<Void> refuseUnlessItHasRun(Found past) {
    return first(routing.processes().filter(), _ -> true)
        .thenAccept(step -> {
          if (step.isPresent()) {
            return;
          }
          String problem =
              ("process manager '%s' has never run as '%s', and would act on earlier events, such as %s."
                      + " If it is renamed, add storedAs with its first name. Otherwise add"
                      + " from(FeedOffset.since(Instant.parse(\"%s\"))) to begin at this node's start, or"
                      + " from(FeedOffset.beginning()) to act on them")
                  .formatted(
                      definition.name(),
                      definition.storedName(),
                      past.description(),
                      Instant.ofEpochMilli(serviceBeganMillis));
          boolean isYoung = System.currentTimeMillis() - past.timestamp() < YOUNG.toMillis();
          throw isYoung && hasPeers.getAsBoolean()
              ? new UnavailableException("*", "unless another node starts it first, " + problem)
              : new RejectedException("*", problem);
        });
  }

  /** Names the first event of the feed that passes a test. */
  private CompletionStage<Optional<Found>> first(
      FeedFilter filter, Predicate<Optional<StreamDomainEvent<?>>> test) {
    List<Found> found = new ArrayList<>();
    Host.Visitor visitor =
        (stream, version, event) -> {
          if (host.isStopped()) {
            throw new UnavailableException("*", "the manager has stopped on this node");
          } else if (test.test(event)) {
            long timestamp = event.map(StreamDomainEvent::timestamp).orElse(0L);
            found.add(new Found("event %s of stream '%s'".formatted(version, stream), timestamp));
          }
          return found.isEmpty();
        };
    return host.scan(filter, FeedOffset.beginning(), visitor)
        .thenApply(_ -> found.stream().findFirst());
  }
}

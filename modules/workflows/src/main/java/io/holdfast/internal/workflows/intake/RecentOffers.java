// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.intake;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.internal.workflows.common.BoundedMap;
import io.holdfast.internal.workflows.common.Lanes;
import io.holdfast.internal.workflows.progress.Offer;
import io.holdfast.internal.workflows.progress.ProgressLog;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * An index of the last 100,000 inputs in the {@link ProgressLog}. It reads nothing until it is
 * used. Thread-safe.
 */
final class RecentOffers {
  private static final int MAX_INPUTS = 100_000;
  private static final int LATEST_INPUTS = 2_000;

  private final ProgressLog log;
  private final Lanes oneAtATime;
  private final Map<String, List<Offer>> byInput = BoundedMap.of(MAX_INPUTS);
  private volatile long readTo;
  private volatile boolean hasRead;

  RecentOffers(ProgressLog log, Executor executor) {
    this.log = log;
    this.oneAtATime = new Lanes(1, executor);
  }

  /** Adds the offers that were stored before the call, by any node. */
  CompletionStage<Void> catchUp() {
    return read(MAX_INPUTS);
  }

  /**
   * Adds the offers that a crash may repeat. A new build may give their events to other processes.
   */
  CompletionStage<Void> readLatestOnce() {
    return hasRead ? completedFuture(null) : read(LATEST_INPUTS);
  }

  private CompletionStage<Void> read(int limit) {
    Deque<Offer> added = new ArrayDeque<>();
    AtomicLong last = new AtomicLong();
    Function<StreamDomainEvent<?>, CompletionStage<Boolean>> collect =
        record -> {
          last.accumulateAndGet(record.version(), Math::max);
          ProgressLog.offersIn(record).forEach(added::addFirst);
          return completedFuture(added.size() < limit);
        };
    return oneAtATime.run(
        "",
        () ->
            log.read(ReadStreamOptions.all().fromVersion(readTo + 1).reversed(), collect)
                .thenRun(() -> {
                  for (Offer offer : added) {
                    byInput.put(
                        offer.inputId(),
                        Stream.concat(of(offer.inputId()).stream(), Stream.of(offer))
                            .distinct()
                            .toList());
                  }
                  hasRead = true;
                  if (limit == MAX_INPUTS) {
                    readTo = last.accumulateAndGet(readTo, Math::max);
                  }
                }));
  }

  List<Offer> matching(Predicate<Offer> isWanted) {
    List<Offer> found = new ArrayList<>();
    byInput.forEach((id, offers) -> offers.stream().filter(isWanted).forEach(found::add));
    return found;
  }

  List<Offer> of(String inputId) {
    return byInput.getOrDefault(inputId, List.of());
  }
}

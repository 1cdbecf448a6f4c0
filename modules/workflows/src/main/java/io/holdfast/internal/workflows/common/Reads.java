// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.common;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.StreamDomainEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;

/** Reads of streams that may take several pages. */
public final class Reads {
  private static final long PAGE_BYTES = 2 << 20;

  private Reads() {}

  /** Passes on one page after the other, until the range ends or {@code goesOn} returns false. */
  public static CompletionStage<Void> pages(
      EventStore store, String id, ReadStreamOptions range, Predicate<ReadStreamResult> goesOn) {
    return eachPage(store, id, range, page -> completedFuture(goesOn.test(page)));
  }

  public static CompletionStage<Void> eachPage(
      EventStore store,
      String id,
      ReadStreamOptions range,
      Function<ReadStreamResult, CompletionStage<Boolean>> goesOn) {
    AtomicReference<ReadStreamOptions> rest = new AtomicReference<>(range);
    return Loop.whileTrue(() ->
        store
            .readStream(id, requireNonNull(rest.get()), PAGE_BYTES)
            .thenCompose(page -> {
              page.continueFrom().ifPresent(next -> rest.set(from(range, next)));
              return goesOn.apply(page).thenApply(more -> more && page.continueFrom().isPresent());
            }));
  }

  private static ReadStreamOptions from(ReadStreamOptions range, long next) {
    return range.reverse() ? range.toVersion(next) : range.fromVersion(next);
  }

  public static CompletionStage<List<StreamDomainEvent<?>>> all(
      EventStore store, String id, ReadStreamOptions range) {
    List<StreamDomainEvent<?>> events = new ArrayList<>();
    Predicate<ReadStreamResult> keep =
        page -> {
          events.addAll(page.events());
          return true;
        };
    return pages(store, id, range, keep).thenApply(done -> events);
  }

  public static ReadStreamOptions versions(long from, long to) {
    return ReadStreamOptions.all().fromVersion(from).toVersion(to);
  }
}

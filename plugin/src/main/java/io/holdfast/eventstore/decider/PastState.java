// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnreadableEventException;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.eventstore.StoreView;
import io.holdfast.internal.eventstore.reading.StreamPages;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/** Folds a stream up to a version or a time, for {@link CommandService#loadAt}. Use it once. */
final class PastState<S, E> {
  private static final int PAGE_EVENTS = 1_000;

  private final EventStore store;
  private final WholeStream<?, S, E> whole;
  private final String streamId;
  private final StreamInfo stream;
  private final long lastVersion;
  private final Instant time;
  private DecisionModel<S> model;
  private boolean hasEvents;

  private PastState(
      EventStore store,
      WholeStream<?, S, E> whole,
      String streamId,
      StreamInfo stream,
      long lastVersion,
      Instant time) {
    if (lastVersion < 0 || lastVersion > stream.version()) {
      throw new RejectedException(
          streamId,
          "stream '%s' has no version %s; choose one of 0–%s"
              .formatted(streamId, lastVersion, stream.version()));
    }
    this.store = store;
    this.whole = whole;
    this.streamId = streamId;
    this.stream = stream;
    this.lastVersion = lastVersion;
    this.time = time;
    this.model = lastVersion > 0 ? whole.initialModel().before(stream) : whole.initialModel();
  }

  static <S, E> CompletionStage<Decided<S, E>> load(
      CommandService<?, S, E> service, String givenId, OptionalLong version, Instant time) {
    WholeStream<?, S, E> whole = service.wholeStream();
    EventStore store = StoreView.of(service.store).store();
    return Stages.unwrapped(
        completedFuture(requireNonNull(givenId, "streamId"))
            .thenApply(service::streamId)
            .thenCompose(id ->
                store
                    .getStreamInfo(id)
                    .thenApply(stream ->
                        new PastState<>(
                            store, whole, id, stream, version.orElse(stream.version()), time)))
            .thenCompose(PastState::foldAll));
  }

  private CompletionStage<Decided<S, E>> foldAll() {
    return foldFrom(Math.max(1, stream.firstVersion()));
  }

  private CompletionStage<Decided<S, E>> foldFrom(long next) {
    return next > lastVersion ? completedFuture(result(lastVersion)) : foldPage(next, lastVersion);
  }

  private CompletionStage<Decided<S, E>> foldPage(long from, long to) {
    var range = ReadStreamOptions.all().fromVersion(from).toVersion(to).limit(PAGE_EVENTS);
    return store
        .readStream(streamId, range, StreamPages.PAGE_BYTES)
        .handle(
            (page, failure) -> failure == null ? fold(from, page) : foldBefore(failure, from, to))
        .thenCompose(rest -> rest);
  }

  /** An unreadable event matters only if the wanted state includes it. */
  private CompletionStage<Decided<S, E>> foldBefore(Throwable failure, long from, long to) {
    if (Stages.unwrap(failure) instanceof UnreadableEventException event && event.version() <= to) {
      if (event.version() > from) {
        return foldPage(from, event.version() - 1);
      } else if (event.recordedAt().filter(time::isBefore).isPresent()) {
        return completedFuture(result(from - 1));
      }
    }
    return failedFuture(failure);
  }

  private CompletionStage<Decided<S, E>> fold(long from, ReadStreamResult page) {
    if (page.stream().firstVersion() > from) {
      throw new UnavailableException(
          streamId,
          "events of stream '%s' were deleted during the read; try again".formatted(streamId),
          null);
    } else if (stream.truncatedTo() == 0 && page.stream().truncatedTo() >= from) {
      // Only a read shows that events are beyond maxAge.
      return new PastState<>(store, whole, streamId, page.stream(), lastVersion, time).foldAll();
    }
    List<StreamDomainEvent<?>> events =
        page.events().stream().takeWhile(event -> !event.recordedAt().isAfter(time)).toList();
    model = model.afterAll(events);
    hasEvents |= !events.isEmpty();
    return events.size() < page.events().size()
        ? completedFuture(result(page.events().get(events.size()).version() - 1))
        : foldFrom(page.readTo() + 1);
  }

  private Decided<S, E> result(long version) {
    boolean mayLackEvents = stream.firstVersion() > 1 || stream.metadata().maxAge().isPresent();
    if (version > 0 && !hasEvents && mayLackEvents) {
      throw new RejectedException(
          streamId,
          "the events of stream '%s' up to version %s are deleted or expired, so that state is unknown; choose a later one"
              .formatted(streamId, version));
    }
    return new Decided<>(List.of(), model.state(), version);
  }
}

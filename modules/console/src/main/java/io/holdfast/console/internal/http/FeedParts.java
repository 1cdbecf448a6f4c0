// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import static java.util.Objects.requireNonNull;

import io.holdfast.console.internal.http.UnreadableEvents.Unreadable;
import io.holdfast.eventstore.DamagedDataException;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.UnreadableEventException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.pekko.PortableCalls;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.Graph;
import org.apache.pekko.stream.SourceShape;
import org.apache.pekko.stream.javadsl.Source;

/** Reads parts of the feed at a limited cost. Thread-safe. */
public final class FeedParts {
  /** The stream that a failure names if a writer log is damaged, which no filter avoids. */
  private static final String DAMAGED_LOG = "*";

  private final ActorSystem<?> system;
  private final EventStore store;
  private final Duration maxTime;

  /**
   * @param maxTime how long one read may take
   */
  public FeedParts(ActorSystem<?> system, EventStore store, Duration maxTime) {
    this.system = system;
    this.store = store;
    this.maxTime = maxTime;
  }

  /**
   * The events that match a filter, up to an end.
   *
   * @param end the time of the end; {@link Instant#MAX} for the end of the feed
   * @param isAfter recognizes the first event after the end
   */
  public record Range(FeedFilter filter, Instant end, Predicate<StreamDomainEvent<?>> isAfter) {
    /** All events until now. */
    static Range all() {
      return untilNow(FeedFilter.all());
    }

    public static Range untilNow(FeedFilter filter) {
      return new Range(filter, Instant.MAX, event -> false);
    }
  }

  /**
   * The result of reading a part of the feed.
   *
   * @param events how many events, with those that cannot be read
   * @param offset the place after them
   * @param isEnd whether there are no more events. It is false after a timeout
   */
  public record Part(int events, FeedOffset offset, boolean isEnd) {}

  private sealed interface Item {}

  private record Read(StreamDomainEvent<?> event, FeedOffset offset) implements Item {}

  private record Skipped(Unreadable event, FeedOffset offset) implements Item {}

  private record End() implements Item {}

  /**
   * Reads events until there are no more, there are {@code maxEvents}, or some seconds are over.
   *
   * @param each is called for one event after the other, on any thread
   * @param unreadable gets the events that cannot be read. The read continues after them
   * @return fails if not a single event can be read in time, although there may be some
   */
  public CompletionStage<Part> read(
      Range range,
      FeedOffset from,
      int maxEvents,
      Consumer<StreamDomainEvent<?>> each,
      UnreadableEvents unreadable) {
    return items(range.filter(), from)
        .takeWhile(item -> !(item instanceof Read read && range.isAfter().test(read.event())))
        .concatLazy(Source.<Item>single(new End()))
        .take(maxEvents)
        .takeWithin(maxTime)
        .runFold(
            new Part(0, from, false),
            (part, item) -> {
              if (item instanceof Read read) {
                each.accept(read.event());
                return new Part(part.events() + 1, read.offset(), false);
              } else if (item instanceof Skipped skipped) {
                unreadable.add(skipped.event());
                return new Part(part.events() + 1, skipped.offset(), false);
              }
              return new Part(part.events(), part.offset(), true);
            },
            system)
        .thenApply(part -> {
          if (part.events() == 0 && !part.isEnd()) {
            throw tooSlow();
          }
          return part;
        });
  }

  Duration maxTime() {
    return maxTime;
  }

  /** The problem of a read that did not get far enough for an answer. */
  public Problem tooSlow() {
    return Problem.of(
            503,
            "unavailable",
            String.format(
                Locale.ROOT,
                "the events were not read within %,d ms (the setting search-time); the node or Cassandra is busy: try again",
                maxTime.toMillis()))
        .retryAfter(1);
  }

  private Source<Item, NotUsed> items(FeedFilter filter, FeedOffset from) {
    AtomicReference<FeedOffset> last = new AtomicReference<>(from);
    return store
        .readAll(filter, from)
        .<Item>map(next -> {
          last.set(next.offset());
          return new Read(next.event(), next.offset());
        })
        .recoverWithRetries(
            1,
            PortableCalls.<Throwable, Throwable, Graph<SourceShape<Item>, NotUsed>>partial(
                Throwable.class,
                FeedParts::canSkip,
                failure -> after(failure, filter, requireNonNull(last.get()))));
  }

  private static boolean canSkip(Throwable failure) {
    return failure instanceof UnreadableEventException
        || (failure instanceof DamagedDataException damage
            && !damage.streamId().equals(DAMAGED_LOG));
  }

  private Source<Item, NotUsed> after(Throwable failure, FeedFilter filter, FeedOffset last) {
    Problem problem = Failures.problem(failure);
    if (failure instanceof UnreadableEventException event) {
      return skip(
          filter,
          new Unreadable(event.streamId(), event.version(), problem),
          event.offset().orElseThrow());
    }
    String streamId = ((DamagedDataException) failure).streamId();
    return skip(filter.exceptStream(streamId), new Unreadable(streamId, 0, problem), last);
  }

  private Source<Item, NotUsed> skip(FeedFilter filter, Unreadable event, FeedOffset after) {
    return Source.<Item>single(new Skipped(event, after)).concatLazy(items(filter, after));
  }

  /**
   * Finds where the last events of a range begin; see {@link EventStore#findLatest}.
   *
   * @return a time; empty for the beginning of the feed
   */
  public CompletionStage<Optional<Instant>> findLast(Range range, int events) {
    return store.findLatest(range.filter(), range.end(), events);
  }

  /** The offset of a result of {@link #findLast}. */
  public static FeedOffset offset(Optional<Instant> begin) {
    return begin.map(FeedOffset::since).orElse(FeedOffset.beginning());
  }
}

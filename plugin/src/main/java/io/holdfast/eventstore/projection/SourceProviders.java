// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.projection;

import static java.util.Objects.requireNonNull;

import io.holdfast.feed.FeedOffset;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.projection.javadsl.SourceProvider;
import org.apache.pekko.stream.javadsl.Source;
import scala.Function0;
import scala.Option;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;

/** Adapts source providers of Pekko Projection that read Holdfast's feed. */
public final class SourceProviders {
  private SourceProviders() {}

  /**
   * Wraps a provider so that a projection without a stored offset begins at the given one.
   *
   * @param from for example the {@linkplain FeedOffset#merge merged} offsets of the previous
   *     ranges, or the offset that {@code holdfast import} has printed
   */
  public static <E> SourceProvider<Offset, E> beginningAt(
      FeedOffset from, SourceProvider<Offset, E> events) {
    requireNonNull(from, "from");
    requireNonNull(events, "events");
    return new SourceProvider<>() {
      @Override
      public CompletionStage<Source<E, NotUsed>> source(
          Supplier<CompletionStage<Optional<Offset>>> stored) {
        return events.source(() -> stored.get().thenApply(own -> Optional.of(own.orElse(from))));
      }

      @Override
      public Offset extractOffset(E envelope) {
        return events.extractOffset(envelope);
      }

      @Override
      public long extractCreationTime(E envelope) {
        return events.extractCreationTime(envelope);
      }
    };
  }

  /** The same for a provider of the Scala API. */
  public static <E> org.apache.pekko.projection.scaladsl.SourceProvider<Offset, E> beginningAt(
      FeedOffset from, org.apache.pekko.projection.scaladsl.SourceProvider<Offset, E> events) {
    return new ForScala<>(requireNonNull(from, "from"), requireNonNull(events, "events"));
  }

  private record ForScala<E>(
      FeedOffset from, org.apache.pekko.projection.scaladsl.SourceProvider<Offset, E> events)
      implements org.apache.pekko.projection.scaladsl.SourceProvider<Offset, E> {
    @Override
    public Future<org.apache.pekko.stream.scaladsl.Source<E, NotUsed>> source(
        Function0<Future<Option<Offset>>> stored) {
      return events.source(
          () -> stored.apply().map(this::orFrom, ExecutionContext.parasitic$.MODULE$));
    }

    private Option<Offset> orFrom(Option<Offset> own) {
      return own.isDefined() ? own : Option.apply(from);
    }

    @Override
    public Offset extractOffset(E envelope) {
      return events.extractOffset(envelope);
    }

    @Override
    public long extractCreationTime(E envelope) {
      return events.extractCreationTime(envelope);
    }
  }
}

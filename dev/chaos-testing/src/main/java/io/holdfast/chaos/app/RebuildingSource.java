// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.app;

import io.holdfast.feed.ExpiredOffsetException;
import io.holdfast.feed.FeedOffset;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.projection.javadsl.SourceProvider;
import org.apache.pekko.stream.javadsl.Source;

/** The source of a projection. It begins again with the streams if its offset has expired. */
final class RebuildingSource extends SourceProvider<Offset, EventEnvelope<Object>> {
  private final SourceProvider<Offset, EventEnvelope<Object>> events;
  private final Runnable onExpiry;

  RebuildingSource(SourceProvider<Offset, EventEnvelope<Object>> events, Runnable onExpiry) {
    this.events = events;
    this.onExpiry = onExpiry;
  }

  @Override
  public CompletionStage<Source<EventEnvelope<Object>, NotUsed>> source(
      Supplier<CompletionStage<Optional<Offset>>> offset) {
    return events
        .source(offset)
        .thenApply(
            source -> source.recoverWithRetries(1, ExpiredOffsetException.class, this::rebuild));
  }

  private Source<EventEnvelope<Object>, NotUsed> rebuild() {
    onExpiry.run();
    return Source.completionStageSource(
            events.source(
                () -> CompletableFuture.completedFuture(Optional.of(FeedOffset.streamsFirst()))))
        .mapMaterializedValue(started -> NotUsed.getInstance());
  }

  @Override
  public Offset extractOffset(EventEnvelope<Object> envelope) {
    return events.extractOffset(envelope);
  }

  @Override
  public long extractCreationTime(EventEnvelope<Object> envelope) {
    return events.extractCreationTime(envelope);
  }
}

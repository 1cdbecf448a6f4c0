// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.reading;

import io.holdfast.internal.eventstore.codec.EventCodec;
import io.holdfast.internal.query.MapConcat;
import io.holdfast.internal.query.StreamReader.VersionedEvent;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.Supervision;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Decodes the events of a Pekko Streams source in two separate stages. {@link #withKeys} loads the
 * encryption keys, and {@link #decode} deserializes. Only the first stage uses storage, so a caller
 * can restart it after a transient failure without also retrying an unreadable event.
 */
public record DecodedSources(EventCodec codec) {
  /** How many events may wait for their encryption keys at a time. */
  private static final int MAX_AHEAD = 16;

  /** An item, and a codec that can decode it. */
  record Ready<I>(I item, EventCodec codec) {}

  /**
   * The first step: waits until each item can be decoded without blocking, and keeps their order.
   * An encrypted event waits for its key. An event of a persistent actor waits until Pekko has
   * deserialized it, which may be asynchronous. A store with neither kind does not wait.
   *
   * @param event extracts the stored event from an item
   */
  <I> Source<Ready<I>, NotUsed> withKeys(
      Source<I, NotUsed> items, Function<I, VersionedEvent> event) {
    return codec.isReady()
        ? items.map(item -> new Ready<>(item, codec))
        : items.via(
            Flow.<I>create()
                .mapAsync(
                    MAX_AHEAD,
                    item ->
                        codec
                            .toDecode(List.of(event.apply(item)))
                            .thenApply(ready -> new Ready<>(item, ready)))
                // An application may configure a source to resume after an unreadable event. That
                // must not apply here, where it would drop a readable event whose key is only
                // unavailable.
                .withAttributes(
                    ActorAttributes.withSupervisionStrategy(Supervision.getStoppingDecider())));
  }

  /** The second step: turns each item into any number of events. */
  static <I, O> Source<O, NotUsed> decode(
      Source<Ready<I>, NotUsed> items, BiFunction<EventCodec, I, List<O>> decode) {
    return items.via(
        new MapConcat<>((Ready<I> ready) -> decode.apply(ready.codec(), ready.item())));
  }
}

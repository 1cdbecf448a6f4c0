// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.subject;

import io.holdfast.benchmarks.load.StreamEvent;
import io.holdfast.benchmarks.load.Use;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The streams of Holdfast's event store.
 *
 * @param commands makes the appends; {@code null} for direct ones
 */
record StoreStreams(EventStoreSubject store, @Nullable VersionedDecider commands)
    implements Use.Streams {
  @Override
  public CompletionStage<?> append(String stream, long expectedVersion, List<StreamEvent> events) {
    return commands == null
        ? store.append(stream, expectedVersion, events)
        : commands.handle(stream, expectedVersion, events);
  }

  @Override
  public CompletionStage<?> read(String stream, int events) {
    return store.readFrom(stream, 1).thenAccept(found -> Use.requireEvents(stream, found, events));
  }

  @Override
  public CompletionStage<?> verify(String stream, int events) {
    return read(stream, events);
  }

  @Override
  public void stop(String stream) {
    store.stop(stream);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.subject;

import io.holdfast.benchmarks.load.Appends;
import io.holdfast.benchmarks.load.StreamEvent;
import io.holdfast.benchmarks.load.Use;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByPersistenceIdQuery;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.stream.javadsl.Sink;

/** Sharded {@link VersionedEntity}s of one type. A read is a recovery. */
record EntityStreams(
    String type,
    Appends.Streams entities,
    CurrentEventsByPersistenceIdQuery journal,
    ActorSystem<?> system)
    implements Use.Streams {
  @Override
  public CompletionStage<?> append(String stream, long expectedVersion, List<StreamEvent> events) {
    return entities.append(stream, expectedVersion, events);
  }

  @Override
  public CompletionStage<?> read(String stream, int events) {
    return entities.append(stream, events, List.of());
  }

  @Override
  public CompletionStage<?> verify(String stream, int events) {
    return journal
        .currentEventsByPersistenceId(PersistenceId.of(type, stream).id(), 0, Long.MAX_VALUE)
        .runWith(Sink.seq(), system)
        .thenAccept(stored -> Use.requireEvents(stream, stored.size(), events));
  }

  @Override
  public void stop(String stream) {
    entities.stop(stream);
  }
}

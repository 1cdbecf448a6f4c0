// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.benchmarks.database.Sync;
import io.holdfast.benchmarks.load.Appends;
import io.holdfast.benchmarks.load.StreamEvent;
import io.holdfast.benchmarks.load.StreamEvent.Written;
import io.holdfast.benchmarks.subject.PeerJobStore;
import io.holdfast.benchmarks.subject.Site;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.stream.javadsl.Sink;

/** One node of a peer. A {@code VersionedEntity} persists one event for each command. */
final class PeerBusyNodes implements BusyNodes {
  private static final String TYPE = "busy";

  private final PeerJobStore store;
  private final Appends.Streams entities;

  PeerBusyNodes(Site site) throws Exception {
    store = (PeerJobStore) site.startOnlyNode(Sync.DURABLE);
    entities = store.prepareWriting(TYPE);
  }

  @Override
  public CompletionStage<?> sell(int node, String stream, Written event) {
    return entities.append(
        stream,
        Appends.ANY_VERSION,
        List.of(new StreamEvent(Written.class.getSimpleName(), event, null)));
  }

  @Override
  public List<Written> stored(String stream) throws Exception {
    return store
        .queries()
        .currentEventsByPersistenceId(PersistenceId.of(TYPE, stream).id(), 0, Long.MAX_VALUE)
        .map(envelope -> (JsonNode) ((StreamEvent) envelope.event()).payload())
        .map(json -> new Written(json.path("text").asText()))
        .runWith(Sink.seq(), store.system())
        .toCompletableFuture()
        .get(2, TimeUnit.MINUTES);
  }
}

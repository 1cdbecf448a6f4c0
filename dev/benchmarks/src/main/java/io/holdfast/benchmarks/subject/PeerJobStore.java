// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.subject;

import io.holdfast.benchmarks.load.Appends;
import io.holdfast.benchmarks.load.ClosedLoop;
import io.holdfast.benchmarks.load.StreamEvent;
import io.holdfast.benchmarks.load.Use;
import io.holdfast.benchmarks.load.WorkloadConsumer.Delivered;
import io.holdfast.benchmarks.load.WorkloadWriter;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByPersistenceIdQuery;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.apache.pekko.stream.javadsl.Source;

/** Sharded entities on the journal of a peer. Each event has one tag, by which it is read. */
public abstract class PeerJobStore implements JobStore {
  /** The settings of both peers: as many shards as Holdfast has, and no queue for recoveries. */
  static final String SETTINGS =
      EntitySubject.SETTINGS
          + """
          pekko.cluster.sharding.number-of-shards = 100
          pekko.persistence.max-concurrent-recoveries = %s
          """
              .formatted(WorkloadWriter.IN_FLIGHT);

  /** Readers poll as often as those of Holdfast do without notifications. */
  static final int POLL_MILLIS = 100;

  private final WriterSystem node;
  private final EntitySubject entities;

  /**
   * @param node has the {@link #SETTINGS}, and is closed with this store
   */
  PeerJobStore(WriterSystem node) {
    this.node = node;
    entities = new EntitySubject(node, "", RetentionCriteria.disabled());
  }

  /** The tag of a case's events. */
  abstract String tag(String name);

  public abstract CurrentEventsByPersistenceIdQuery queries();

  @Override
  public ActorSystem<?> system() {
    return node.system();
  }

  @Override
  public Appends.Streams prepareWriting(String name) throws Exception {
    return startShards(entities.streams(name, Set.of(tag(name))));
  }

  @Override
  public Map<Use, Use.Streams> prepareUses(String name, Set<Use> uses) throws Exception {
    Use.Streams streams = new EntityStreams(name, prepareWriting(name), queries(), system());
    return uses.stream().collect(Collectors.toMap(use -> use, use -> streams));
  }

  /** Entities whose events have no tag, so that no subscriber gets them. */
  public Use.Streams prepareUntagged(String name) throws Exception {
    return new EntityStreams(
        name, startShards(entities.streams(name, Set.of())), queries(), system());
  }

  static Appends.Streams startShards(Appends.Streams streams) throws Exception {
    ClosedLoop.send(
        PRIMED_STREAMS,
        number ->
            streams
                .append("empty-" + number, 0, List.of())
                .thenRun(() -> streams.stop("empty-" + number)));
    return streams;
  }

  static Source<Delivered, NotUsed> delivered(Source<EventEnvelope, NotUsed> events) {
    return events.map(envelope ->
        new Delivered(
            envelope.persistenceId(),
            envelope.sequenceNr(),
            ((StreamEvent) envelope.event()).type()));
  }

  @Override
  public void close() {
    entities.close();
  }
}

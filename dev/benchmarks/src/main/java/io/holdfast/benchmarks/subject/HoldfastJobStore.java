// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.subject;

import io.holdfast.benchmarks.database.CassandraKeyspace;
import io.holdfast.benchmarks.database.Database;
import io.holdfast.benchmarks.load.Appends;
import io.holdfast.benchmarks.load.ClosedLoop;
import io.holdfast.benchmarks.load.StreamEvent;
import io.holdfast.benchmarks.load.Use;
import io.holdfast.benchmarks.load.WorkloadConsumer.Delivered;
import io.holdfast.eventstore.Blocking;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Holdfast's event store on one node. It also runs with the plugin of a baseline, so it uses only
 * API that release 7cf624b5 has.
 */
public final class HoldfastJobStore implements JobStore {
  private final CassandraKeyspace keyspace;
  private final EventStoreSubject streams;
  private final EventStore store;

  HoldfastJobStore(CassandraKeyspace keyspace) throws Exception {
    this(keyspace, EventStoreSubject.start(keyspace.cassandra(), keyspace.name(), 1));
  }

  private HoldfastJobStore(CassandraKeyspace keyspace, EventStoreSubject streams) {
    this.keyspace = keyspace;
    this.streams = streams;
    store = streams.cluster().store();
  }

  /** A node with the serializers and settings that {@link #prepareUses} needs. */
  static JobStore forAllUses(CassandraKeyspace keyspace, String settings) throws Exception {
    EventSerializer events =
        new VersionedDecider.Serializer(
            JsonEventSerializer.lossless().register(StreamEvent.Written.class).build());
    return new HoldfastJobStore(
        keyspace,
        new EventStoreSubject(
            StoreCluster.start(
                keyspace.cassandra(),
                keyspace.name(),
                1,
                events,
                PeerJobStore.SETTINGS + settings)));
  }

  public EventStore eventStore() {
    return store;
  }

  @Override
  public ActorSystem<?> system() {
    return streams.cluster().system();
  }

  @Override
  public Appends.Streams prepareWriting(String name) throws Exception {
    ClosedLoop.send(
        PRIMED_STREAMS,
        number ->
            store
                .getStreamVersion("empty-" + number)
                .thenRun(() -> streams.stop("empty-" + number)));
    return streams;
  }

  @Override
  public Map<Use, Use.Streams> prepareUses(String name, Set<Use> uses) throws Exception {
    prepareWriting(name);
    Map<Use, Use.Streams> all = new EnumMap<>(Use.class);
    Use.Streams direct = new StoreStreams(streams, null);
    all.put(Use.READ, direct);
    all.put(Use.APPEND, direct);
    all.put(Use.COMMAND, new StoreStreams(streams, new VersionedDecider(store)));
    if (uses.contains(Use.ACTOR)) {
      WriterSystem node = streams.cluster().node();
      Appends.Streams entities =
          new EntitySubject(node, "", RetentionCriteria.disabled()).streams(name, Set.of(name));
      all.put(
          Use.ACTOR,
          new EntityStreams(
              name, PeerJobStore.startShards(entities), HoldfastNode.readJournal(node), system()));
    }
    return all;
  }

  @Override
  public List<Source<Delivered, NotUsed>> follow(String name, int subscribers) {
    FeedOffset now = Blocking.await(store.findOffset(FeedOffset.now()));
    int slices = FeedFilter.NUMBER_OF_SLICES;
    return IntStream.range(0, subscribers)
        .mapToObj(i ->
            FeedFilter.all().slices(i * slices / subscribers, (i + 1) * slices / subscribers - 1))
        .map(share -> delivered(store.subscribeAll(share, now)))
        .toList();
  }

  @Override
  public Source<Delivered, NotUsed> rebuild(String name) {
    return delivered(store.readAll(FeedFilter.all(), FeedOffset.beginning()));
  }

  @Override
  public Source<Delivered, NotUsed> streamsFirst() {
    return delivered(store.readAll(FeedFilter.all(), FeedOffset.streamsFirst()));
  }

  private static Source<Delivered, NotUsed> delivered(Source<FeedEvent, NotUsed> events) {
    return events.map(
        fed -> new Delivered(fed.event().streamId(), fed.event().version(), fed.event().type()));
  }

  @Override
  public Database database() {
    return keyspace;
  }

  @Override
  public void close() {
    streams.close();
  }
}

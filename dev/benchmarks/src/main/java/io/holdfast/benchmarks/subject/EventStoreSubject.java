// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.subject;

import io.holdfast.benchmarks.database.Contact;
import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.harness.UsedHeap;
import io.holdfast.benchmarks.load.Appends;
import io.holdfast.benchmarks.load.ClosedLoop;
import io.holdfast.benchmarks.load.Load;
import io.holdfast.benchmarks.load.Requests;
import io.holdfast.benchmarks.load.StreamEvent;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.serialization.JsonEventSerializer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/** Holdfast's event store, used through its Java API over sharded streams. */
public final class EventStoreSubject implements Subject, Appends.Streams {
  private static final long ANSWER_SECONDS = 60;

  /** The time after which the last of many streams has ended. */
  private static final long STOP_ALL_MILLIS = 3_000;

  private final StoreCluster cluster;
  private final EventStore store;
  private final EntityTypeKey<StreamCommand> streams;
  private final Appends appends = new Appends(this);
  private final Commands commands;
  private final Set<Load.StoredStreams> prepared = new HashSet<>();
  private final AtomicInteger deleted = new AtomicInteger();
  private int occupations;

  EventStoreSubject(StoreCluster cluster) {
    this.cluster = cluster;
    store = cluster.store();
    streams =
        EntityTypeKey.create(
            StreamCommand.class,
            cluster.system().settings().config().getString("holdfast.event-store.entity-type"));
    commands = new Commands(cluster.system(), store, streams);
  }

  public static EventStoreSubject start(Contact cassandra, String keyspace, int nodes)
      throws Exception {
    return new EventStoreSubject(
        StoreCluster.start(
            cassandra,
            keyspace,
            nodes,
            JsonEventSerializer.lossless()
                .register(StreamEvent.Written.class)
                .register("Count", Long.class)
                .build()));
  }

  StoreCluster cluster() {
    return cluster;
  }

  @Override
  public void prepare(Load load) throws Exception {
    if (load instanceof Load.Read read) {
      store(read.stored());
    } else if (load instanceof Load.Activate activate) {
      store(activate.stored());
    } else if (load instanceof Load.Decide decide) {
      store(decide.stored());
      for (int stream = 0; stream < decide.stored().streams(); stream++) {
        commands.decide(decide.stored(), stream);
      }
    } else if (load instanceof Load.Handle handle) {
      store(handle.stored());
    } else if (load instanceof Load.AppendToLimited limited) {
      store(limited.stored());
      StreamMetadata limit = StreamMetadata.none().withMaxCount(limited.stored().events());
      ClosedLoop.send(
          limited.stored().streams(),
          stream -> store.setStreamMetadata(limited.stored().id(stream), limit));
    }
  }

  private void store(Load.StoredStreams stored) throws Exception {
    if (prepared.add(stored)) {
      stored.store(this::append);
    }
  }

  private long version(String stream) throws Exception {
    return store
        .getStreamVersion(stream)
        .toCompletableFuture()
        .get(ANSWER_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public Figures measure(Load load, Duration window) throws Exception {
    return switch (load) {
      case Load.Append append -> appends.measure(append, cluster.recorder(window));
      case Load.AppendToTwo pairs ->
          Appends.measure(pairs, cluster.recorder(window), this::appendToBoth);
      case Load.AppendToLimited limited -> {
        Load.StoredStreams stored = limited.stored();
        yield Figures.of(
            stored.inTurn(
                limited.inFlight(),
                cluster.recorder(window),
                stream -> append(stored.id(stream), 1)),
            1);
      }
      case Load.CreateAndDelete streams ->
          Figures.of(
              ClosedLoop.measure(
                  streams.inFlight(),
                  cluster.recorder(window),
                  place -> createAndDelete("deleted-" + deleted.getAndIncrement())),
              1);
      case Load.Read read -> {
        Load.StoredStreams stored = read.stored();
        yield Figures.of(
            "streams/s",
            stored.inTurn(
                read.inFlight(), cluster.recorder(window), stream -> readAll(stored, stream)),
            stored.events());
      }
      case Load.Activate activate -> {
        Load.StoredStreams stored = activate.stored();
        yield Requests.measureFirst(
            stored,
            cluster.recorder(window),
            this::stop,
            stream -> stored.requireAll(stream, version(stored.id(stream))));
      }
      case Load.Decide decide ->
          Requests.measureFirst(
              decide.stored(),
              cluster.recorder(window),
              this::stop,
              stream -> commands.decide(decide.stored(), stream));
      case Load.Handle handle -> commands.measure(handle, () -> cluster.recorder(window));
      case Load.Occupy occupy -> occupy(occupy.streams());
      default -> throw Subject.cannot(this, load);
    };
  }

  private CompletionStage<?> append(String stream, int events) {
    return append(stream, Appends.ANY_VERSION, StreamEvent.written(events));
  }

  @Override
  public CompletionStage<?> append(String stream, long expectedVersion, List<StreamEvent> events) {
    ExpectedVersion expected =
        expectedVersion == Appends.ANY_VERSION
            ? ExpectedVersion.any()
            : ExpectedVersion.exactly(expectedVersion);
    return events.size() == 1
        ? store.append(new AppendEventInput<>(stream, newEvent(events.get(0)), expected))
        : store.appendBatch(
            AppendBatchInput.of(stream, events.stream().map(EventStoreSubject::newEvent).toList())
                .withExpectedVersion(expected));
  }

  /** Each append is stored or fails by itself. */
  private CompletionStage<?> appendToBoth(String first, String second) {
    return append(first, 1).thenCombine(append(second, 1), (one, other) -> other);
  }

  private CompletionStage<?> createAndDelete(String stream) {
    return append(stream, 1)
        .thenCompose(appended -> store.deleteStream(stream, ExpectedVersion.any()))
        .thenRun(() -> stop(stream));
  }

  private static NewEvent<Object> newEvent(StreamEvent event) {
    NewEvent<Object> written = NewEvent.of(event.type(), event.payload());
    String userId = event.userId();
    return userId == null
        ? written
        : written.withMetadata(EventMetadata.empty().withUserId(userId));
  }

  private CompletionStage<?> readAll(Load.StoredStreams stored, int stream) {
    return readFrom(stored.id(stream), 1).thenAccept(count -> stored.requireAll(stream, count));
  }

  /** Returns the number of events. */
  CompletionStage<Long> readFrom(String stream, long version) {
    return store
        .readStream(stream, ReadStreamOptions.all().fromVersion(version), Long.MAX_VALUE)
        .thenCompose(read -> {
          long found = read.events().size();
          return read.continueFrom().isPresent()
              ? readFrom(stream, read.continueFrom().getAsLong()).thenApply(more -> found + more)
              : CompletableFuture.completedFuture(found);
        });
  }

  @Override
  public void stop(String stream) {
    ClusterSharding.get(cluster.system())
        .entityRefFor(streams, stream)
        .tell(StreamCommand.Stop.INSTANCE);
  }

  private Figures occupy(int count) throws Exception {
    String name = "occupy-" + occupations++ + "-";
    long before = UsedHeap.bytes();
    ClosedLoop.send(count, number -> append(name + number, 1));
    long active = UsedHeap.bytes();
    for (int number = 0; number < count; number++) {
      stop(name + number);
    }
    TimeUnit.MILLISECONDS.sleep(STOP_ALL_MILLIS);
    return Figures.ofMemory(count, active - before, UsedHeap.bytes() - before);
  }

  @Override
  public void close() {
    cluster.close();
  }
}

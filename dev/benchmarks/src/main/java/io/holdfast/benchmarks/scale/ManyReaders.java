// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.scale;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.benchmarks.database.Contact;
import io.holdfast.benchmarks.database.RequestCount;
import io.holdfast.benchmarks.load.ClosedLoop;
import io.holdfast.benchmarks.scale.ScaleCase.Counts;
import io.holdfast.benchmarks.subject.HoldfastNode;
import io.holdfast.benchmarks.subject.WriterSystem;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.RegisteredWriter;
import io.holdfast.internal.writerlog.WriterList;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;

/**
 * The cases of {@link ScaleCommand} with subscriptions whose instances are spread over a cluster.
 */
final class ManyReaders implements AutoCloseable {
  private static final int STREAMS_PER_NODE = 300;
  private static final int EVENTS = 15_000;

  /**
   * Each node has the load of {@code JobCommand}. Smaller rounds cost more bytes for each event.
   */
  private static final int IN_FLIGHT_PER_NODE = 200;

  /** A lighter load, which has no goal. */
  private static final int FEW_IN_FLIGHT = 50;

  private static final int LATE_BATCHES = 99;

  /** After this time, writers and instances report as idle ones. */
  private static final int CALM_SECONDS = 12;

  /** Two reports of each idle instance. */
  private static final int IDLE_MILLIS = 17_500;

  private static final long LIMIT_SECONDS = 120;

  private final List<WriterSystem> nodes = new ArrayList<>();
  private final List<EventStore> stores = new ArrayList<>();
  private final Semaphore handled = new Semaphore(0);

  static void spread(Contact cassandra, Counts counts) throws Exception {
    double onTwo = 0;
    for (int size : new int[] {2, 6, 12}) {
      try (FeedBytes bytes = new FeedBytes(cassandra);
          ManyReaders cluster = new ManyReaders()) {
        List<DurableSubscription> large = new ArrayList<>();
        String name = "40 instances on %s nodes: ".formatted(size);
        cluster.start(size, cassandra, "spread" + size, bytes.settings());
        for (int node = 0; node < size; node++) {
          cluster.subscribe(node, 8, FeedFilter.all());
          large.add(cluster.subscribe(node, 32, FeedFilter.all()));
        }

        cluster.appendAndHandle(STREAMS_PER_NODE * size, IN_FLIGHT_PER_NODE);
        TimeUnit.SECONDS.sleep(CALM_SECONDS);
        RequestCount.take();
        TimeUnit.MILLISECONDS.sleep(IDLE_MILLIS);
        counts.atMost(
            name + "requests/s of each idle node",
            RequestCount.take() * 1000.0 / IDLE_MILLIS / size,
            5);
        get(large.get(0).status());
        counts.atMost(
            name + "requests of status() for each of 32 instances", RequestCount.take() / 32.0, 5);

        long rows = cluster.logRows();
        bytes.take();
        cluster.appendAndHandle(EVENTS, IN_FLIGHT_PER_NODE);
        Map<String, Long> read = bytes.take();
        double each = forEachEvent(read);
        if (size == 2) {
          onTwo = each;
          counts.note(name + "feed bytes for each event", each);
        } else {
          counts.atMost(name + "feed bytes for each event", each, 1.5 * onTwo);
        }
        read.forEach((table, sum) -> counts.note("  from " + table, sum / (double) EVENTS));
        counts.note("  events for each log row", EVENTS / (double) (cluster.logRows() - rows));

        bytes.take();
        cluster.appendAndHandle(EVENTS, FEW_IN_FLIGHT);
        counts.note(
            "  bytes with only %s appends in flight on each node".formatted(FEW_IN_FLIGHT),
            forEachEvent(bytes.take()));
      }
    }
  }

  private static double forEachEvent(Map<String, Long> bytes) {
    return bytes.values().stream().mapToDouble(sum -> sum).sum() / EVENTS;
  }

  /** A second log gets one row with the batches of the first, and its marker two seconds later. */
  static void late(Contact cassandra, Counts counts) throws Exception {
    try (ManyReaders cluster = new ManyReaders()) {
      cluster.start(1, cassandra, "late", "");
      cluster.append(LATE_BATCHES, IN_FLIGHT_PER_NODE);
      CassandraStorage storage = CassandraStorage.of(cluster.nodes.get(0).system(), "holdfast");
      UUID first = get(storage.readWriters(1)).get(0).id();
      List<LogEntry> entries = new ArrayList<>();
      for (long position = 1; entries.size() < LATE_BATCHES; position++) {
        entries.addAll(get(storage.readLog(first, position)).get(0).entries());
      }
      UUID late = CassandraStorage.newWriterId();
      get(new WriterList(storage).register(late, Instant.now()));
      cluster.subscribe(0, 32, FeedFilter.all().eventType("None"));
      TimeUnit.SECONDS.sleep(5);

      RequestCount.take();
      get(storage.insertLogRow(late, row(1, entries)));
      TimeUnit.SECONDS.sleep(2);
      get(storage.insertLogRow(late, row(2, List.of())));
      TimeUnit.SECONDS.sleep(3);
      counts.atMost(
          "the row after 99 batches is 2 s late: requests of 32 instances",
          RequestCount.take(),
          999);
    }
  }

  private long logRows() throws Exception {
    CassandraStorage storage = CassandraStorage.of(nodes.get(0).system(), "holdfast");
    long rows = 0;
    for (RegisteredWriter writer : get(storage.readWriters(1))) {
      rows += get(storage.readLogEnd(writer.id()));
    }
    return rows;
  }

  private static LogRow row(long position, List<LogEntry> entries) {
    return new LogRow(position, entries, position, Map.of(), Map.of(), List.of(), 1, Instant.now());
  }

  private void start(int size, Contact cassandra, String keyspace, String settings)
      throws Exception {
    while (nodes.size() < size) {
      WriterSystem node =
          HoldfastNode.start(
              cassandra,
              keyspace,
              WriterSystem.CLUSTER
                  + RequestCount.SETTING
                  + settings
                  + """
                  pekko.loglevel = ERROR
                  pekko.cluster.failure-detector.acceptable-heartbeat-pause = 60 s
                  holdfast.event-store { append-timeout = 60 s, passivate-after = 0 }
                  """);
      nodes.add(node);
      Cluster.get(node.system())
          .manager()
          .tell(Join.create(Cluster.get(nodes.get(0).system()).selfMember().address()));
      stores.add(EventStore.builder(node.system()).start());
    }
    for (EventStore store : stores) {
      get(store.ready());
    }
  }

  private DurableSubscription subscribe(int node, int instances, FeedFilter filter)
      throws Exception {
    DurableSubscription subscription =
        DurableSubscription.named("of-" + instances)
            .instances(instances)
            .filter(filter)
            .onFailure(FailurePolicy.parkEvent())
            .startInBatches(
                stores.get(node),
                1_000,
                events -> {
                  handled.release(events.size());
                  return completedFuture(null);
                });
    get(subscription.started());
    return subscription;
  }

  private void appendAndHandle(int events, int inFlight) throws Exception {
    handled.drainPermits();
    append(events, inFlight);
    if (!handled.tryAcquire(2 * events, LIMIT_SECONDS, TimeUnit.SECONDS)) {
      throw new IllegalStateException(
          "the subscriptions have not handled %s events within %s s"
              .formatted(events, LIMIT_SECONDS));
    }
  }

  private void append(int events, int inFlight) throws Exception {
    ClosedLoop.send(
        events,
        inFlight * nodes.size(),
        i -> {
          String stream =
              "Order|"
                  + UUID.nameUUIDFromBytes(
                          Integer.toString(i % (STREAMS_PER_NODE * nodes.size()))
                              .getBytes(StandardCharsets.UTF_8))
                      .toString()
                      .substring(0, 8);
          return stores
              .get(i % stores.size())
              .append(AppendEventInput.of(stream, "Noted", "x".repeat(198)));
        });
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(LIMIT_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public void close() {
    nodes.forEach(node -> node.system().terminate());
    nodes.forEach(WriterSystem::close);
  }
}

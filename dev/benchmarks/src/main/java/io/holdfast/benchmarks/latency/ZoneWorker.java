// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import static java.util.Objects.requireNonNull;

import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.harness.Measurement;
import io.holdfast.benchmarks.harness.Worker;
import io.holdfast.benchmarks.load.Appends;
import io.holdfast.benchmarks.load.ClosedLoop;
import io.holdfast.benchmarks.load.StreamEvent;
import io.holdfast.benchmarks.load.Use;
import io.holdfast.benchmarks.subject.HoldfastJobStore;
import io.holdfast.benchmarks.subject.JobStore;
import io.holdfast.benchmarks.subject.JobSubject;
import io.holdfast.benchmarks.subject.PeerJobStore;
import io.holdfast.benchmarks.subject.Site;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.decider.CommandService;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.apache.pekko.stream.javadsl.Sink;
import org.jspecify.annotations.Nullable;

/** The worker of one product in {@link ZoneBenchmark}. It runs one node at a time. */
final class ZoneWorker implements ZoneBenchmark.Calls {
  /** Describes a worker without a node. */
  record Start(JobSubject product) implements Worker<ZoneBenchmark.Calls> {
    @Override
    public ZoneBenchmark.Calls start() {
      return new ZoneWorker(product);
    }
  }

  private static final String LOCAL_RACK =
      "datastax-java-driver.basic.load-balancing-policy.local-rack = rack1";
  private static final String TAGGED = "tagged";
  private static final String UNTAGGED = "untagged";
  private static final String COLD = "cold-";
  private static final List<StreamEvent> EVENT = StreamEvent.written(1);
  private static final int STORED_EVENTS = 4;
  private static final int MIN_REQUESTS = 3;

  private record Node(Site site, JobStore store, Map<Use, Use.Streams> uses) {}

  private final JobSubject product;
  private final Map<String, SqlTransactions> sqlByUrl = new HashMap<>();
  private @Nullable Node node;
  private int usedColdStreams;

  private ZoneWorker(JobSubject product) {
    this.product = product;
  }

  @Override
  public void startNode(ZoneSubject subject, Site site) throws Exception {
    JobStore store = site.startNextNode(subject == ZoneSubject.HOLDFAST_NO_RACK ? "" : LOCAL_RACK);
    if (subject == ZoneSubject.PEER_CASSANDRA_NO_TAG) {
      Use.Streams untagged = ((PeerJobStore) store).prepareUntagged(UNTAGGED);
      node = new Node(site, store, Map.of(Use.APPEND, untagged, Use.COMMAND, untagged));
    } else {
      node = new Node(site, store, store.prepareUses(TAGGED, Set.of(Use.values())));
    }
    if (product == JobSubject.PEER_JDBC) {
      store.database().settle(); // Its reader needs fresh statistics.
    }
  }

  @Override
  public void writeColdStreams(int count) throws Exception {
    write(streams(Use.APPEND), COLD, count);
    if (product == JobSubject.PEER_CASSANDRA) {
      write(((PeerJobStore) store()).prepareUntagged(UNTAGGED), COLD, count);
    }
  }

  private static void write(Use.Streams streams, String prefix, int count) throws Exception {
    ClosedLoop.send(count, i -> streams.append(prefix + i, 0, StreamEvent.written(STORED_EVENTS)));
  }

  @Override
  public Figures measure(ZoneCase load, int requests, Duration window) throws Exception {
    String id = UUID.randomUUID() + "-";
    Use.Streams streams = streams(Use.APPEND);
    Use.Streams commands = streams(Use.COMMAND);
    Series series = new Series(requests, window, /* pauseMillis= */ 0);
    return switch (load) {
      case APPEND -> series.of(i -> streams.append(id, i, EVENT));
      case COMMAND -> series.of(i -> commands.append(id, i, EVENT));
      case PERSIST -> series.of(i -> streams(Use.ACTOR).append(id, i, EVENT));
      case READ -> {
        write(streams, id, 1);
        yield series.of(i -> streams.verify(id + 0, STORED_EVENTS));
      }
      case VERSION -> {
        write(streams, id, 1);
        yield series.of(OnHoldfast.versions(store(), id + 0));
      }
      case UNCACHED -> {
        write(streams, id, requests + 1);
        yield series.of(i -> commands.append(id + i, STORED_EVENTS, EVENT));
      }
      case NEW -> series.of(i -> streams.append(id + i, 0, EVENT));
      case DEPLOYED ->
          series.of(i -> commands.append(COLD + usedColdStreams++, STORED_EVENTS, EVENT));
      case TRANSFER ->
          series.of(product.isPeer() ? sqlTransfers(id) : OnHoldfast.transfers(store(), id));
      // Without a pause, each append would directly follow a peer's poll.
      case HANDLER -> deliveries(id, new Series(requests, window, /* pauseMillis= */ 100));
      case CLIENTS_64 ->
          LatencyCase.CLIENTS_64.runClients(
              window, client -> streams.append(id + client, Appends.ANY_VERSION, EVENT));
    };
  }

  private IntFunction<CompletionStage<?>> sqlTransfers(String id) throws Exception {
    String url = requireNonNull(requireNonNull(node).site().postgresql());
    SqlTransactions known = sqlByUrl.get(url);
    SqlTransactions sql = known == null ? new SqlTransactions(url) : known;
    sqlByUrl.put(url, sql);
    return i -> sql.commit(List.of(id + "a", id + "b"));
  }

  private Figures deliveries(String id, Series series) throws Exception {
    var events =
        store()
            .followFromNow(TAGGED)
            .filter(event -> event.stream().endsWith(id))
            .runWith(Sink.queue(), store().system());
    try {
      return series.of(i ->
          streams(Use.APPEND)
              .append(id, i, EVENT)
              .thenCompose(appended -> events.pull())
              .thenAccept(event -> Use.requireEvents(id, event.orElseThrow().version(), i + 1L)));
    } finally {
      events.cancel();
    }
  }

  private JobStore store() {
    return requireNonNull(node).store();
  }

  private Use.Streams streams(Use use) {
    return requireNonNull(requireNonNull(node).uses().get(use));
  }

  @Override
  public void stopNode() {
    store().close();
    node = null;
  }

  /** Requests of one client, each after a random pause of up to {@code pauseMillis}. */
  private record Series(int requests, Duration window, int pauseMillis) {
    /** Request 0 is not timed, because it may create the stream. */
    Figures of(IntFunction<CompletionStage<?>> request) throws Exception {
      ClosedLoop.send(1, request);
      Measurement.Recorder recorder = new Measurement.Recorder();
      long end = System.nanoTime() + window.toNanos();
      for (int i = 1; i <= requests && (i <= MIN_REQUESTS || System.nanoTime() - end < 0); i++) {
        TimeUnit.MILLISECONDS.sleep(ThreadLocalRandom.current().nextInt(pauseMillis + 1));
        long sent = System.nanoTime();
        request
            .apply(i)
            .thenRun(() -> recorder.record(System.nanoTime() - sent))
            .toCompletableFuture()
            .get(2, TimeUnit.MINUTES);
      }
      Measurement measured = recorder.close();
      return new Figures(Map.of("requests", (double) measured.count()))
          .with(Figures.MEAN_MILLIS, measured.mean() / 1e3)
          .withPercentiles("", measured);
    }
  }

  /** A class of its own, because the peers' JVMs lack Holdfast's classes. */
  private static final class OnHoldfast {
    private OnHoldfast() {}

    static IntFunction<CompletionStage<?>> versions(JobStore node, String id) {
      EventStore store = ((HoldfastJobStore) node).eventStore();
      return i ->
          store
              .getStreamVersion(id)
              .thenAccept(found -> Use.requireEvents(id, found, STORED_EVENTS));
    }

    static IntFunction<CompletionStage<?>> transfers(JobStore node, String id) {
      CommandService<Object, Long, Object> accounts =
          CommandService.of(((HoldfastJobStore) node).eventStore(), new Counting<>(), Object.class);
      Object event = EVENT.get(0);
      return i -> accounts.command(id + "a", event).and(accounts.command(id + "b", event)).commit();
    }
  }
}

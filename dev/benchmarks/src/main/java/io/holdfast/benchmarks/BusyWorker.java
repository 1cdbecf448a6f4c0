// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The process of one subject of {@link BusyBenchmark}. Its nodes serve all requests. */
public final class BusyWorker {
  /** The argument of the process. */
  record Start(Site site, List<LatencyCase> cases) {}

  enum Step {
    /** Sends commands to many streams. One stream of a peer is too slow to warm a JVM up. */
    SPREAD,
    /** Measures the case on a new stream. */
    MEASURE,
    /** Checks the events of the latest stream. */
    VERIFY
  }

  record Request(Step step, LatencyCase load, long millis) {}

  private final Map<LatencyCase, BusyNodes> nodes = new EnumMap<>(LatencyCase.class);
  private int streams;
  private @Nullable BusyStream latest;

  private BusyWorker(Start start) throws Exception {
    Site site = start.site();
    if (site.subject().isPeer()) {
      BusyNodes peer = new PeerBusyNodes(site);
      start.cases().forEach(load -> nodes.put(load, peer));
      return;
    }
    Map<Integer, HoldfastBusyNodes> clusters = new HashMap<>();
    for (LatencyCase load : start.cases()) {
      HoldfastBusyNodes cluster = clusters.get(load.nodes());
      if (cluster == null) {
        cluster = HoldfastBusyNodes.start(site.another(load.nodes()).keyspace(), load.nodes());
        clusters.put(load.nodes(), cluster);
      }
      nodes.put(load, load.use == Use.APPEND ? cluster.withPlainAppends() : cluster);
    }
  }

  /** Serves until the standard input ends. */
  public static void main(String[] arguments) throws Exception {
    WorkerMain.serve(
        Request.class,
        () -> new BusyWorker(new ObjectMapper().readValue(arguments[0], Start.class))::answer);
  }

  private Latencies answer(Request request) throws Exception {
    LatencyCase load = request.load();
    BusyNodes used = requireNonNull(nodes.get(load));
    Duration window = Duration.ofMillis(request.millis());
    return switch (request.step()) {
      case SPREAD -> {
        StreamEvent.Written event = (StreamEvent.Written) StreamEvent.written(1).get(0).payload();
        yield Latencies.ofClients(
            LatencyCase.CLIENTS_64, window, client -> used.sell(0, "client-" + client, event));
      }
      case MEASURE -> {
        latest = new BusyStream(used, load, "item-" + ++streams);
        yield latest.measure(window);
      }
      case VERIFY -> {
        requireNonNull(latest).verify();
        yield new Latencies(0, Map.of());
      }
    };
  }
}

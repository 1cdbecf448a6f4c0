// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import static java.util.Objects.requireNonNull;

import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.harness.Worker;
import io.holdfast.benchmarks.load.StreamEvent;
import io.holdfast.benchmarks.load.Use;
import io.holdfast.benchmarks.subject.Site;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The worker of one subject of {@link BusyBenchmark}. Its nodes serve all requests. */
final class BusyWorker implements BusyBenchmark.Calls {
  record Start(Site site, List<LatencyCase> cases) implements Worker<BusyBenchmark.Calls> {
    @Override
    public BusyBenchmark.Calls start() throws Exception {
      return new BusyWorker(this);
    }
  }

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

  @Override
  public void spread(LatencyCase load, Duration window) throws Exception {
    BusyNodes used = requireNonNull(nodes.get(load));
    StreamEvent.Written event = (StreamEvent.Written) StreamEvent.written(1).get(0).payload();
    LatencyCase.CLIENTS_64.runClients(window, client -> used.sell(0, "client-" + client, event));
  }

  @Override
  public Figures measure(LatencyCase load, Duration window) throws Exception {
    latest = new BusyStream(requireNonNull(nodes.get(load)), load, "item-" + ++streams);
    return latest.measure(window);
  }

  @Override
  public void verify() throws Exception {
    requireNonNull(latest).verify();
  }
}

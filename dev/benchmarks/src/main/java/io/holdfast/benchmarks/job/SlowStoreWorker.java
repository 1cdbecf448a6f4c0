// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.job;

import io.holdfast.benchmarks.database.Sync;
import io.holdfast.benchmarks.harness.CpuTimes;
import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.harness.Worker;
import io.holdfast.benchmarks.load.EventLog;
import io.holdfast.benchmarks.load.Workload;
import io.holdfast.benchmarks.load.WorkloadConsumer;
import io.holdfast.benchmarks.load.WorkloadConsumer.Delivered;
import io.holdfast.benchmarks.report.Statistics;
import io.holdfast.benchmarks.subject.HoldfastJobStore;
import io.holdfast.benchmarks.subject.JdbcPeerJobStore;
import io.holdfast.benchmarks.subject.JobStore;
import io.holdfast.benchmarks.subject.JobSubject;
import io.holdfast.benchmarks.subject.Site;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/** The worker of one subject of {@link SlowStoreBenchmark}. It has one node for all rounds. */
interface SlowStoreWorker {
  /** Stores the events, and waits until the database has flushed them and is idle. */
  void fill() throws Exception;

  /** Reads all events, and then the rare ones. Fails unless each comes once. */
  Figures read() throws Exception;

  /** The rates of durable subscriptions; none for a peer. */
  Figures subscribe(boolean isWarmUp) throws Exception;

  /** Stops the node. In PostgreSQL, this drops its tables. */
  void stop();

  record Start(Site site, JobCase job, @Nullable String log, int events)
      implements Worker<SlowStoreWorker> {
    @Override
    public SlowStoreWorker start() throws Exception {
      JobStore node = site.startOnlyNode(Sync.PERIODIC);
      SlowStore store =
          site.subject().isPeer()
              ? new JdbcSlowStore((JdbcPeerJobStore) node)
              : new HoldfastSlowStore(node, /* hasMarkers= */ job == JobCase.REBUILD_IDLE);
      return new Running(
          site.subject(),
          node,
          store,
          new Workload(EventLog.of(log), events, Workload.Order.SCATTERED));
    }
  }

  record Running(JobSubject subject, JobStore node, SlowStore store, Workload workload)
      implements SlowStoreWorker {
    private static final int SEARCHES = 5;

    @Override
    public void fill() throws Exception {
      store.fill(SlowHistory.of(workload));
      node.database().settle();
    }

    @Override
    public Figures read() throws Exception {
      Figures rebuild = rebuild();
      List<Double> searches = new ArrayList<>();
      for (int i = 0; i < SEARCHES; i++) {
        searches.add(millisToRead(store.rareEvents(), SlowHistory.RARE_EVENTS));
      }
      return rebuild
          .with("rare events, ms", Statistics.median(searches))
          .with("bytes on disk/event", (double) node.database().bytesOnDisk() / workload.events());
    }

    @Override
    public Figures subscribe(boolean isWarmUp) throws Exception {
      return subject.isPeer()
          ? new Figures(Map.of())
          : new SubscriptionRates(
                  (HoldfastJobStore) node, workload, Duration.ofSeconds(isWarmUp ? 1 : 2))
              .measure(/* hasOwnBounds= */ subject != JobSubject.BASELINE);
    }

    private Figures rebuild() throws Exception {
      int events = workload.events();
      WorkloadConsumer consumer = new WorkloadConsumer(workload, SlowHistory.PREFIX);
      Source<Delivered, NotUsed> checked =
          node.rebuild(SlowHistory.PREFIX)
              .filterNot(event -> event.stream().equals(SlowHistory.RARE))
              .map(event -> {
                consumer.accept(event);
                return event;
              });
      List<Long> servers = node.database().processes();
      CpuTimes before = CpuTimes.now(servers);
      double millis = millisToRead(checked, events);
      CpuTimes cpu = CpuTimes.now(servers).minus(before);
      Figures figures =
          new Figures(Map.of("rebuild ms", millis))
              .with(Figures.RATE, events * 1e3 / millis)
              .with(Figures.CLIENT_CPU, cpu.clientNanos() / 1e3 / events);
      return servers.isEmpty()
          ? figures
          : figures.with(Figures.SERVER, cpu.serverNanos() / 1e3 / events);
    }

    private double millisToRead(Source<?, NotUsed> events, int expected) throws Exception {
      long began = System.nanoTime();
      int found =
          events
              .runFold(0, (count, event) -> count + 1, node.system())
              .toCompletableFuture()
              .get(15, TimeUnit.MINUTES);
      if (found != expected) {
        throw new IllegalStateException("read %s events instead of %s".formatted(found, expected));
      }
      return (System.nanoTime() - began) / 1e6;
    }

    @Override
    public void stop() {
      node.close();
    }
  }
}

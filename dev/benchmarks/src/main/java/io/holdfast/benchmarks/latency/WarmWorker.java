// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import io.holdfast.benchmarks.database.Sync;
import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.harness.Worker;
import io.holdfast.benchmarks.job.JobRound;
import io.holdfast.benchmarks.load.Appends;
import io.holdfast.benchmarks.load.EventLog;
import io.holdfast.benchmarks.load.StreamEvent;
import io.holdfast.benchmarks.load.Workload;
import io.holdfast.benchmarks.subject.JobStore;
import io.holdfast.benchmarks.subject.JobSubject;
import io.holdfast.benchmarks.subject.Site;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The worker of one subject of {@link WarmBenchmark}. It has one node for all cases. */
final class WarmWorker {
  interface Calls {
    Figures measure(LatencyCase load, Duration window) throws Exception;
  }

  /** The log and the events are those of the case job, and the rate is that of fixed-rate. */
  record Start(Site site, @Nullable String log, int events, int perSecond)
      implements Worker<Calls> {
    @Override
    public Calls start() throws Exception {
      return new WarmWorker(this)::measure;
    }
  }

  private final JobSubject subject;
  private final int perSecond;
  private final JobStore store;
  private final Workload workload;
  private final Appends.Streams streams;
  private final FixedRate fixedRate;
  private final AtomicInteger created = new AtomicInteger();

  private WarmWorker(Start start) throws Exception {
    subject = start.site().subject();
    perSecond = start.perSecond();
    workload = new Workload(EventLog.of(start.log()), start.events(), Workload.Order.SCATTERED);
    store = start.site().startOnlyNode(Sync.DURABLE);
    streams = store.prepareWriting("loops");
    fixedRate = new FixedRate(store);
  }

  private Figures measure(LatencyCase load, Duration window) throws Exception {
    if (subject == JobSubject.PEER_JDBC && load.hasConsumer()) {
      // Its reader needs fresh statistics.
      store.database().settle();
    }
    if (load == LatencyCase.JOB) {
      return new JobRound(subject, store, workload).follow("job" + created.incrementAndGet());
    }
    return load == LatencyCase.FIXED_RATE
        ? fixedRate.measure(perSecond, window)
        : load.runClients(window, client -> append(load, client));
  }

  private CompletionStage<?> append(LatencyCase load, int client) {
    List<StreamEvent> events = StreamEvent.written(load.events());
    if (!load.createsStreams()) {
      return streams.append("client-" + client, Appends.ANY_VERSION, events);
    }
    String stream = "new-" + created.incrementAndGet();
    return streams.append(stream, 0, events).thenRun(() -> streams.stop(stream));
  }
}

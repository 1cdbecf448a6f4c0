// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The process of one subject of {@link LatencyCommand}. It has one store for all requests. */
public final class LatencyWorker {
  /** The argument of the process. */
  record Start(
      JobSubject subject,
      CassandraKeyspace keyspace,
      @Nullable String postgresql,
      @Nullable String log,
      int events) {}

  /** One measurement. */
  record Request(LatencyCase load, long millis, int perSecond) {}

  private final JobSubject subject;
  private final JobStore store;
  private final Workload workload;
  private final Appends.Streams streams;
  private final FixedRate fixedRate;
  private final AtomicInteger created = new AtomicInteger();

  private LatencyWorker(Start start) throws Exception {
    subject = start.subject();
    workload = new Workload(EventLog.of(start.log()), start.events(), Workload.Order.SCATTERED);
    store = JobWorker.open(subject, start.keyspace(), start.postgresql(), JobPlan.Sync.DURABLE);
    streams = store.prepareWriting("loops");
    fixedRate = new FixedRate(store);
  }

  /** Serves until the standard input ends. */
  public static void main(String[] arguments) throws Exception {
    WorkerMain.serve(
        Request.class,
        () -> new LatencyWorker(new ObjectMapper().readValue(arguments[0], Start.class))::measure);
  }

  private Latencies measure(Request request) throws Exception {
    if (subject == JobSubject.PEER_JDBC && request.load().clients == 0) {
      // Its reader needs fresh statistics.
      store.database().settle();
    }
    if (request.load() == LatencyCase.JOB) {
      return new JobRound(subject, store, workload).follow("job" + created.incrementAndGet());
    }
    Duration window = Duration.ofMillis(request.millis());
    return request.load() == LatencyCase.FIXED_RATE
        ? fixedRate.measure(request.perSecond(), window)
        : Latencies.ofClients(request.load(), window, client -> append(request.load(), client));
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

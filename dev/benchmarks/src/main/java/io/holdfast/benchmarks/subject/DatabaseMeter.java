// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.subject;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import io.holdfast.benchmarks.database.Contact;
import io.holdfast.benchmarks.database.SyncShim;
import io.holdfast.benchmarks.harness.CpuTimes;
import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.load.Load;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Measures what a load costs the databases. Not thread-safe. */
public final class DatabaseMeter implements AutoCloseable {

  private static final int MAX_SECONDS = 300;
  private static final Duration ANSWER = Duration.ofMinutes(1);

  /** The requests in a second below which clients count as idle. */
  private static final int IDLE_REQUESTS = 100;

  private final Contact cassandra;
  private final CqlSession session;
  private final @Nullable SyncShim shim;

  /** Creates a meter, which counts syncs only if the databases run with a shim. */
  public DatabaseMeter(Contact cassandra, @Nullable SyncShim shim) {
    this.cassandra = cassandra;
    this.session = cassandra.connect();
    this.shim = shim;
  }

  /** Prolongs each further sync of the databases. Has no effect without a shim. */
  public void delaySyncs(Duration delay) {
    if (shim != null) {
      shim.delay(delay);
    }
  }

  /** Runs a load, and adds the costs in the subject's database. */
  public Figures withCosts(JobSubject subject, Callable<Figures> load) throws Exception {
    return subject == JobSubject.PEER_JDBC ? withSyncs(load, 1) : withCassandraCosts(load);
  }

  /** Adds the costs of one append on one replica. */
  public Figures withCassandraCosts(Callable<Figures> load) throws Exception {
    long mutations = mutations();
    CpuTimes before = CpuTimes.now(cassandra.processes());
    Figures result = withSyncs(load, cassandra.replicas());
    long nanos = CpuTimes.now(cassandra.processes()).minus(before).serverNanos();
    double stored = (double) result.requests() * cassandra.replicas();
    return result
        .with("mutations", (mutations() - mutations) / stored)
        .with("Cassandra CPU µs", nanos / 1e3 / stored);
  }

  private Figures withSyncs(Callable<Figures> load, int replicas) throws Exception {
    if (shim == null) {
      return load.call();
    }
    long before = shim.syncs();
    Figures result = load.call();
    return result.with("syncs", (double) (shim.syncs() - before) / result.requests() / replicas);
  }

  /**
   * Measures a load. If it stores events in Cassandra, the figures include the CPU time until
   * Cassandra is idle, the requests of clients, and the messages between replicas. Cassandra must
   * be idle before the call, and is idle after it.
   *
   * <p>These three figures are a little too high. They include the requests that are in flight when
   * the window closes, and those of idle clients.
   *
   * @param pause the longest pause between the writes that follow the load. Cassandra's other work
   *     during the wait is in the figures, so subjects that are compared must get the same value
   */
  public Figures untilIdle(Subject subject, Load load, Duration window, Duration pause)
      throws Exception {
    long requestsBefore = requests();
    long messagesBefore = messages();
    CpuTimes before = CpuTimes.now(cassandra.processes());
    Map<String, Double> values = new LinkedHashMap<>(subject.measure(load, window).values());
    // The first late writes come up to two pauses after the load has begun.
    Duration first = pause.multipliedBy(2).minus(window);
    Duration longest = first.compareTo(pause) > 0 ? first : pause;
    settle(load.writes() ? longest : Duration.ZERO);
    long nanos = CpuTimes.now(cassandra.processes()).minus(before).serverNanos();
    if (load.writes() && values.containsKey(Figures.SERVER)) {
      double events = values.getOrDefault(Figures.RATE, 0.0) * window.toNanos() / 1e9;
      values.put(Figures.SERVER_UNTIL_IDLE, nanos / 1e3 / events);
      values.put(Figures.REQUESTS, (requests() - requestsBefore) / events);
      if (cassandra.replicas() > 1) {
        values.put(Figures.MESSAGES, (messages() - messagesBefore) / events);
      }
    }
    return new Figures(values);
  }

  /**
   * Waits for late writes, and then {@linkplain #settle() for Cassandra}.
   *
   * @param pause the longest pause between late writes; zero if there are none
   */
  public void settle(Duration pause) throws IOException, InterruptedException {
    if (!pause.isZero()) {
      awaitQuiet(pause);
    }
    settle();
  }

  /** Waits until clients have sent hardly any request for longer than a pause. */
  private void awaitQuiet(Duration pause) throws InterruptedException {
    long quietSeconds = 0;
    long before = requests();
    for (int second = 0; second < MAX_SECONDS && quietSeconds <= pause.toSeconds(); second++) {
      TimeUnit.SECONDS.sleep(1);
      long now = requests();
      quietSeconds = now - before < IDLE_REQUESTS ? quietSeconds + 1 : 0;
      before = now;
    }
  }

  /** The requests of the clients that are connected. */
  private long requests() {
    return sumOfAllNodes("SELECT request_count FROM system_views.clients");
  }

  /** The writes to a partition that all replicas have applied. */
  private long mutations() {
    return sumOfAllNodes("SELECT count FROM system_views.local_write_latency");
  }

  private long messages() {
    return sumOfAllNodes("SELECT sent_count FROM system_views.internode_outbound");
  }

  private long sumOfAllNodes(String query) {
    long sum = 0;
    for (Node node : session.getMetadata().getNodes().values()) {
      for (Row row :
          session.execute(SimpleStatement.newInstance(query).setNode(node).setTimeout(ANSWER))) {
        sum += row.getLong(0);
      }
    }
    return sum;
  }

  /**
   * Lets Cassandra flush and compact what was stored, so that this work does not count against the
   * next measurement.
   */
  public void settle() throws IOException, InterruptedException {
    cassandra.settle();
  }

  @Override
  public void close() {
    session.close();
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.week;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import io.holdfast.benchmarks.harness.ClassPaths;
import io.holdfast.benchmarks.harness.Worker;
import io.holdfast.benchmarks.harness.WorkerProcess;
import io.holdfast.benchmarks.harness.Workers;
import io.holdfast.benchmarks.week.WeekEntry.Kind;
import io.holdfast.internal.subscription.control.ManagerNames;
import io.holdfast.test.FreePort;
import io.holdfast.test.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/**
 * The processes of {@code ./benchmark week}, and what happens to them. A step that fails throws.
 */
final class Week implements AutoCloseable {
  private static final int BURST = 1_500;
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(90);
  private static final String EVENTS = WeekApplication.KEYSPACE + ".events";
  private static final String DRIVER_EVENTS = WeekControl.DRIVER_KEYSPACE + ".events";
  private static final String PEER_EVENTS = WeekControl.PEER_KEYSPACE + ".messages";
  private static final String ALTER_WITH = "ALTER TABLE %s WITH gc_grace_seconds = 900000";

  private record Node(String name, int port, WorkerProcess<WeekNode> worker) {
    WeekNode calls() {
      return worker.remote();
    }
  }

  /** The application nodes that get calls. The oldest comes first. */
  private final List<Node> applications = new ArrayList<>();

  private final Workers workers = new Workers(List.of());
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Path folder;
  private final WeekCassandra cassandra;

  /** The process of the bare driver and the peer. */
  private final WeekCaller control;

  /** The ports of all application nodes, in the order of their starts. */
  private final List<Integer> ports;

  /** At the failovers, the first manager runs on the oldest node, and the second on the next. */
  private final List<String> managers;

  private int applicationNumber;

  /** Starts Cassandra, and then the bare driver and the peer, which create their tables. */
  Week(Path folder, Set<WeekEvent> events) throws Exception {
    this.folder = folder;
    int replaced = events.contains(WeekEvent.DEPLOY) ? 3 : 0;
    int started = replaced + (events.contains(WeekEvent.SCALE_OUT) ? 4 : 3);
    ports = Stream.generate(() -> FreePort.on("127.0.0.1")).distinct().limit(started).toList();
    List<String> last = ports.stream().skip(replaced).map(WeekApplication::address).toList();
    managers = last.stream().limit(2).map(node -> ManagerNames.on(node, Set.copyOf(last))).toList();
    cassandra = new WeekCassandra(folder);
    try {
      WeekControl.Start start = new WeekControl.Start(process("control", 0, List.of()));
      control = launch("control", "peer-lib", WeekCaller.class, start).remote();
      control.steady(false);
    } catch (Exception e) {
      close();
      throw e;
    }
  }

  /** Makes an event happen. A second of load comes before it, and three follow. */
  void perform(WeekEvent event) throws Exception {
    Thread.sleep(1_000);
    switch (event) {
      case FIRST_START -> firstStart();
      case QUIET -> Thread.sleep(6_000);
      case PAUSE -> pause();
      case SLOW_DRAIN -> drainWhileAnotherIsSlow();
      case DRAIN -> {
        burst(Kind.TRANSACTION, 10);
        cassandra.restart(2);
      }
      case ALTER_WITH -> alterWithBurst();
      case ALTER_ADD -> addColumns();
      case KILL -> {
        cassandra.node(0).kill();
        Thread.sleep(4_000);
        cassandra.restart(0);
      }
      case DEPLOY -> deploy();
      case SAME_STREAMS -> {
        for (Node node : applications.subList(0, 2)) {
          node.calls()
              .burst(List.of(Kind.CONTENDED_APPEND), WeekApplication.CONTENDED_STREAMS, 5_000);
        }
        Thread.sleep(5_000);
      }
      case REPAIR -> {
        cassandra.repair(WeekApplication.KEYSPACE);
        cassandra.repair(WeekControl.DRIVER_KEYSPACE);
        cassandra.repair(WeekControl.PEER_KEYSPACE);
      }
      case BOOTSTRAP -> cassandra.bootstrap();
      case SCALE_OUT -> {
        addApplication();
        Thread.sleep(12_000); // Sharding moves some shards every 10 s.
      }
      case FREEZE_APPLICATION -> freezeApplication();
      case KILL_APPLICATION -> {
        Node oldest = applications.remove(0);
        requireInstances(oldest, managers.get(0));
        oldest.calls().steady(false);
        oldest.worker().kill();
        Thread.sleep(10_000);
      }
    }
    Thread.sleep(3_000);
  }

  /** Starts the steady load of all processes, or ends it and waits for their calls in flight. */
  void load(boolean on) throws Exception {
    for (Node node : applications) {
      node.calls().steady(on);
    }
    control.steady(on);
  }

  WeekReport.Found inspect(List<String> streams) throws Exception {
    return applications.get(0).calls().inspect(streams);
  }

  private void firstStart() throws Exception {
    List<Callable<Boolean>> starts = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      Node node = launchApplication();
      applications.add(node);
      starts.add(() -> {
        node.calls().getReady(true);
        node.calls().steady(true);
        return true;
      });
    }
    for (Future<Boolean> start : threads.invokeAll(starts)) {
      start.get();
    }
    Thread.sleep(5_000);
  }

  private Node launchApplication() throws IOException {
    int port = ports.get(applicationNumber);
    List<Integer> seeds =
        applications.isEmpty() ? List.of(port) : applications.stream().map(Node::port).toList();
    String name = "app-" + ++applicationNumber;
    WeekApplication.Start start = new WeekApplication.Start(process(name, port, seeds), managers);
    return new Node(name, port, launch(name, "lib", WeekNode.class, start));
  }

  private WeekLoad.Start process(String name, int port, List<Integer> seeds) {
    return new WeekLoad.Start(name, cassandra.contact(), folder.toString(), port, seeds);
  }

  private <T> WorkerProcess<T> launch(
      String name, String libraries, Class<T> type, Worker<T> worker) throws IOException {
    String classPath = ClassPaths.of(ClassPaths.self(), libraries);
    return workers.startSmall(name, classPath, type, worker, folder.resolve(name + ".log"));
  }

  private Node addApplication() throws Exception {
    Node node = launchApplication();
    node.calls().getReady(false);
    node.calls().steady(true);
    applications.add(node);
    return node;
  }

  /** As the manual says: a new node starts before an old one stops, and the oldest stops last. */
  private void deploy() throws Exception {
    for (int i = applications.size() - 1; i >= 0; i--) {
      Node successor = addApplication();
      Thread.sleep(2_000);
      Node old = applications.remove(i);
      old.calls().steady(false);
      old.worker().stop(STOP_TIMEOUT);
      successor.calls().inherit(old.name());
    }
  }

  /** Makes sure that such calls are in flight at the next moment. */
  private void burst(Kind kind, int callers) throws Exception {
    for (Node node : applications) {
      node.calls().burst(List.of(kind), callers, 0);
    }
  }

  private void pause() throws Exception {
    burst(Kind.DURABLE_STATE, 20);
    control.burst(List.of(Kind.DRIVER_CONDITIONAL), 10, 0);
    cassandra.node(1).pause();
    Thread.sleep(2_500);
    cassandra.node(1).resume();
    Thread.sleep(2_000);
  }

  private void drainWhileAnotherIsSlow() throws Exception {
    burst(Kind.TRANSACTION, 10);
    cassandra.node(2).pause();
    Thread.sleep(300);
    CompletableFuture<Void> drained = CompletableFuture.runAsync(cassandra.node(1)::stop, threads);
    Thread.sleep(400);
    cassandra.node(2).resume();
    drained.get();
    cassandra.restart(1);
  }

  /** Holdfast and the bare driver each get their burst while their own table changes. */
  private void alterWithBurst() throws Exception {
    try (CqlSession session = cassandra.contact().connect()) {
      alterWithBurst(session, EVENTS, applications.get(0).calls(), Kind.APPEND, Kind.READ);
      alterWithBurst(session, DRIVER_EVENTS, control, Kind.DRIVER_WRITE, Kind.DRIVER_READ);
      session.execute(ALTER_WITH.formatted(PEER_EVENTS));
    }
  }

  /** Returns when the burst has ended, so that the next one does not compete with it. */
  private static void alterWithBurst(
      CqlSession session, String table, WeekCaller caller, Kind... kinds) throws Exception {
    CompletionStage<AsyncResultSet> altered = session.executeAsync(ALTER_WITH.formatted(table));
    caller.burst(List.of(kinds), BURST, 0);
    Patience.get(altered);
    caller.awaitCalls();
    Thread.sleep(2_000);
  }

  private void addColumns() {
    String streams = WeekApplication.KEYSPACE + ".streams";
    try (CqlSession session = cassandra.contact().connect()) {
      for (String table : List.of(EVENTS, streams, DRIVER_EVENTS, PEER_EVENTS)) {
        session.execute("ALTER TABLE %s ADD added text".formatted(table));
      }
    }
  }

  /** The node returns before the split brain resolver would remove it. */
  private void freezeApplication() throws Exception {
    Node frozen = applications.get(1);
    requireInstances(frozen, managers.get(1));
    frozen.calls().steady(false);
    frozen.worker().process().freeze();
    Thread.sleep(10_000);
    frozen.worker().process().resume();
    Thread.sleep(3_000);
    frozen.calls().steady(true);
  }

  /** The waits of a failover mean nothing unless its node has work that must move. */
  private static void requireInstances(Node node, String manager) throws Exception {
    List<String> running = node.calls().instances();
    if (!running.contains(manager + ".process/0")
        || running.stream().noneMatch(instance -> instance.startsWith(WeekConsumers.QUICK))) {
      throw new IllegalStateException(
          "%s must run %s and %s, but runs %s"
              .formatted(node.name(), manager, WeekConsumers.QUICK, running));
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
    workers.kill();
    cassandra.close();
  }
}

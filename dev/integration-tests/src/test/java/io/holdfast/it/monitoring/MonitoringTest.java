// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.monitoring;

import static io.holdfast.internal.metrics.OperationOutcome.SUCCESS;
import static io.holdfast.internal.metrics.OperationOutcome.UNAVAILABLE;
import static io.holdfast.internal.metrics.OperationOutcome.UNKNOWN;
import static io.holdfast.internal.metrics.OperationOutcome.UNREADABLE;
import static io.holdfast.internal.metrics.TimedOperation.APPEND;
import static io.holdfast.internal.metrics.TimedOperation.CLAIM;
import static io.holdfast.internal.metrics.TimedOperation.FENCE_READ;
import static io.holdfast.internal.metrics.TimedOperation.RECOVERY;
import static io.holdfast.internal.metrics.TimedOperation.REPLAY;
import static io.holdfast.internal.metrics.TimedOperation.SNAPSHOT_LOAD;
import static io.holdfast.internal.metrics.TimedOperation.SNAPSHOT_SAVE;
import static io.holdfast.internal.metrics.TimedOperation.WRITE;
import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.management.UnixOperatingSystemMXBean;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.DurableSubscriptionBuilder;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.metrics.OperationOutcome;
import io.holdfast.internal.metrics.Problem;
import io.holdfast.internal.metrics.Quantity;
import io.holdfast.internal.metrics.TimedOperation;
import io.holdfast.it.monitoring.MonitoredNode.Noted;
import io.holdfast.test.FreePort;
import io.holdfast.test.Patience;
import io.holdfast.test.Prometheus;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.workflows.Workflows;
import io.micrometer.core.instrument.Timer;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Prometheus scrapes two nodes of a Spring service, with the configuration of the manual. The tests
 * build on each other, from a healthy service to a stopped one. Here an alert only has to become
 * pending; promtool checks when it fires.
 */
@Tag("slow")
@Tag("sample")
@EnabledIf("io.holdfast.test.Prometheus#canTest")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MonitoringTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final Path DEPLOY = Path.of("../../sample-app/deploy");
  private static final Path DASHBOARD = DEPLOY.resolve("grafana/holdfast.json");
  private static final Path RULES = DEPLOY.resolve("prometheus/holdfast-alerts.yml");
  private static final Noted KIB = new Noted("x".repeat(1_000));

  /** The machine, or the JVM that all tests share, may really have these faults. */
  private static final Set<String> OF_MACHINE =
      Set.of("AppendsSlow", "DiskFull", "ErrorsLogged", "FeedBehind", "HeapFull");

  private static final Set<String> comparedQueries = new ConcurrentSkipListSet<>();
  private static final Set<String> raisedAlerts = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);

  @TempDir private static Path folder;
  @AutoClose private static MonitoredNode one;
  @AutoClose private static MonitoredNode two;
  @AutoClose private static Prometheus prometheus;
  private static RawValues raw;
  private static RawValues rawOfOne;

  @BeforeAll
  static void start() throws IOException {
    String keyspace = CASSANDRA.newKeyspaceName();
    int seed = FreePort.on("127.0.0.1");
    one = MonitoredNode.start(CASSANDRA, keyspace, seed, seed);
    two = MonitoredNode.start(CASSANDRA, keyspace, seed, /* own= */ 0);
    Workflows workflows = one.context().getBean(Workflows.class);
    workflows
        .names()
        .forEach(name -> get(workflows.subscription(name).awaitCaughtUp(Patience.LIMIT)));

    Files.copy(RULES, folder.resolve(RULES.getFileName()));
    String configuration =
        MonitoredNode.MANUAL
            .blocks("yaml")
            .get(0)
            .code()
            .replace("15s", "500ms")
            .replaceAll(
                "targets: .*", "targets: ['%s', '%s']".formatted(one.instance(), two.instance()));
    prometheus = new Prometheus(Files.writeString(folder.resolve("prometheus.yml"), configuration));
    await().until(() -> prometheus.query("up == 1").size() == 2);
    raw = RawValues.of(one, two);
    rawOfOne = RawValues.of(one);
  }

  @Test
  @Order(1)
  void showsAKnownLoad() {
    DurableSubscription reader =
        subscription("Order").start(one.store(), event -> completedFuture(null));
    List<Long> nanos = new ArrayList<>();
    for (int i = 0; i < 600; i++) {
      var orders = (i % 3 == 0 ? two : one).streams("Order");
      long began = System.nanoTime();
      nanos.add(
          get(orders.append("o" + i / 2, KIB, KIB).thenApply(done -> System.nanoTime() - began)));
    }
    for (int i = 0; i < 100; i++) {
      get(two.streams("Order").tryAppend("o" + i, ExpectedVersion.noStream(), KIB));
    }
    get(reader.awaitCaughtUp(Patience.LIMIT));
    for (int i = 0; i < 20; i++) {
      get(one.store().deleteStream("Order|o" + i, ExpectedVersion.any()));
    }
    double median = nanos.stream().sorted().toList().get(300) / 1e9;
    look(board -> {
      long more = appendsOfManagers();
      double share = 600.0 / (600 + more);
      board.shows("Nodes that answer", 2);
      board.shows("Members up", 2);
      board.shows("Unreachable", 0);
      board.shows("Not available", 0);
      board.showsRateOf("Appends", 600, more);
      board.showsRateOf("Appends by outcome/success", 600, more);
      board.showsRateOf("Appends by outcome/conflict", 100);
      board.showsRateOf("Appends by node/" + one.instance(), 400, more);
      board.showsRateOf("Appends by node/" + two.instance(), 300, more);
      board.showsRateOf("Writes by outcome/success", 600, more);
      board.showsBetween("Events and bytes of a write/events", 1.9 * share, 2.1);
      board.showsBetween("Events and bytes of a write/KiB", 1.9 * share, 2.6);
      board.showsRateOf("Replays and deletions/deletions, success", 20);
      board.showsRateOf("Read from the feed/events, " + one.instance(), 1_200, more);
      board.showsBetween("Append latency/p50", median / 2, median * 2);
      showsLatencies(board);
      showsInnerWork(board);
    });
  }

  /** Each manager saves its position from time to time. */
  private static long appendsOfManagers() {
    return get(one.store().getStreamVersion("Reminders.progress|log"))
        + get(one.store().getStreamVersion("Expiry.progress|log"));
  }

  private static void showsLatencies(Dashboard board) {
    for (int percent : List.of(50, 95, 99)) {
      board.showsPercentile("Append latency/p" + percent, percent, raw.nanos(APPEND));
      board.showsPercentile("Write latency/p" + percent, percent, raw.nanos(WRITE));
    }
    board.showsPercentile("Append, p99", 99, raw.nanos(APPEND));
    board.showsPercentile("Recoveries/p99, seconds", 99, raw.nanos(RECOVERY));
    board.showsPercentile("Fence read latency/p50", 50, raw.nanos(FENCE_READ));
    board.showsPercentile("Fence read latency/p99", 99, raw.nanos(FENCE_READ));
  }

  /** The load does not determine these values. */
  private static void showsInnerWork(Dashboard board) {
    board.showsRateOf(
        "Events stored/" + one.instance(), rawOfOne.amounts(Quantity.BATCH_EVENTS).getSum());
    board.showsRateOf("Recoveries/success", raw.nanos(RECOVERY).size());
    board.showsRateOf("Fence reads/success", raw.nanos(FENCE_READ).size());
    board.showsAbout(
        "Fence reads/requests that share one",
        raw.amounts(Quantity.FENCE_READ_REQUESTS).getAverage());
    board.showsAbout("Delay/mean", raw.amounts(Quantity.FEED_DELAY).getAverage());
    board.showsRateOf("Rows of the log/written", raw.amounts(Quantity.LOG_ENTRIES).getCount());
    board.showsRateOf("Rows of the log/used", raw.amounts(Quantity.FEED_ROWS).getSum());
  }

  @Test
  @Order(2)
  void raisesNoAlertForAHealthyService() {
    await().untilAsserted(() -> assertThat(alerts()).isSubsetOf(OF_MACHINE));
  }

  @Test
  @Order(3)
  @SuppressWarnings("CallToSystemGC") // The meters of pauses come with the first pause.
  void showsTheProcess() {
    String node = one.instance();
    System.gc();
    await()
        .until(() -> prometheus.query("jvm_gc_pause_seconds_sum{cause='System.gc()'}").size() == 2);
    double before = pausedSeconds();
    System.gc();
    await().until(() -> pausedSeconds() > before);
    raises("ErrorsLogged", () -> LoggerFactory.getLogger(getClass()).error("An error, on purpose"));
    var machine = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    look(board -> {
      long limit = Runtime.getRuntime().maxMemory();
      board.showsAbout("Heap/limit", (double) limit);
      board.showsAbout(
          "Heap/" + node,
          (double) ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
      board.showsBetween(
          "Garbage collection/" + node,
          0.5 * (pausedSeconds() - before) / Dashboard.WINDOW_SECONDS,
          1.1 * pausedSeconds() / Dashboard.WINDOW_SECONDS);
      board.showsAbout(
          "Garbage collection/longest, seconds, " + node,
          pauses().stream().mapToDouble(it -> it.max(TimeUnit.SECONDS)).max().orElseThrow());
      board.showsBetween("CPU/" + node, 0.001, 1);
      board.showsBetween("CPU/whole machine, " + node, 0.001, 1);
      board.showsAbout(
          "Threads and files/threads, " + node,
          ManagementFactory.getThreadMXBean().getThreadCount());
      board.showsAbout(
          "Threads and files/files, " + node, (double) machine.getOpenFileDescriptorCount());
      long errors =
          (long)
              one.registry().get("logback.events").tag("level", "error").functionCounter().count();
      board.showsRateOf(
          "Log/error", 2, 2 * (errors - 1)); // Both nodes count the lines of this JVM.
    });
  }

  private static Collection<Timer> pauses() {
    return one.registry().get("jvm.gc.pause").timers();
  }

  private static double pausedSeconds() {
    return pauses().stream().mapToDouble(it -> it.totalTime(TimeUnit.SECONDS)).sum();
  }

  @Test
  @Order(4)
  void showsSubscriptionsThatFailWaitOrStop() {
    DurableSubscription mail =
        subscription("Mail")
            .onFailure(FailurePolicy.parkEvent())
            .start(one.store(), event -> failedFuture(new IOException("no mail server")));
    look(board -> board.shows("Failed attempts/Mail (holdfast)", 0));
    raises("SubscriptionFailing", () -> append("Mail", 3));
    awaitAlert("SubscriptionParked");
    look(board -> {
      board.shows("Parked events/Mail (holdfast)", 3);
      board.showsRateOf("Failed attempts/Mail (holdfast)", 6);
    });

    get(mail.pause());
    long began = System.nanoTime();
    append("Mail", 1);
    look(board -> {
      double seconds = (System.nanoTime() - began) / 1e9;
      board.showsBetween("Lag/Mail (holdfast)", seconds / 2, seconds * 1.5);
      board.shows("Lag/Order (holdfast)", 0);
    });
    raises("SubscriptionNotRunning", () -> get(mail.stop()));
  }

  @Test
  @Order(5)
  void showsDeadlinesThatFailOrWait() {
    raises("DeadlinesFailing", () -> append("Invoice", 2));
    raises("DeadlinesHeld", () -> append("Payment", 1));
    raises("DeadlinesOverdue", () -> append("Booking", 3));
    look(board -> {
      board.shows("Failing deadlines/Reminders", 2);
      board.shows("Overdue deadlines/Expiry", 3);
      board.shows("Interruptions/Expiry", 0);
    });
  }

  /** These faults are not caused, but handed to the node as measurements. */
  @Test
  @Order(6)
  void showsTheFaultsThatANodeHasMeasured() {
    raises("AppendsUnavailable", () -> measure(APPEND, UNAVAILABLE, 200));
    raises("AppendsUnknown", () -> measure(APPEND, UNKNOWN, 100));
    raises("AppendsSlow", () -> measure(APPEND, SUCCESS, 50));
    raises("WritesUnavailable", () -> measure(WRITE, UNAVAILABLE, 1));
    raises("WritesUnknown", () -> measure(WRITE, UNKNOWN, 1));
    raises("FenceReadsUnavailable", () -> measure(FENCE_READ, UNAVAILABLE, 1));
    raises("Unreadable", () -> measure(REPLAY, UNREADABLE, 3));
    raises("StreamsLost", () -> one.measurements().add(Quantity.STREAMS_LOST, 500));
    raises("ClaimsRepeated", () -> one.measurements().add(Quantity.CLAIMS_REPEATED, 700));
    raises("FeedBehind", () -> one.measurements().add(Quantity.FEED_DELAY, 900_000));
    raises(
        "SubscriptionBehind",
        () -> one.measurements().subscription("holdfast", "Old").unattended(Duration.ofMinutes(2)));
    measure(CLAIM, UNKNOWN, 5);
    measure(SNAPSHOT_SAVE, UNAVAILABLE, 7);
    measure(SNAPSHOT_LOAD, UNREADABLE, 9);
    one.measurements().add(Quantity.REPLAYED_EVENTS, 9_000);
    one.measurements().add(Quantity.FEED_DUPLICATES, 1_200);
    look(board -> {
      board.showsAbout("Not available", 300.0 / (raw.nanos(APPEND).size() + 400));
      board.showsRateOf("Replays and deletions/replays, unreadable", 3);
      board.showsRateOf("Replays and deletions/events replayed", 9_000);
      board.showsRateOf("Streams that move/claims, unknown", 5);
      board.showsRateOf("Streams that move/streams lost", 500);
      board.showsRateOf("Streams that move/claims retried", 700);
      board.showsRateOf("Snapshots of actors/saved, unavailable", 7);
      board.showsRateOf("Snapshots of actors/loaded, unreadable", 9);
      board.showsRateOf("Read from the feed/batches left out as duplicates", 1_200);
      board.shows("Delay/longest, " + one.instance(), 900_000);
    });
  }

  @Test
  @Order(7)
  void raisesTheAlertOfEachProblem() {
    for (Problem problem : Problem.values()) {
      String alert = problem.name().replace("_", "");
      if (!raisedAlerts.contains(alert)) {
        raises(alert, () -> one.measurements().report(problem, "on purpose"));
      }
    }
    look(board -> board.showsAbout("What is wrong/no-quorum", 1));
  }

  /** These faults would end the test, so their rules get a threshold that a healthy node meets. */
  @Test
  @Order(8)
  void theOtherRulesFindTheirSeries() {
    Map<String, String> rules = prometheus.rules();
    for (String alert : List.of("MemberUnreachable", "DeadlinesInterrupted", "HeapFull")) {
      String lowered =
          rules.get("Holdfast" + alert).replaceAll("> 0$", "== 0").replace("0.9 *", "0.001 *");
      await(lowered).until(() -> !prometheus.query(lowered).isEmpty());
      raisedAlerts.add(alert);
    }
  }

  @Test
  @Order(9)
  void noticesStoppedNodes() {
    raises("NodeDown", two::close);
    look(board -> {
      board.shows("Nodes that answer", 1);
      board.shows("Members up", 1);
    });
    raises("Down", one::close);
  }

  @Test
  @Order(10)
  void leavesOutNoQueryAndNoAlert() throws IOException {
    assertThat(new Dashboard(DASHBOARD, prometheus).queries()).isSubsetOf(comparedQueries);
    assertThat(prometheus.rules().keySet())
        .isNotEmpty()
        .allMatch(name -> raisedAlerts.contains(name.replace("Holdfast", "")));
  }

  @Test
  void theRulesFireAtTheRightTimes() throws IOException {
    Path tests = RULES.resolveSibling("holdfast-alerts.test.yml");
    assertThat(Prometheus.testRules(tests, folder.resolve("promtool.log"))).contains("SUCCESS");
  }

  private static DurableSubscriptionBuilder subscription(String entityType) {
    return DurableSubscription.named(entityType)
        .instances(1)
        .filter(FeedFilter.all().entityType(entityType));
  }

  private static void append(String entityType, int streams) {
    for (int i = 0; i < streams; i++) {
      get(one.streams(entityType).append("s" + i, KIB));
    }
  }

  private static void measure(TimedOperation operation, OperationOutcome outcome, int times) {
    for (int i = 0; i < times; i++) {
      one.measurements().completed(operation, outcome, TimeUnit.SECONDS.toNanos(2));
    }
  }

  private static void look(Consumer<Dashboard> expectations) {
    await()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(() -> {
          Dashboard board = new Dashboard(DASHBOARD, prometheus);
          expectations.accept(board);
          assertThat(board.differences()).isEmpty();
          comparedQueries.addAll(board.compared());
        });
  }

  /** The alert is silent before its cause, and active after it. */
  private static void raises(String alert, Runnable cause) {
    if (OF_MACHINE.stream().noneMatch(alert::equalsIgnoreCase)) {
      await("no " + alert).until(() -> !alerts().contains(alert));
    }
    cause.run();
    awaitAlert(alert);
  }

  private static void awaitAlert(String alert) {
    await(alert).until(() -> alerts().contains(alert));
    raisedAlerts.add(alert);
  }

  private static Set<String> alerts() {
    Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    prometheus
        .query("ALERTS")
        .forEach(alert -> names.add(alert.labels().get("alertname").replace("Holdfast", "")));
    return names;
  }
}

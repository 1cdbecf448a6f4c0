// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.failure;

import static io.holdfast.it.fixtures.Stages.get;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.context.DriverContext;
import com.datastax.oss.driver.api.core.metadata.NodeStateListenerBase;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.it.failure.AppendHistory.Outcome;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.JournalSystem.Written;
import io.holdfast.it.fixtures.Seeds;
import io.holdfast.it.fixtures.SingleTries;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.journal.HoldfastHealthCheck;
import io.holdfast.journal.JournalException;
import io.holdfast.test.OwnThread;
import io.holdfast.testkit.CassandraExtension;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * A Cassandra node of this test's own, frozen and restarted. It writes each new table to disk, so
 * all tests share one keyspace, with ids of their own.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
@Tag("store")
class NodeOutageTest {
  // Only for the configuration and the names that tests share; nothing here connects to it.
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  @TempDir static Path folder;

  private static final int PARTITION_SIZE = 100;

  private final String keyspace = CASSANDRA.newKeyspaceName();
  private EmbeddedCassandra node;

  @BeforeAll
  void start() {
    node = startNode();
  }

  @AfterAll
  void stop() {
    node.close();
  }

  private static EmbeddedCassandra startNode() {
    return TestConfig.patient(EmbeddedCassandra.builder())
        .dataFolder(folder.resolve("node"))
        .jvmOption("-XX:TieredStopAtLevel=1")
        // As a disposable node: fewer metrics, and idle threads wake up less often.
        .jvmOption("-Dorg.apache.cassandra.disable_mbean_registration=true")
        .jvmOption("-Dcassandra.approximate_time_precision_ms=20")
        .jvmOption("-Dholdfast.child.timer-slack-micros=400")
        .start();
  }

  /** Knows the settings of the last session. Public because the driver creates it by name. */
  public static final class DriverWatch extends NodeStateListenerBase {
    static final String SETTINGS =
        "\ndatastax-java-driver.advanced.node-state-listener.classes = [\"%s\"]"
            .formatted(DriverWatch.class.getName());

    private static final AtomicReference<DriverContext> LAST = new AtomicReference<>();

    public DriverWatch(DriverContext context) {
      LAST.set(context);
    }

    @Override
    public void close() {}

    static Duration maxReconnectionDelay() {
      return requireNonNull(LAST.get())
          .getConfig()
          .getDefaultProfile()
          .getDuration(DefaultDriverOption.RECONNECTION_MAX_DELAY);
    }
  }

  private String common() {
    return """
    datastax-java-driver.basic {
      contact-points = ["127.0.0.1:%s"]
      load-balancing-policy.local-datacenter = "%s"
    }
    holdfast.cassandra.partition-size = %s
    """
        .formatted(node.contactPoint().getPort(), node.datacenter(), PARTITION_SIZE);
  }

  private TestCluster cluster(int nodes, String settings) {
    return TestCluster.start(CASSANDRA, keyspace, nodes, common() + settings);
  }

  private JournalSystem journal(String settings) {
    return JournalSystem.start(CASSANDRA, keyspace, common() + settings);
  }

  /** The texts of the first events of an actor: their numbers. */
  private static List<String> texts(int events) {
    return IntStream.rangeClosed(1, events).mapToObj(Integer::toString).toList();
  }

  /** Waits until each client has got so many more of some answers. */
  private static void awaitMore(
      Appenders appenders, ToLongFunction<AppendHistory> answers, int more) {
    Map<AppendHistory, Long> before =
        appenders.histories().stream().collect(toMap(history -> history, answers::applyAsLong));
    before.forEach(
        (history, count) -> await().until(() -> answers.applyAsLong(history) >= count + more));
  }

  @Test
  void aNodeWithAKeptFolderIsDurable() {
    try (JournalSystem journal = journal("")) {
      journal.store("durable", 1, "1");
      assertThat(new HoldfastHealthCheck(journal.system()).recentProblems())
          .doesNotContainKey("commitlog-periodic");
    }
  }

  @Test
  void answersTrulyWhileCassandraIsFrozen() throws Exception {
    long seed = Seeds.next();
    String settings =
        """
        datastax-java-driver.profiles.holdfast.basic.request.timeout = 4 seconds
        holdfast.journal.circuit-breaker.max-failures = 1000000
        """;
    Appenders appenders;
    try (TestCluster cluster = cluster(1, settings)) {
      appenders = Appenders.start(SingleTries.of(cluster.node(0).system()), 6, seed);
      try {
        for (int round = 0; round < 2; round++) {
          awaitMore(appenders, history -> history.count(Outcome.APPENDED), 3);
          node.pause();
          awaitMore(appenders, AppendHistory::failures, 2);
          node.resume();
        }
        awaitMore(appenders, history -> history.count(Outcome.APPENDED), 3);
      } finally {
        node.resume();
        appenders.stop();
      }
      System.out.println(appenders.histories());
      assertThat(appenders.count(Outcome.UNKNOWN)).isPositive();
      for (AppendHistory history : appenders.histories()) {
        history.appendUntilAcknowledged(SingleTries.of(cluster.node(0).system()));
      }
    }
    // On a slow machine, a read of the first might take more than its seconds.
    try (TestCluster patient = cluster(1, "");
        CqlSession session =
            CqlSession.builder()
                .addContactPoint(node.contactPoint())
                .withLocalDatacenter(node.datacenter())
                .withConfigLoader(DriverConfigLoader.fromString(TestConfig.PATIENT.root().render()))
                .build()) {
      for (AppendHistory history : appenders.histories()) {
        history.verify(patient.node(0));
        history.verifyRows(patient.node(0), session, keyspace, PARTITION_SIZE);
      }
    }
  }

  /** The driver gives up after ten seconds, and so does not the journal's circuit breaker. */
  @Test
  void failsTheWritesOfPersistentActorsWhileCassandraIsAwayForTenSeconds() throws Exception {
    String settings = "datastax-java-driver.profiles.holdfast.basic.request.timeout = 10 seconds";
    List<String> ids = IntStream.range(0, 10).mapToObj(i -> "away-" + i).toList();
    // The second of the writes that fail crosses the border of a partition.
    try (JournalSystem patient = journal("")) {
      ids.forEach(id -> patient.store(id, 1, texts(98).toArray(String[]::new)));
    }
    try (JournalSystem journal = journal(settings)) {
      // On a slow machine, more than its seconds may pass.
      ids.forEach(id -> await().untilAsserted(() -> journal.replay(id)));
      // A writer that is not on the list of writers yet would send no events, and say so.
      await().untilAsserted(() -> journal.store("first-" + UUID.randomUUID(), 1, "1"));
      node.pause();
      List<CompletableFuture<Written>> writes;
      try {
        writes =
            ids.stream()
                .map(id ->
                    OwnThread.supply(() ->
                        journal.write(
                            JournalSystem.atomic(id, 99, "99"),
                            JournalSystem.atomic(id, 100, "100", "101"))))
                .toList();
        for (CompletableFuture<Written> write : writes) {
          Written written = get(write);
          assertThat(written.stored()).isEmpty();
          assertThat(written.rejected()).isEmpty();
          assertThat(written.failure())
              .isInstanceOfSatisfying(
                  JournalException.class,
                  failure ->
                      assertThat(failure.outcome()).isEqualTo(JournalException.Outcome.UNKNOWN));
        }
      } finally {
        node.resume();
      }
      ids.forEach(id -> await().untilAsserted(() -> journal.replay(id)));
    }
    try (JournalSystem patient = journal("")) {
      for (String id : ids) {
        List<String> recovered = patient.replay(id).texts();
        assertThat(recovered).isIn(texts(98), texts(99), texts(101));
        patient.store(id, recovered.size() + 1, "after");
        assertThat(patient.replay(id).texts()).hasSize(recovered.size() + 1).endsWith("after");
      }
    }
  }

  /** The driver would wait for an hour: nobody but the journal itself can give the writes up. */
  @Test
  void answersEveryPersistOverARestartOfTheJournalsActor() {
    String settings =
        """
        datastax-java-driver.profiles.holdfast.basic.request.timeout = 1 hour
        holdfast.journal.circuit-breaker { call-timeout = 7 seconds, max-failures = 1000000 }
        """;
    List<String> ids = IntStream.range(0, 10).mapToObj(i -> "restarted-" + i).toList();
    try (JournalSystem patient = journal("")) {
      ids.forEach(id -> patient.store(id, 1, "1"));
    }
    try (JournalSystem journal = journal(settings)) {
      // While it connects, and on a slow machine later, too, more than its seconds may pass.
      ids.forEach(id -> await().untilAsserted(() -> journal.replay(id)));
      node.pause();
      try {
        List<Supplier<Written>> writes =
            ids.stream().map(id -> journal.send(JournalSystem.atomic(id, 2, "2"))).toList();
        journal.restart();
        for (Supplier<Written> write : writes) {
          assertThat(write.get().failure())
              .isInstanceOf(TimeoutException.class)
              .hasMessageContaining("circuit-breaker.call-timeout");
        }
      } finally {
        node.resume();
      }
      ids.forEach(id -> await().untilAsserted(() -> journal.replay(id)));
    }
    try (JournalSystem patient = journal("")) {
      for (String id : ids) {
        List<String> recovered = patient.replay(id).texts();
        assertThat(recovered).isIn(List.of("1"), List.of("1", "2"));
        patient.store(id, recovered.size() + 1, "after");
        assertThat(patient.replay(id).texts()).hasSize(recovered.size() + 1).endsWith("after");
      }
    }
  }

  @Test
  void keepsEverythingOverARestartOfEverything() {
    long seed = Seeds.next();
    Random random = new Random(seed);
    List<AppendHistory> histories = new ArrayList<>();
    List<String> actorEvents = List.of("one", "two", "three");
    try (TestCluster cluster = cluster(2, "")) {
      for (int stream = 0; stream < 5; stream++) {
        AppendHistory history = new AppendHistory("kept-" + stream);
        histories.add(history);
        // More than a partition holds.
        for (int batch = 0; batch < 6; batch++) {
          assertThat(
                  history.append(
                      SingleTries.of(cluster.node(batch % 2).system()), 17 + random.nextInt(10)))
              .isEqualTo(Outcome.APPENDED);
        }
      }
    }
    try (JournalSystem journal = journal("")) {
      journal.store("actor", 1, actorEvents.toArray(String[]::new));
    }
    try (TestCluster cluster = cluster(1, DriverWatch.SETTINGS)) {
      EventStore store = cluster.store(0);
      AppendEventInput<String> event = AppendEventInput.of("running", "Told", "text");
      assertThat(get(store.append(event)).currentVersion()).isEqualTo(1);
      node.restart();
      await().ignoreExceptions().until(() -> get(store.append(event)).currentVersion() > 1);
      // By default, the driver would wait for up to a minute after a long outage.
      assertThat(DriverWatch.maxReconnectionDelay()).isEqualTo(Duration.ofSeconds(2));
    }

    try (TestCluster cluster = cluster(1, "")) {
      for (AppendHistory history : histories) {
        history.verify(cluster.node(0));
        assertThat(history.append(SingleTries.of(cluster.node(0).system()), 3))
            .isEqualTo(Outcome.APPENDED);
        history.verify(cluster.node(0));
      }
    }
    try (JournalSystem journal = journal("")) {
      assertThat(journal.replay("actor").texts()).isEqualTo(actorEvents);
      journal.store("actor", 4, "four");
      assertThat(journal.replay("actor").texts()).containsExactly("one", "two", "three", "four");
    }
  }
}

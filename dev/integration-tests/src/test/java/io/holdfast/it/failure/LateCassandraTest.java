// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.failure;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendResult;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.journal.HoldfastHealthCheck;
import io.holdfast.test.FreePort;
import io.holdfast.testkit.CassandraExtension;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;

/** The application is there before its Cassandra, which takes its disk for almost full. */
@Tag("slow")
@Tag("store")
class LateCassandraTest {
  // Only for the configuration that tests share; nothing here connects to it.
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final String UNBOUNDED =
      "holdfast.event-store { append-timeout = 10 minutes, read-timeout = 10 minutes }\n";

  private static String contactPoint(int port) {
    return """
    datastax-java-driver.basic {
      contact-points = ["127.0.0.1:%s"]
      load-balancing-policy.local-datacenter = datacenter1
    }
    """
        .formatted(port);
  }

  private static AppendEventInput<?> event() {
    return AppendEventInput.of("stream", "Happened", JsonNodeFactory.instance.objectNode())
        .withExpectedVersion(0);
  }

  @Test
  void waitsForCassandraAndSaysSoAndNamesItsFullDisk() throws Exception {
    int port = FreePort.on("127.0.0.1");
    String settings =
        contactPoint(port)
            + UNBOUNDED
            + """
            holdfast.cassandra.connect { timeout = 10 minutes, retry-interval = 200 ms }
            holdfast.journal.circuit-breaker.call-timeout = 10 minutes
            """;
    Logger logger = (Logger) LoggerFactory.getLogger("io.holdfast.internal");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    Logger attempts =
        (Logger) LoggerFactory.getLogger("io.holdfast.internal.cassandra.CassandraConnection");
    attempts.setLevel(Level.DEBUG);
    try (TestCluster cluster =
        TestCluster.start(CASSANDRA, CASSANDRA.newKeyspaceName(), 1, settings)) {
      EventStore store = cluster.store(0);
      CompletableFuture<? extends AppendResult<?>> append =
          store.append(event()).toCompletableFuture();
      CompletableFuture<Long> version = store.getStreamVersion("other").toCompletableFuture();
      await().until(() -> logged(log, "attempt 3"));
      assertThat(append).isNotDone();
      assertThat(version).isNotDone();
      try (TestCluster impatient =
          TestCluster.start(
              CASSANDRA,
              CASSANDRA.newKeyspaceName(),
              1,
              contactPoint(port) + UNBOUNDED + "holdfast.cassandra.connect.timeout = 3 s")) {
        CompletionStage<FeedEvent> fed =
            impatient
                .store(0)
                .subscribeAll(FeedFilter.all(), FeedOffset.beginning())
                .runWith(Sink.head(), impatient.node(0).system());
        CompletionStage<DurableSubscription> subscription =
            DurableSubscription.named("late")
                .start(impatient.store(0), event -> CompletableFuture.completedFuture(null))
                .started();
        try (EmbeddedCassandra node = tellsAtOnce(impatient, port)) {
          assertThat(node.contactPoint().getPort()).isEqualTo(port);
          assertThat(get(append).currentVersion()).isEqualTo(1);
          assertThat(get(version)).isZero();
          get(impatient.store(0).ready());
          assertThat(get(impatient.store(0).append(event())).currentVersion()).isEqualTo(1);
          assertThat(get(fed).event().streamId()).isEqualTo("stream");
          get(subscription);
          assertNamesTheFullDisk(cluster);
        }
      }
      assertThat(logged(log, "127.0.0.1:" + port)).isTrue();
      assertThat(logged(log, "Subscription 'late' is started")).isTrue();
      assertThat(List.copyOf(log.list))
          .extracting(ILoggingEvent::getFormattedMessage)
          .filteredOn(line -> line.startsWith("Subscription 'late' cannot be started yet"))
          .as("one line for each cause, not for each attempt")
          .hasSizeBetween(1, 3);
    } finally {
      attempts.setLevel(null);
      logger.detachAppender(log);
    }
  }

  /** Refuses what is asked of it, and Cassandra starts. */
  private static EmbeddedCassandra tellsAtOnce(TestCluster cluster, int port) {
    CompletableFuture<Void> ready = cluster.store(0).ready().toCompletableFuture();
    // The first attempt may take longer than requests wait.
    await()
        .untilAsserted(() ->
            assertThat(failure(cluster.store(0).append(event()), UnavailableException.class))
                .hasMessageContainingAll("127.0.0.1:" + port, "Connection refused"));
    assertThat(failure(cluster.store(0).readStream("stream"), UnavailableException.class))
        .hasMessageContaining("Connection refused");
    assertThat(ready).isNotDone();
    return TestConfig.patient(EmbeddedCassandra.builder())
        .cqlPort(port)
        .disposable()
        .setting("data_disk_usage_percentage_warn_threshold", "1")
        .setting("data_disk_usage_max_disk_size", "1MiB")
        .jvmOption("-Dcassandra.disk_usage.monitor_interval_ms=500")
        .start();
  }

  private static void assertNamesTheFullDisk(TestCluster cluster) {
    HoldfastHealthCheck check = new HoldfastHealthCheck(cluster.node(0).system().classicSystem());
    await()
        .untilAsserted(() ->
            assertThat(check.recentProblems())
                .containsEntry(
                    "disk-full",
                    "The disks of these Cassandra nodes are almost full: 127.0.0.1. Add disk space, or remove"
                        + " Cassandra's old snapshots. Deleting events does not help: a deletion is a write, too"
                        + " (docs/operations/cassandra.md, Full disks)"));
  }

  private static boolean logged(ListAppender<ILoggingEvent> log, String text) {
    return List.copyOf(log.list).stream()
        .anyMatch(event -> event.getFormattedMessage().contains(text));
  }

  @Test
  void givesUpWithAMessageThatSaysWhatToDo() throws Exception {
    int port = FreePort.on("127.0.0.1");
    String settings =
        """
        datastax-java-driver.basic.contact-points = ["127.0.0.1:%s"]
        holdfast.cassandra.connect { timeout = 3 s, retry-interval = 200 ms }
        """
            .formatted(port);
    try (TestCluster cluster =
        TestCluster.start(CASSANDRA, CASSANDRA.newKeyspaceName(), 1, settings)) {
      EventStore store = cluster.store(0);
      List<UnavailableException> failures =
          List.of(
              failure(store.append(event()), UnavailableException.class),
              failure(store.getStreamVersion("stream"), UnavailableException.class),
              failure(store.readStream("stream"), UnavailableException.class));
      for (UnavailableException failure : failures) {
        assertThat(failure)
            .hasMessageContaining("127.0.0.1:" + port)
            .hasMessageContaining("3 s")
            .hasMessageContaining("holdfast.cassandra.connect.timeout");
      }
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.failure;

import static io.holdfast.it.fixtures.Stages.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.embedded.EmbeddedCassandraCluster;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.journal.HoldfastHealthCheck;
import io.holdfast.test.ChildJvm;
import io.holdfast.test.FreePort;
import io.holdfast.test.Patience;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * All Cassandra nodes return at new addresses, and a name leads to one of them. The application has
 * its own process, because a JVM chooses its hosts file at start.
 */
@Tag("exhaustive")
@Tag("alone")
class MovedCassandraTest {
  private static final String BEFORE = "127.0.59.1";
  private static final String AFTER = "127.0.59.11";
  private static final String FOREIGN = "127.0.59.21";

  @TempDir private Path folder;

  private final int port = FreePort.on(BEFORE);
  private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();

  @Test
  void followsTheNameToItsOwnClusterOnly() throws IOException {
    ChildJvm application =
        ChildJvm.startSmall(
            "application",
            System.getProperty("java.class.path"),
            ProcessBuilder.Redirect.INHERIT,
            List.of(
                "-Djdk.net.hosts.file=" + resolveTo(BEFORE),
                "-Dsun.net.inetaddr.ttl=0",
                "-Dsun.net.inetaddr.negative.ttl=0",
                Application.class.getName(),
                Integer.toString(port)));
    application.readAnswers(answers::add, () -> {});
    try {
      try (EmbeddedCassandraCluster cluster = startAt(BEFORE)) {
        cluster.awaitAllUp(Patience.LIMIT);
        awaitAnswer(application, "append", "stored at 1");
      }
      resolveTo("");
      awaitAnswer(application, "health", "UnknownHostException");

      try (EmbeddedCassandra foreign =
          EmbeddedCassandra.builder()
              .address(FOREIGN)
              .cqlPort(port)
              .clusterName("shop")
              .disposable()
              .start()) {
        resolveTo(foreign.contactPoint().getAddress().getHostAddress());
        awaitAnswer(application, "health", "another Cassandra cluster");
        awaitAnswer(application, "append", "another Cassandra cluster");
      }

      try (EmbeddedCassandraCluster cluster = startAt(AFTER)) {
        cluster.awaitAllUp(Patience.LIMIT);
        resolveTo(AFTER);
        awaitAnswer(application, "append", "stored at 2");
        awaitAnswer(application, "health", "healthy");
      }
    } finally {
      application.kill();
    }
  }

  private EmbeddedCassandraCluster startAt(String address) {
    return EmbeddedCassandraCluster.builder()
        .nodes(2)
        .baseAddress(address)
        .cqlPort(port)
        .clusterName("shop")
        .datacenter("here")
        .heap("512m")
        .dataFolder(folder.resolve("data"))
        .start();
  }

  /** Writes the hosts file; without the name if the address is empty. */
  private Path resolveTo(String address) throws IOException {
    return Files.writeString(
        folder.resolve("hosts"),
        "127.0.0.1 localhost\n" + (address.isEmpty() ? "" : address + " cassandra.test\n"));
  }

  private void awaitAnswer(ChildJvm application, String request, String expected) {
    await()
        .untilAsserted(() -> {
          application.send(request);
          assertThat(answers.poll(Patience.LIMIT.toMillis(), TimeUnit.MILLISECONDS))
              .contains(expected);
        });
  }

  /** Answers each line {@code append} or {@code health}. Its argument is Cassandra's port. */
  static final class Application {

    private Application() {}

    public static void main(String[] arguments) throws IOException {
      PrintStream output = System.out;
      System.setOut(System.err);
      try (BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
        String request = input.readLine();
        ActorSystem<Void> system =
            ActorSystem.create(
                Behaviors.empty(),
                "moved",
                ConfigFactory.load(
                    ConfigFactory.parseString(
                            """
                            pekko.actor.provider = cluster
                            pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
                            holdfast.health-check.tolerance = 0 s
                            holdfast.cassandra.schema.replication { class = NetworkTopologyStrategy, replication_factor = 2 }
                            datastax-java-driver.basic {
                              contact-points = ["cassandra.test:%s"]
                              load-balancing-policy.local-datacenter = here
                            }
                            """
                                .formatted(arguments[0]))
                        .withFallback(TestConfig.PATIENT)));
        Cluster.get(system).manager().tell(Join.create(system.address()));
        EventStore store = EventStore.builder(system).start();
        HoldfastHealthCheck health = new HoldfastHealthCheck(system.classicSystem());
        for (; request != null; request = input.readLine()) {
          output.println(
              request.equals("append") ? append(store) : get(health.problem()).orElse("healthy"));
        }
      }
      Runtime.getRuntime().halt(0);
    }

    private static String append(EventStore store) {
      AppendOutcome outcome =
          get(
              store.tryAppend(
                  AppendBatchInput.of("Order|17", List.of(NewEvent.of("Noted", "text")))));
      return outcome instanceof AppendOutcome.Stored stored
          ? "stored at " + stored.currentVersion()
          : outcome.failure().orElseThrow().toString();
    }
  }
}

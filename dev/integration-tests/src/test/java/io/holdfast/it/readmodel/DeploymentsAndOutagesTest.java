// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.readmodel;

import static io.holdfast.it.fixtures.Stages.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import io.holdfast.eventstore.subscription.InstanceStatus;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.it.readmodel.Booking.Booked;
import io.holdfast.test.ChildJvm;
import io.holdfast.test.Patience;
import io.holdfast.test.Postgres;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

@Tag("slow")
@Tag("sql")
@EnabledIf("io.holdfast.test.Postgres#canTest")
class DeploymentsAndOutagesTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();

  @Test
  void aReadModelEqualsItsStreams() throws Exception {
    Config config =
        ConfigFactory.parseString(
                """
                pekko.cluster {
                  downing-provider-class = "" # The test downs the killed node.
                  failure-detector { heartbeat-interval = 300 ms, acceptable-heartbeat-pause = 2 s }
                  sharding.retry-interval = 300 ms
                }
                # A request that is lost with the killed node is retried after a part of these times.
                holdfast.event-store { number-of-shards = 4, append-timeout = 30 s, read-timeout = 30 s }
                """)
            .withFallback(
                TestConfig.node(CASSANDRA, KEYSPACES.empty(), ReadModelContract.SETTINGS));
    ChildJvm newBuild =
        ChildJvm.startSmall(
            "new-build",
            System.getProperty("java.class.path"),
            ProcessBuilder.Redirect.PIPE,
            List.of(BookingNode.class.getName()));
    newBuild.readErrors(System.err::println);
    newBuild.readAnswers(this::received, () -> {});
    try (Postgres postgres = new Postgres()) {
      EffectLog log = new EffectLog(new DriverManagerDataSource(postgres.url())).create();
      String address;
      try (BookingNode old = BookingNode.start(config, postgres.url(), "", false)) {
        newBuild.send(config.root().render(ConfigRenderOptions.concise()));
        old.appendToAll(new Booked(1));
        old.catchUp();

        // The rollout.
        newBuild.send(postgres.url());
        newBuild.send(old.system().address().toString());
        address = ask(newBuild, "append");
        old.appendToAll(new Booked(3));
      }
      ask(newBuild, "append");
      postgres.crash();
      ask(newBuild, "append");

      // The rollback begins while the database is down.
      try (BookingNode old = BookingNode.start(config, postgres.url(), address, false)) {
        assertThat(instances(old)).allMatch(instance -> instance.state() == State.RETRYING);
        postgres.start();
        ask(newBuild, "append");
        ask(newBuild, "catch up");
        assertEqual(log, old, 10);

        old.appendToAll(new Booked(4), BookingNode.FATAL);
        assertThat(Patience.take(answers)).isEqualTo("hanging");
        newBuild.kill();
        Cluster.get(old.system()).manager().tell(new Down(AddressFromURIString.parse(address)));
        old.catchUp();
        old.appendToAll(new Booked(5));
        old.catchUp();
        assertEqual(log, old, 13);

        restoreWhileIdle(postgres, log, old);
      }
    } finally {
      newBuild.kill();
    }
  }

  private static void restoreWhileIdle(Postgres postgres, EffectLog log, BookingNode node)
      throws IOException {
    String stream = node.bookings().streamId(BookingNode.IDS.get(0));
    postgres.backUp();
    node.appendToAll(new Booked(6));
    node.catchUp();
    postgres.crash();
    postgres.restore();
    CompletionStage<Void> handled = node.subscription().awaitHandled(stream, 14, Patience.LIMIT);
    CompletionStage<Void> caughtUp = node.subscription().awaitCaughtUp(Patience.LIMIT);
    assertThat(instances(node)).allMatch(instance -> instance.state() == State.RETRYING);
    assertThat(handled).isNotDone();
    assertThat(caughtUp).isNotDone();

    postgres.start();
    get(handled);
    assertThat(log.count("effects WHERE stream = '" + URLEncoder.encode(stream, UTF_8) + "'"))
        .isEqualTo(14);
    get(caughtUp);
    assertEqual(log, node, 14);
  }

  private static List<InstanceStatus> instances(BookingNode node) {
    return get(node.subscription().status()).instances();
  }

  private static void assertEqual(EffectLog log, BookingNode node, int version) {
    assertThat(log.count("effects")).isEqualTo(version * BookingNode.IDS.size());
    log.assertEqualTo(
        node.bookings().store(), BookingNode.IDS.stream().map(node.bookings()::streamId).toList());
    assertThat(get(node.subscription().parked())).isEmpty();
  }

  private String ask(ChildJvm node, String command) throws InterruptedException {
    node.send(command);
    return Patience.take(answers);
  }

  private void received(String line) {
    if (line.startsWith("> ")) {
      answers.add(line.substring(2));
    } else {
      System.out.println("new build: " + line);
    }
  }
}

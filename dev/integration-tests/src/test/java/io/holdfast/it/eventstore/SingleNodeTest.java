// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.eventstore;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.SingleNode;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.MasterKey;
import io.holdfast.test.FreePort;
import io.holdfast.testkit.CassandraExtension;
import java.net.ConnectException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A store that owns its actor system. */
@Tag("store")
class SingleNodeTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  record Noted(String text) {}

  private static SingleNode.Builder node(String keyspace) {
    String address =
        CASSANDRA.contactPoint().getHostString() + ":" + CASSANDRA.contactPoint().getPort();
    return SingleNode.builder(address + ", " + address, keyspace)
        .settings(TestConfig.PATIENT)
        .store(store -> store.serializer(JsonEventSerializer.of(Noted.class)));
  }

  private static TypedStreams<Noted> notes(SingleNode node) {
    return node.store().streams("Note", Noted.class);
  }

  @Test
  void appendsAndEndsItsActorSystem() {
    SingleNode node = node(KEYSPACES.empty()).start();
    try (node) {
      get(notes(node).append("17", 0, new Noted("a")));
      assertThat(get(notes(node).read("17")).payloads()).containsExactly(new Noted("a"));
      assertThat(node.system().address().getHost()).contains("127.0.0.1");
    }
    assertThat(node.system().whenTerminated().isCompleted()).isTrue();
    node.close();
    failure(notes(node).read("17"), UnavailableException.class);
  }

  @Test
  @Tag("slow")
  void twoOnOneKeyspaceKeepTheExpectedVersions() {
    String keyspace = KEYSPACES.empty();
    try (SingleNode one = node(keyspace).start();
        SingleNode other = node(keyspace).start()) {
      get(notes(one).append("17", 0, new Noted("a")));
      get(notes(other).append("17", 1, new Noted("b")));
      failure(notes(one).append("17", 1, new Noted("stale")), ConcurrencyException.class);
      assertThat(get(notes(one).read("17")).payloads())
          .containsExactly(new Noted("a"), new Noted("b"));
    }
  }

  @Test
  @Tag("slow")
  void saysWhyItCannotStart() {
    assertThatThrownBy(
            () -> SingleNode.builder("127.0.0.1", "shop").settings(TestConfig.PATIENT).start())
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("must be a host and a port");
  }

  @Test
  @Tag("slow")
  void doesNotBlameCassandraForAMissingKeyService() {
    ConnectException refused = new ConnectException("the key service refuses");
    MasterKey unreachable =
        new MasterKey() {
          @Override
          public byte[] encrypt(byte[] key, byte[] subject) throws ConnectException {
            throw refused;
          }

          @Override
          public byte[] decrypt(byte[] encrypted, byte[] subject) throws ConnectException {
            throw refused;
          }
        };
    SingleNode.Builder node =
        node(KEYSPACES.empty())
            .store(store -> store.encryption(unreachable, (stream, event) -> Optional.of(stream)));

    assertThatThrownBy(node::start)
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("master key")
        .hasRootCause(refused);
  }

  @Test
  void refusesTheSettingsOfACluster() {
    Config seeds =
        ConfigFactory.parseMap(
            Map.of(
                "pekko.cluster.seed-nodes",
                List.of("pekko://holdfast@127.0.0.1:" + FreePort.on("127.0.0.1"))));
    assertThatThrownBy(() -> node("shop").settings(seeds).start())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("EventStore.of");
  }

  @Test
  void runsTheApplicationsTasksInEveryPhaseOfTheShutdown() {
    Set<String> phases =
        ConfigFactory.defaultReference().getObject("pekko.coordinated-shutdown.phases").keySet();
    Set<String> ran = ConcurrentHashMap.newKeySet();
    try (SingleNode node = node(KEYSPACES.empty()).start()) {
      for (String phase : phases) {
        CoordinatedShutdown.get(node.system())
            .addTask(
                phase,
                "note",
                () -> {
                  ran.add(phase);
                  return completedFuture(Done.getInstance());
                });
      }
    }
    await().untilAsserted(() -> assertThat(ran).hasSameElementsAs(phases));
  }

  @Test
  @Tag("slow")
  void keepsTheApplicationsLoggingAndTimeForTasks() {
    Config own =
        ConfigFactory.parseString(
            "pekko { use-slf4j = off, coordinated-shutdown.default-phase-timeout = 3 minutes }");
    try (SingleNode node = node(KEYSPACES.empty()).settings(own).start()) {
      assertThat(node.system().settings().config().getString("pekko.logging-filter"))
          .endsWith("DefaultLoggingFilter");
      assertThat(CoordinatedShutdown.get(node.system()).timeout("service-stop").toMinutes())
          .isEqualTo(3);
    }
  }
}

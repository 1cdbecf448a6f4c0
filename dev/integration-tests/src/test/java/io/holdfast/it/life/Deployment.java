// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.life;

import static io.holdfast.it.fixtures.Stages.get;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.serialization.MasterKey;
import io.holdfast.test.Patience;
import io.holdfast.test.TcpRelay;
import io.holdfast.testkit.CassandraExtension;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.apache.pekko.cluster.typed.Join;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The shop's cluster in this JVM, with its keyspace and its SQL database. */
final class Deployment implements AutoCloseable {
  /** Short intervals save time. Calls that a crash has lost must time out, and are retried. */
  private static final String SETTINGS =
      """
      holdfast.event-store { append-timeout = 10 s, read-timeout = 10 s, key-cache-time = 1 s }
      holdfast.console { port = 0, actions = on, show-decrypted = on }
      holdfast.event-store.number-of-shards = 10
      datastax-java-driver.advanced.netty { io-group.shutdown.quiet-period = 0, admin-group.shutdown.quiet-period = 0 }
      holdfast.feed.settle-timeout = 3 s # After a crash, a reader from now() waits this long.
      holdfast.subscription { poll-interval = 300 ms, heartbeat-interval = 1 s, max-backoff = 1 s }
      pekko {
        coordinated-shutdown.run-by-actor-system-terminate = off # So terminate() is a crash.
        cluster {
          downing-provider-class = "" # The test downs a crashed node.
          periodic-tasks-initial-delay = 100 ms
          unreachable-nodes-reaper-interval = 200 ms
          failure-detector { heartbeat-interval = 300 ms, acceptable-heartbeat-pause = 2 s }
          sharding {
            retry-interval = 200 ms
            coordinator-singleton { hand-over-retry-interval = 200 ms, min-number-of-hand-over-retries = 75 }
          }
          sharded-daemon-process { keep-alive-interval = 500 ms, sharding = ${pekko.cluster.sharding} }
        }
        projection.restart-backoff { min-backoff = 200 ms, max-backoff = 1 s }
        projection.jdbc {
          dialect = "h2-dialect"
          blocking-jdbc-dispatcher.thread-pool-executor.fixed-pool-size = 2
        }
      }
      """;

  /** A node's actor system and its connections. */
  private record Host(ActorSystem<?> system, TcpRelay relay, HikariDataSource pool) {
    void stop() {
      get(CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.unknownReason()));
      kill();
    }

    void kill() {
      relay.close();
      system.terminate();
      pool.close();
      get(system.getWhenTerminated());
    }
  }

  final CassandraExtension cassandra;
  final String keyspace;
  final OrderTopic topic;
  final JdbcTemplate sql;

  /** The references of the debits that a wallet has refused, on any node. */
  final Set<String> refusals = ConcurrentHashMap.newKeySet();

  private final String url =
      "jdbc:h2:mem:%s;DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=%s"
          .formatted(UUID.randomUUID(), Patience.LIMIT.toMillis());
  private final MasterKey key;
  private final Deque<Host> hosts = new ArrayDeque<>();
  private final Deque<Node> nodes = new ArrayDeque<>();
  private boolean hasTables;

  Deployment(CassandraExtension cassandra, String keyspace, MasterKey key, OrderTopic topic) {
    this.topic = topic;
    this.cassandra = cassandra;
    this.keyspace = keyspace;
    this.key = key;
    this.sql = new JdbcTemplate(new DriverManagerDataSource(url));
  }

  boolean hasOneNode() {
    return hosts.size() == 1 && nodes.size() == 1;
  }

  Node oldest() {
    return nodes.getFirst();
  }

  Node newest() {
    return nodes.getLast();
  }

  void start(Build build) {
    startWithoutWorkflows(build).startWorkflows();
  }

  Node startWithoutWorkflows(Build build) {
    TcpRelay relay = TcpRelay.start(cassandra.contactPoint(), TcpRelay.Connection::plain);
    String contact =
        "datastax-java-driver.basic.contact-points = [\"127.0.0.1:%s\"]".formatted(relay.port());
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            "shop",
            ConfigFactory.parseString(SETTINGS)
                .resolve()
                .withFallback(
                    TestConfig.node(cassandra, keyspace, TestConfig.ORDERLY_END + contact)));
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    hosts.add(new Host(system, relay, pool));
    Cluster cluster = Cluster.get(system);
    cluster.manager().tell(Join.create(hosts.getFirst().system().address()));
    if (!hasTables) {
      sql.execute(Tables.SCHEMA);
      Visits.createTables(system, pool);
      hasTables = true;
    }
    await().until(() -> cluster.selfMember().status().equals(MemberStatus.up()));
    nodes.add(new Node(system, build, pool, key, new Wallets(refusals::add), topic));
    return newest();
  }

  void stopOldest() {
    nodes.remove();
    hosts.remove().stop();
    awaitRemoval();
  }

  /** The node loses its databases, and ends without leaving the cluster or handing over. */
  void crashOldest() {
    Down down = new Down(nodes.remove().system.address());
    hosts.remove().kill();
    Cluster.get(newest().system).manager().tell(down);
    awaitRemoval();
  }

  private void awaitRemoval() {
    for (Node node : nodes) {
      await().until(() -> Cluster.get(node.system).state().members().size() == nodes.size());
    }
  }

  @Override
  public void close() {
    while (!hosts.isEmpty()) {
      hosts.removeLast().stop();
    }
    sql.execute("DROP ALL OBJECTS");
  }
}

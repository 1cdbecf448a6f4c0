// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.test.Patience;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;

/** A cluster of one node on Cassandra, which publishes all events. */
record PublishingNode(ActorSystem<?> system, EventStore store, DurableSubscription subscription) {
  private static final String SETTINGS =
      """
      pekko {
        actor { provider = cluster, creation-timeout = LIMIT }
        logger-startup-timeout = LIMIT
        coordinated-shutdown.exit-jvm = off
        persistence.journal.plugin = "holdfast.journal"
        remote.artery { canonical { hostname = "127.0.0.1", port = 0 }, bind.bind-timeout = LIMIT }
      }
      holdfast {
        cassandra.connect.timeout = LIMIT
        event-store { cluster-timeout = 1 minute, append-timeout = 3 minutes, read-timeout = 3 minutes }
        # An event that counted as handled too early would soon be behind the stored offset.
        subscription { heartbeat-interval = 1 s, checkpoint-events = 1 }
      }
      datastax-java-driver {
        advanced {
          connection { connect-timeout = LIMIT, init-query-timeout = LIMIT }
          control-connection.timeout = LIMIT
          heartbeat.timeout = LIMIT
        }
        profiles.holdfast.basic.request.timeout = 1 minute
      }
      """
          .replace("LIMIT", Patience.LIMIT.toSeconds() + "s");

  static ActorSystem<Void> startSystem(Config cassandra) {
    Config config =
        cassandra
            .withFallback(ConfigFactory.parseString(SETTINGS))
            .withFallback(ConfigFactory.load());
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "orders", config);
    Cluster cluster = Cluster.get(system);
    cluster.manager().tell(Join.create(cluster.selfMember().address()));
    return system;
  }

  static PublishingNode start(Config cassandra, Topic topic) throws Exception {
    ActorSystem<Void> system = startSystem(cassandra);
    EventStore store = EventStore.of(system, Orders.Noted.class);
    Patience.get(store.ready());
    return new PublishingNode(
        system,
        store,
        topic
            .publisher(Map.of("interceptor.classes", ProducerWatch.class.getName()))
            .start(store, DurableSubscription.named("orders-to-kafka")));
  }

  /**
   * Publishes ten events of each stream. After a line of input, it appends twelve more.
   *
   * @param arguments the settings for Cassandra, the broker's address and the topic
   */
  public static void main(String[] arguments) {
    try (BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
      PublishingNode node =
          start(ConfigFactory.parseString(arguments[0]), new Topic(arguments[1], arguments[2], 0));
      Orders.append(node.store, 1, 10);
      Patience.get(node.subscription.awaitCaughtUp(Patience.LIMIT));
      ProducerWatch.SENT_KEYS.clear();
      System.out.println("published");
      if (input.readLine() != null) {
        Orders.append(node.store, 11, 20);
        await().atMost(Patience.WHOLE_JOB).until(() -> !ProducerWatch.SENT_KEYS.isEmpty());
        Orders.append(node.store, 21, 22);
        System.out.println("sending");
        var _ = input.readLine();
      }
    } catch (Exception e) {
      System.out.println(e);
    } finally {
      Runtime.getRuntime().halt(0);
    }
  }
}

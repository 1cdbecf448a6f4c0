// SPDX-License-Identifier: Apache-2.0
package io.holdfast.testkit;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.EventStore;
import io.holdfast.internal.settings.ApplicationSettings;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;

/** Starts event stores for tests that need no actor system of their own. */
final class CassandraEventStore {
  /** A cluster of one node, which ends with the JVM. These replace the settings of a deployment. */
  private static final String SETTINGS =
      """
      pekko {
        actor.provider = cluster
        daemonic = on
        coordinated-shutdown.run-by-jvm-shutdown-hook = off
        remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
        cluster.seed-nodes = []
      }
      # Busy machines are slow. Only a failure takes this long.
      holdfast {
        cassandra.connect.timeout = 1 minute
        event-store { cluster-timeout = 1 minute, append-timeout = 3 minutes, read-timeout = 3 minutes }
      }
      datastax-java-driver {
        advanced {
          connection { connect-timeout = 1 minute, init-query-timeout = 1 minute }
          control-connection.timeout = 1 minute
          heartbeat.timeout = 1 minute
        }
        profiles.holdfast.basic.request.timeout = 1 minute
      }
      """;

  /** The application's settings replace these. */
  private static final String DEFAULTS =
      """
      pekko {
        loglevel = WARNING
        actor.creation-timeout = 3 minutes
        logger-startup-timeout = 3 minutes
        remote.artery.bind.bind-timeout = 3 minutes
        cluster {
          downing-provider-class = "org.apache.pekko.cluster.sbr.SplitBrainResolverProvider"
          jmx.multi-mbeans-in-same-jvm = on
          periodic-tasks-initial-delay = 100 ms
          gossip-interval = 200 ms
          leader-actions-interval = 200 ms
        }
      }
      """;

  private static final long LIMIT_MINUTES = 5;

  private CassandraEventStore() {}

  static Config settings(Config loaded) {
    return ConfigFactory.parseString(SETTINGS)
        .withFallback(
            ApplicationSettings.withDefaults(loaded, ConfigFactory.parseString(DEFAULTS)));
  }

  static EventStore start(
      CassandraExtension cassandra, Function<ActorSystem<?>, EventStore> startStore) {
    Config config =
        ConfigFactory.parseMap(Map.of("holdfast.cassandra.keyspace", cassandra.newKeyspaceName()))
            .withFallback(cassandra.config())
            .withFallback(settings(ConfigFactory.load()));
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "test", config);
    Cluster cluster = Cluster.get(system);
    cluster.manager().tell(Join.create(cluster.selfMember().address()));
    EventStore store = startStore.apply(system);
    try {
      store.ready().toCompletableFuture().get(LIMIT_MINUTES, TimeUnit.MINUTES);
    } catch (ExecutionException | TimeoutException e) {
      system.terminate();
      throw new IllegalStateException("the test's event store could not be started", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      system.terminate();
      throw new IllegalStateException("interrupted while the test's event store started", e);
    }
    return store;
  }
}

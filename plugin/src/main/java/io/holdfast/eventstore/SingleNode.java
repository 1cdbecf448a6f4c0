// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.internal.async.SharedThreads;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.errors.NoCassandraException;
import io.holdfast.internal.serialization.json.JacksonVersions;
import io.holdfast.internal.settings.ApplicationSettings;
import io.holdfast.internal.settings.LoneNode;
import io.holdfast.internal.settings.ReferenceFiles;
import io.holdfast.internal.settings.Section;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;

/**
 * An event store with its own actor system, for an application that runs as one process. The node
 * forms its own cluster on the loopback interface. It has the same actors, journal and stored data
 * as any other node, so a cluster can take its keyspace over. Thread-safe.
 *
 * <pre>{@code
 * try (SingleNode node = SingleNode.start("127.0.0.1:9042", "shop", OrderEvent.class)) {
 *   await(node.store().streams("Order", OrderEvent.class).append("17", new OrderPlaced("book", 2)));
 * }
 * }</pre>
 *
 * <p>Two such nodes on one keyspace do not lose acknowledged events, and expected versions are
 * still enforced. However, they compete for the streams, so calls are slower and may fail, and both
 * run each durable subscription.
 */
public final class SingleNode implements AutoCloseable {
  private final ActorSystem<Void> system;
  private final EventStore store;

  private SingleNode(ActorSystem<Void> system, EventStore store) {
    this.system = system;
    this.store = store;
  }

  /**
   * Starts a node with a {@linkplain JsonEventSerializer#lossless lossless} JSON serializer. Blocks
   * and fails like {@link Builder#start}.
   *
   * @param contactPoints see {@link #builder}
   * @param eventTypes see {@link JsonEventSerializer.Builder#register(Class)}
   */
  public static SingleNode start(String contactPoints, String keyspace, Class<?>... eventTypes) {
    EventSerializer serializer = JsonEventSerializer.of(requireNonNull(eventTypes, "eventTypes"));
    return builder(contactPoints, keyspace).store(store -> store.serializer(serializer)).start();
  }

  /**
   * Configures a node.
   *
   * @param contactPoints Cassandra nodes of one data centre, as in {@code
   *     10.0.0.1:9042,10.0.0.2:9042}
   * @param keyspace is created if it does not exist
   */
  public static Builder builder(String contactPoints, String keyspace) {
    return new Builder(
        requireNonNull(contactPoints, "contactPoints"), requireNonNull(keyspace, "keyspace"));
  }

  public EventStore store() {
    return store;
  }

  /** The actor system, named {@code holdfast}, for sources and subscriptions. */
  public ActorSystem<Void> system() {
    return system;
  }

  /**
   * Shuts the node down gracefully, and waits for it to terminate. Until then, its threads keep the
   * JVM alive. A second call has no effect. If the thread is interrupted, the shutdown continues in
   * the background. Do not call this on a thread of the actor system.
   *
   * @throws IllegalStateException if the node is still running after all phases of Pekko's
   *     coordinated shutdown
   */
  @Override
  public void close() {
    stop(system);
  }

  private static void stop(ActorSystem<?> system) {
    long seconds = CoordinatedShutdown.get(system).totalTimeout().toSeconds() + 60;
    system.terminate();
    try {
      Stages.on(SharedThreads.workers(), system.getWhenTerminated())
          .toCompletableFuture()
          .get(seconds, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException(
          "the node has not ended within %s s; look for a blocked thread of its actor system"
              .formatted(seconds),
          e);
    }
  }

  /** Configures a {@link SingleNode}. Not thread-safe. */
  public static final class Builder {
    private final String contactPoints;
    private final Config arguments;
    private Config settings = ConfigFactory.empty();
    private Consumer<EventStoreBuilder> customizer = store -> {};

    private Builder(String contactPoints, String keyspace) {
      this.contactPoints = contactPoints;
      this.arguments =
          ConfigFactory.parseMap(
              Map.of(
                  "datastax-java-driver.basic.contact-points",
                  Stream.of(contactPoints.split(",", -1)).map(String::strip).toList(),
                  Section.DEFAULT_STORE + ".cassandra.keyspace",
                  keyspace),
              "the arguments of SingleNode");
    }

    /**
     * Adds settings, such as credentials. They override system properties and {@code
     * application.conf}.
     */
    public Builder settings(Config settings) {
      this.settings = requireNonNull(settings, "settings").withFallback(this.settings);
      return this;
    }

    /** Configures the event store, for example its serializer or encryption. */
    public Builder store(Consumer<EventStoreBuilder> customizer) {
      this.customizer = this.customizer.andThen(requireNonNull(customizer, "customizer"));
      return this;
    }

    /**
     * Starts the node, and blocks until its store is {@linkplain EventStore#ready ready}. After a
     * failure, nothing is left running.
     *
     * @throws UnavailableException if Cassandra cannot be used; the message says why
     * @throws IllegalArgumentException if a setting is wrong, or names seed nodes
     */
    public SingleNode start() {
      ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "holdfast", config());
      try {
        LoneNode.stopQuietly(system.classicSystem());
        Cluster cluster = Cluster.get(system);
        cluster.manager().tell(Join.create(cluster.selfMember().address()));
        EventStoreBuilder builder = EventStore.builder(system);
        customizer.accept(builder);
        EventStore store = builder.start();
        awaitReady(store);
        return new SingleNode(system, store);
      } catch (Throwable e) { // Kotlin and Scala throw undeclared exceptions.
        stop(system);
        throw e;
      }
    }

    /** Reports a missing Cassandra by the caller's argument, without settings and inner stacks. */
    private void awaitReady(EventStore store) {
      try {
        Blocking.await(store.ready());
      } catch (UnavailableException e) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
          if (cause instanceof NoCassandraException) {
            throw new UnavailableException(
                e.streamId(),
                "there is no Cassandra at %s (%s): start one, or correct the address"
                    .formatted(contactPoints, requireNonNull(cause.getCause()).getMessage()));
          }
        }
        throw e;
      }
    }

    private Config config() {
      ClassLoader loader =
          requireNonNullElse(
              Thread.currentThread().getContextClassLoader(), SingleNode.class.getClassLoader());
      ReferenceFiles.check(loader);
      Config own = ConfigFactory.parseResources(SingleNode.class, "/io/holdfast/single-node.conf");
      Config config =
          arguments
              .withFallback(own.getConfig("fixed"))
              .withFallback(settings)
              .withFallback(ConfigFactory.defaultOverrides(loader))
              .withFallback(ConfigFactory.defaultApplication(loader))
              .withFallback(own.getConfig("defaults"))
              .withFallback(ConfigFactory.defaultReferenceUnresolved(loader))
              .resolve();
      List<String> seeds = config.getStringList("pekko.cluster.seed-nodes");
      if (!seeds.isEmpty()) {
        throw new IllegalArgumentException(
            "pekko.cluster.seed-nodes = %s: a SingleNode joins no cluster; remove the setting, or use EventStore.of with an actor system"
                .formatted(seeds));
      }
      JacksonVersions.check(config);
      return LoneNode.withLogFilter(ApplicationSettings.withTimeForTasks(config));
    }
  }
}

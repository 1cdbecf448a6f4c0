// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.subject;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.benchmarks.database.Contact;
import io.holdfast.benchmarks.harness.Measurement;
import io.holdfast.benchmarks.load.EventWriter;
import io.holdfast.benchmarks.load.Load;
import io.holdfast.benchmarks.load.LoadDriver;
import io.holdfast.benchmarks.load.WriterWork;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.pattern.Patterns;

/** An actor system with persistent actors on a journal, with its own keyspace. */
public final class WriterSystem implements AutoCloseable {
  /** The settings of a node of a cluster, which needs to join it. */
  public static final String CLUSTER =
      """
      pekko {
        actor.provider = cluster
        remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
        cluster.jmx.multi-mbeans-in-same-jvm = on
        cluster.downing-provider-class = "org.apache.pekko.cluster.sbr.SplitBrainResolverProvider"
      }
      """;

  private static final long ANSWER_SECONDS = 120;
  private static final int MAX_POLLS = 600;

  private final ActorSystem<Void> system;
  private final List<Long> servers;
  private final Map<Load, ActorRef<LoadDriver.Message>> drivers = new HashMap<>();

  private WriterSystem(ActorSystem<Void> system, List<Long> servers) {
    this.system = system;
    this.servers = servers;
  }

  /**
   * Starts a system.
   *
   * @param settings override the defaults and include those of the journal
   */
  public static WriterSystem start(Contact cassandra, String name, String settings) {
    Config config =
        ConfigFactory.parseString(settings)
            .withFallback(ConfigFactory.parseString(cassandra.driverSettings()))
            .withFallback(
                ConfigFactory.parseString(
                    """
                    # The benchmarks choose the mode of the commit log.
                    holdfast.cassandra.require-commitlog-sync = off
                    pekko {
                      loggers = ["org.apache.pekko.event.slf4j.Slf4jLogger"]
                      logging-filter = "org.apache.pekko.event.slf4j.Slf4jLoggingFilter"
                      loglevel = WARNING
                      # The process ends when its work is done, at once.
                      coordinated-shutdown.run-by-jvm-shutdown-hook = off
                      jvm-shutdown-hooks = off
                    }
                    """))
            .withFallback(ConfigFactory.load());
    return new WriterSystem(
        ActorSystem.create(Behaviors.empty(), name, config), cassandra.processes());
  }

  public ActorSystem<Void> system() {
    return system;
  }

  /**
   * Makes this node a member of another one's cluster, and waits until it is one. The first node
   * joins itself. Both need the settings {@link #CLUSTER}.
   */
  @SuppressWarnings("ReferenceEquality")
  public void join(WriterSystem contact) throws InterruptedException {
    Cluster cluster = Cluster.get(system);
    cluster.manager().tell(Join.create(Cluster.get(contact.system).selfMember().address()));
    for (int poll = 0; cluster.selfMember().status() != MemberStatus.up(); poll++) {
      if (poll == MAX_POLLS) {
        throw new IllegalStateException(
            "%s is no member of the cluster".formatted(cluster.selfMember().address()));
      }
      TimeUnit.MILLISECONDS.sleep(100);
    }
  }

  /** Starts another writer. */
  public ActorRef<EventWriter.Write> writer(String persistenceId, Set<String> tags) {
    return system.systemActorOf(
        EventWriter.create(persistenceId, tags), persistenceId, Props.empty());
  }

  /** Stops a writer. Completes when the writer has ended. */
  public CompletionStage<?> stop(ActorRef<EventWriter.Write> writer) {
    return Patterns.gracefulStop(Adapter.toClassic(writer), Duration.ofSeconds(ANSWER_SECONDS));
  }

  /** A recorder that measures the CPU time of this JVM and of this Cassandra. */
  Measurement.Recorder recorder(Duration window) {
    return new Measurement.Recorder(window, servers);
  }

  /**
   * Runs a load with persistent actors.
   *
   * @throws IllegalArgumentException if persistent actors do not support the load
   */
  public Measurement measure(Load load, Duration window) throws Exception {
    return load(load, window).get(window.toSeconds() + ANSWER_SECONDS, TimeUnit.SECONDS);
  }

  /** Starts writers. Each writes its next event when the last one is stored. */
  public CompletableFuture<Measurement> load(int writers, Duration window) {
    return load(new Load.Append(Load.Choice.SAME, writers, writers, 1), window);
  }

  private CompletableFuture<Measurement> load(Load load, Duration window) {
    CompletableFuture<Measurement> result = new CompletableFuture<>();
    drivers
        .computeIfAbsent(load, this::startDriver)
        .tell(new LoadDriver.Measure(recorder(window), result));
    return result;
  }

  private ActorRef<LoadDriver.Message> startDriver(Load load) {
    String name = "load-" + drivers.size();
    return system.systemActorOf(LoadDriver.create(WriterWork.of(load, name)), name, Props.empty());
  }

  @Override
  public void close() {
    system.terminate();
    try {
      system.getWhenTerminated().toCompletableFuture().get(ANSWER_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException("the actor system did not end", e);
    }
  }
}

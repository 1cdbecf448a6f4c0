// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.cluster;

import com.typesafe.config.Config;
import io.holdfast.console.internal.common.Json;
import io.holdfast.console.internal.http.HttpSettings;
import io.holdfast.console.internal.http.Server;
import io.holdfast.eventstore.EventStore;
import io.holdfast.kubernetes.KubernetesNode;
import io.holdfast.sample.common.Stages;
import io.holdfast.sample.http.Api;
import io.holdfast.sample.http.NodeDirectory;
import io.holdfast.serialization.JsonEventSerializer;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.apache.pekko.management.cluster.bootstrap.ClusterBootstrap;
import org.apache.pekko.management.javadsl.PekkoManagement;

/**
 * A node: an actor system in a cluster, an event store that hosts streams, and the HTTP API. It
 * ends with its actor system.
 */
public final class Node {
  /** All nodes of a cluster must have the same name. */
  static final String SYSTEM_NAME = "holdfast";

  private static final Duration BIND_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration LAST_REQUESTS = Duration.ofSeconds(3);

  private final ActorSystem<Void> system;
  private final EventStore store;
  private final URI httpAddress;
  private final String managementAddress;

  private Node(
      ActorSystem<Void> system, EventStore store, URI httpAddress, String managementAddress) {
    this.system = system;
    this.store = store;
    this.httpAddress = httpAddress;
    this.managementAddress = managementAddress;
  }

  /** Starts a node, which begins to join the cluster. It serves HTTP immediately. */
  static Node start(Config config) throws TimeoutException, InterruptedException {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), SYSTEM_NAME, config);
    try {
      return start(system, config);
    } catch (RuntimeException | TimeoutException | InterruptedException e) {
      system.terminate();
      throw e;
    }
  }

  private static Node start(ActorSystem<Void> system, Config config)
      throws TimeoutException, InterruptedException {
    AtomicBoolean isServing = new AtomicBoolean();
    KubernetesNode.get(system).readyWhen("the HTTP API", isServing::get);
    EventStore store =
        EventStore.builder(system)
            .serializer(JsonEventSerializer.lossless().mapper(Json.MAPPER).build())
            .start();
    String managementAddress = serveProbes(system, config);
    HttpSettings settings = HttpSettings.of(config);
    NodeDirectory directory = new NodeDirectory(system);
    ServerBinding binding =
        Stages.await(
            Server.bind(system, settings, Api.create(system, store, directory, settings)),
            BIND_TIMEOUT);
    binding.addToCoordinatedShutdown(LAST_REQUESTS, system.classicSystem());
    URI address = settings.address(binding.localAddress());
    directory.publish(address, settings.addressForNodes(binding.localAddress(), directory.host()));
    isServing.set(true);
    return new Node(system, store, address, managementAddress);
  }

  /**
   * Returns the address of the probes. On Kubernetes, {@link KubernetesNode} serves them already.
   */
  private static String serveProbes(ActorSystem<Void> system, Config config)
      throws TimeoutException, InterruptedException {
    if (config.getBoolean("holdfast.kubernetes.enabled")) {
      return "http://%s:%s"
          .formatted(
              config.getString("pekko.remote.artery.canonical.hostname"),
              config.getInt("holdfast.kubernetes.port"));
    }
    String address = Stages.await(PekkoManagement.get(system).start(), BIND_TIMEOUT).toString();
    if (config.getBoolean("holdfast.sample.cluster-bootstrap")) {
      ClusterBootstrap.get(system).start();
    }
    return address.replaceAll("/$", "");
  }

  /**
   * Waits until the node is a member of its cluster, and then until appends can succeed. If appends
   * cannot succeed, this method returns anyway, because Cassandra may become available later. The
   * log reports the problem.
   */
  void awaitUp(Duration timeout) throws TimeoutException, InterruptedException {
    CompletableFuture<Void> up = new CompletableFuture<>();
    Cluster.get(system.classicSystem()).registerOnMemberUp(() -> up.complete(null));
    Stages.await(up, timeout);
    Stages.await(store.ready().exceptionally(notReady -> null), timeout);
  }

  ActorSystem<Void> system() {
    return system;
  }

  String address() {
    return Cluster.get(system.classicSystem()).selfAddress().toString();
  }

  URI httpAddress() {
    return httpAddress;
  }

  String managementAddress() {
    return managementAddress;
  }
}

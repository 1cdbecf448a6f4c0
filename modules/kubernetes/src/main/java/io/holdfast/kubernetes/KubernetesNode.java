// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kubernetes;

import static java.util.Objects.requireNonNull;

import com.typesafe.config.Config;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionId;
import org.apache.pekko.actor.ExtensionIdProvider;
import org.apache.pekko.cluster.Cluster;

/**
 * Joins an actor system to the cluster of its service's pods, and serves the probes {@code /ready}
 * and {@code /alive}. It starts with the actor system if {@code holdfast.kubernetes.enabled} is on;
 * see {@code docs/operations/deploying.md}. With settings that contradict this one, the creation of
 * the actor system fails with an {@link IllegalArgumentException}. Thread-safe.
 */
public final class KubernetesNode implements Extension {
  private static final AbstractExtensionId<KubernetesNode> ID =
      new AbstractExtensionId<>() {
        @Override
        public KubernetesNode createExtension(ExtendedActorSystem system) {
          return new KubernetesNode(system);
        }
      };

  /** Public because Pekko creates it by name. */
  public static final class Loader implements ExtensionIdProvider {
    @Override
    public ExtensionId<KubernetesNode> lookup() {
      return ID;
    }
  }

  private final List<Readiness.Condition> conditions = new CopyOnWriteArrayList<>();

  private KubernetesNode(ActorSystem system) {
    Config config = system.settings().config();
    if (!config.getBoolean("holdfast.kubernetes.enabled")) {
      return;
    }
    PodSettings settings = PodSettings.of(config);
    Joining joining = new Joining(Cluster.get(system), new ApiServer(settings), settings);
    ManagementServer server =
        new ManagementServer(
            settings, joining, new Readiness(system, joining, conditions), new Liveness(system));
    system.registerOnTermination(() -> {
      joining.stop();
      server.stop();
    });
    server.start();
    joining.start();
  }

  /**
   * Prepares the configuration of an actor system for a pod with an IPv6 address, which Pekko needs
   * in brackets. Any other configuration stays as it is. The Spring Boot starter calls it for you.
   *
   * @param config resolved, such as that of {@code ConfigFactory.load()}
   */
  public static Config withPodAddress(Config config) {
    return PodSettings.withPodAddress(requireNonNull(config, "config"));
  }

  /** The node of an actor system. It does nothing unless it is enabled. */
  public static KubernetesNode get(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  /**
   * Lets {@code /ready} also depend on a part of the application. Call it right after you create
   * the actor system.
   *
   * @param part its name in the probe's response, such as {@code "the web server"}
   * @param isReady is called for each probe, on any thread, and must not block
   */
  public void readyWhen(String part, BooleanSupplier isReady) {
    conditions.add(
        new Readiness.Condition(requireNonNull(part, "part"), requireNonNull(isReady, "isReady")));
  }
}

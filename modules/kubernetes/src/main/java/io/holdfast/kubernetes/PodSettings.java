// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kubernetes;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValueFactory;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** The section {@code holdfast.kubernetes}, checked against Pekko's settings. */
record PodSettings(
    String label,
    String labelValue,
    boolean mayFound,
    int port,
    String name,
    String ip,
    URI apiServer,
    Path serviceAccount) {
  private static final String SECTION = "holdfast.kubernetes.";
  private static final String HOSTNAME = "pekko.remote.artery.canonical.hostname";
  private static final String BOOTSTRAP =
      "org.apache.pekko.management.cluster.bootstrap.ClusterBootstrap";
  private static final String DEFAULT_TLS =
      "org.apache.pekko.remote.artery.tcp.ConfigSSLEngineProvider";
  private static final String INCLUDE =
      "Without Spring Boot, the configuration must begin with include classpath(\"io/holdfast/kubernetes.conf\")";

  /** Throws an {@link IllegalArgumentException} that names all wrong settings at once. */
  static PodSettings of(Config config) {
    Faults faults = new Faults(config);
    String label = faults.text("label", "set it to the name of a label of the pod, such as app");
    faults.check(
        SECTION + "label-value",
        path -> config.getString(path).matches("[\\w.-]{0,63}"),
        "must be only the label's value, such as shop for app=shop");
    int port = faults.port("port");
    String name =
        faults.text("pod-name", "set the environment variable POD_NAME from metadata.name");
    String ip =
        faults.text("pod-ip", "set the environment variable POD_IP from status.podIP. " + INCLUDE);
    String apiHost =
        faults.text(
            "api-host",
            "each pod has KUBERNETES_SERVICE_HOST. Elsewhere, turn holdfast.kubernetes.enabled off");
    int apiPort = faults.port("api-port");
    checkPekko(config, ip, faults);
    faults.check(
        SECTION + "remoting-guarded",
        path -> config.getBoolean(path) || authenticatesPeers(config),
        "any pod could send any message to any actor. Set pekko.remote.artery.transport = tls-tcp,"
            + " with mutual authentication (docs/operations/deploying.md, Security). If a network"
            + " policy or a mesh admits only this service's pods to the remoting port, turn this"
            + " setting on instead");
    faults.throwIfAny();
    return new PodSettings(
        label,
        config.getString(SECTION + "label-value"),
        config.getBoolean(SECTION + "new-cluster-enabled"),
        port,
        name,
        ip,
        URI.create("https://%s:%s".formatted(host(apiHost), apiPort)),
        Path.of(config.getString(SECTION + "service-account")));
  }

  /** Of Pekko's providers for TLS, only the default one can do without client certificates. */
  private static boolean authenticatesPeers(Config config) {
    Config artery = config.getConfig("pekko.remote.artery");
    return artery.getString("transport").equalsIgnoreCase("tls-tcp")
        && (!artery.getString("ssl.ssl-engine-provider").equals(DEFAULT_TLS)
            || artery.getBoolean("ssl.config-ssl-engine.require-mutual-authentication"));
  }

  private static void checkPekko(Config config, String ip, Faults faults) {
    faults.check(
        "pekko.actor.provider",
        path ->
            Set.of("cluster", "org.apache.pekko.cluster.ClusterActorRefProvider")
                .contains(config.getString(path)),
        "must be cluster. " + INCLUDE);
    faults.check(
        "pekko.cluster.seed-nodes",
        path -> config.getStringList(path).isEmpty(),
        "the nodes find each other through the API server; remove the setting");
    faults.check(
        "pekko.extensions",
        path -> !config.getStringList(path).contains(BOOTSTRAP),
        "Cluster Bootstrap would form a cluster, too; remove it from the list");
    faults.check(
        "pekko.cluster.downing-provider-class",
        path -> !config.getString(path).isEmpty(),
        "dead pods would stay members for ever; remove the setting, or name a provider");
    faults.check(
        HOSTNAME,
        path -> ip.isEmpty() || config.getString(path).equals(host(ip)),
        "other pods reach this one at %s; %s"
            .formatted(
                host(ip),
                config.getString(HOSTNAME).equals(ip)
                    ? "create the actor system with KubernetesNode.withPodAddress(config)"
                    : "remove the setting"));
  }

  /** See {@link KubernetesNode#withPodAddress}. */
  static Config withPodAddress(Config config) {
    String ip = config.hasPath(SECTION + "pod-ip") ? config.getString(SECTION + "pod-ip") : "";
    return config.hasPath(HOSTNAME) && config.getString(HOSTNAME).equals(ip) && ip.contains(":")
        ? config.withValue(HOSTNAME, ConfigValueFactory.fromAnyRef(host(ip)))
        : config;
  }

  /** An address as a URI has it: in brackets for IPv6. */
  static String host(String address) {
    return address.contains(":") ? "[" + address + "]" : address;
  }

  private static final class Faults {
    private final Config config;
    private final List<String> found = new ArrayList<>();

    Faults(Config config) {
      this.config = config;
    }

    String text(String key, String remedy) {
      check(SECTION + key, path -> !config.getString(path).isBlank(), remedy);
      return config.getString(SECTION + key);
    }

    int port(String key) {
      int port = config.getInt(SECTION + key);
      check(SECTION + key, path -> port >= 1 && port <= 65_535, "must be from 1 to 65,535");
      return port;
    }

    void check(String path, Predicate<String> isRight, String remedy) {
      if (!isRight.test(path)) {
        found.add(
            "%s = %s: %s"
                .formatted(
                    path, config.getValue(path).render(ConfigRenderOptions.concise()), remedy));
      }
    }

    void throwIfAny() {
      if (!found.isEmpty()) {
        throw new IllegalArgumentException(
            "holdfast.kubernetes.enabled is on, but:\n  " + String.join("\n  ", found));
      }
    }
  }
}

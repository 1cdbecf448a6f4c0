// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.test.KubernetesApi;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.io.File;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.cluster.Cluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A rollout from Pekko's Cluster Bootstrap to the configuration of the manifests, and back. */
@Tag("slow")
@Tag("sample")
class BootstrapRolloutTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final String IP = "127.0.0.1";

  private final List<Node> nodes = new ArrayList<>();

  @AfterEach
  void stopNodes() throws Exception {
    for (Node node : nodes) {
      node.system().terminate();
    }
    for (Node node : nodes) {
      Patience.get(node.system().getWhenTerminated());
    }
  }

  @Test
  void eachKindOfNodeJoinsTheOther(@TempDir Path folder) throws Exception {
    List<Integer> ports = FreePorts.take(3);
    try (KubernetesApi api = new KubernetesApi(folder)) {
      api.put("old", "holdfast", IP, ports.get(0), KubernetesApi.State.RUNNING);
      api.put("new", "holdfast", IP, ports.get(1), KubernetesApi.State.RUNNING);

      start(withBootstrap(ports.get(0), ports.get(0)));
      Node pod = start(ofManifests(api, ports.get(1)));
      start(withBootstrap(ports.get(2), ports.get(1)));

      await()
          .untilAsserted(() ->
              assertThat(nodes)
                  .allSatisfy(node ->
                      assertThat(Cluster.get(node.system()).state().getMembers()).hasSize(3)));
      URI ready = URI.create(pod.managementAddress() + "/ready");
      await()
          .ignoreExceptions()
          .untilAsserted(() -> assertThat(ready.toURL().openStream()).hasContent("OK"));
    }
  }

  private static Config withBootstrap(int port, int contactPort) {
    return ConfigFactory.parseString(
        """
        holdfast.sample.cluster-bootstrap = on
        pekko.management.http.port = %s
        pekko.management.cluster.bootstrap.contact-point-discovery { required-contact-point-nr = 1, stable-margin = 1 s }
        pekko.discovery { method = config, config.services.holdfast.endpoints = [{ host = "%s", port = %s }] }
        """
            .formatted(port, IP, contactPort));
  }

  private static Config ofManifests(KubernetesApi api, int port) {
    return ConfigFactory.parseString(
            """
            POD_NAME = new, POD_IP = "%s", CASSANDRA_USERNAME = unused, CASSANDRA_PASSWORD = unused
            holdfast.kubernetes { port = %s, service-account = "%s" }
            """
                .formatted(IP, port, api.serviceAccount()))
        .withFallback(ConfigFactory.parseMap(api.environment()))
        .withFallback(
            ConfigFactory.parseFile(new File("deploy/kubernetes/node.conf"))
                .withoutPath("holdfast.cassandra"));
  }

  private Node start(Config kind) throws Exception {
    Config local =
        ConfigFactory.parseString(
            """
            holdfast.cassandra.keyspace = bootstrap_rollout
            holdfast.sample.http { host = "127.0.0.1", port = 0 }
            pekko.remote.artery.canonical.port = 0
            pekko.coordinated-shutdown.exit-jvm = off
            """);
    Config patient = ConfigFactory.parseResources("node.conf");
    Node node =
        Node.start(
            ConfigFactory.load(
                local.withFallback(CASSANDRA.config()).withFallback(kind).withFallback(patient)));
    nodes.add(node);
    node.awaitUp(Patience.LIMIT);
    return node;
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.upgrade;

import static org.awaitility.Awaitility.await;

import io.holdfast.cli.Tool;
import io.holdfast.test.FreePort;
import io.holdfast.test.Release;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** A new keyspace with its nodes, of this build and of a release. */
public final class Deployment implements AutoCloseable {
  private static final Path PROGRAM =
      Path.of("src/test/java", NodeProgram.class.getName().replace('.', '/') + ".java");

  private final Tool tool;
  private final Path folder;
  private final List<Node> nodes = new ArrayList<>();

  public Deployment(InetSocketAddress cassandra, Path folder) {
    this.tool = new Tool(cassandra, "upgrade_" + UUID.randomUUID().toString().replace("-", ""));
    this.folder = folder;
  }

  public Tool tool() {
    return tool;
  }

  /**
   * Starts a node of a release. It joins the running nodes, unless the settings name seed nodes.
   */
  public Node start(Release release, String... settings) throws IOException {
    Path classes = folder.resolve(release.commit());
    if (!Files.exists(classes)) {
      Release.compile(PROGRAM, release.pluginClassPath(), Files.createDirectory(classes));
    }
    return launch(classes + File.pathSeparator + release.pluginClassPath(), settings);
  }

  /** The same for this build. */
  public Node startCurrent(String... settings) throws IOException {
    return launch(System.getProperty("java.class.path"), settings);
  }

  private Node launch(String classPath, String... settings) throws IOException {
    int port = FreePort.on("127.0.0.1");
    String address = "pekko://upgrade@127.0.0.1:" + port;
    String seed =
        nodes.stream().filter(Node::isRunning).map(Node::address).findFirst().orElse(address);
    String config =
        """
        self = "%s"
        pekko {
          actor.provider = cluster
          remote.artery.canonical { hostname = "127.0.0.1", port = %s }
          cluster {
            seed-nodes = ["%s"]
            downing-provider-class = "org.apache.pekko.cluster.sbr.SplitBrainResolverProvider"
            gossip-interval = 200 ms
            leader-actions-interval = 200 ms
            sharding.rebalance-interval = 1 s
            sharded-daemon-process.keep-alive-interval = 1 s
          }
        }
        datastax-java-driver.basic {
          contact-points = ["%s:%s"]
          load-balancing-policy.local-datacenter = datacenter1
        }
        holdfast {
          cassandra { keyspace = %s, connect.timeout = 60 s }
          cassandra.schema { create = on, replication { class = SimpleStrategy, replication_factor = 1 } }
          event-store.cluster-timeout = 60 s
        }
        %s
        """
            .formatted(
                address,
                port,
                seed,
                tool.cassandra().getHostString(),
                tool.cassandra().getPort(),
                tool.keyspace(),
                String.join("\n", settings));
    Node node =
        new Node(classPath, Files.writeString(folder.resolve(port + ".conf"), config), address);
    nodes.add(node);
    await().until(() -> node.ask("status"), "Up"::equals);
    return node;
  }

  /** {@link Node#reported} of all nodes, also of those that have ended. */
  public List<String> reported(String word) {
    return nodes.stream().flatMap(node -> node.reported(word).stream()).toList();
  }

  @Override
  public void close() {
    nodes.forEach(Node::kill);
  }
}

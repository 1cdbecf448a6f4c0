// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.http;

import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.holdfast.console.internal.http.HttpSettings;
import io.holdfast.console.internal.http.Server;
import io.holdfast.test.Patience;
import java.net.InetSocketAddress;
import java.util.concurrent.ExecutionException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Directives;
import org.junit.jupiter.api.Test;

/** Requests between nodes. */
class PeersTest {
  @Test
  void reachesANodeWhoseAddressIsForClientsOnly() throws Exception {
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            "peers",
            ConfigFactory.parseString(
                    """
                    pekko.remote.artery.canonical.port = 0
                    pekko.cluster.jmx.multi-mbeans-in-same-jvm = on
                    pekko.coordinated-shutdown.exit-jvm = off
                    holdfast.sample.http { port = 0, advertised-address = "http://127.0.0.1:1" }
                    """)
                .withFallback(ConfigFactory.load()));
    try {
      HttpSettings settings = HttpSettings.of(system.settings().config());
      InetSocketAddress bound =
          Patience.get(Server.bind(system, settings, Directives.complete(StatusCodes.OK)))
              .localAddress();
      NodeDirectory directory = new NodeDirectory(system);
      directory.publish(settings.address(bound), settings.addressForNodes(bound, directory.host()));
      Peers peers = new Peers(system, directory, settings);

      // A busy machine may need more than the two seconds that a node has for its answer.
      await()
          .ignoreException(ExecutionException.class)
          .until(() ->
              Patience.get(peers.ask(Cluster.get(system).selfMember(), HttpRequest::GET))
                  .status()
                  .equals(StatusCodes.OK));
    } finally {
      system.terminate();
      Patience.get(system.getWhenTerminated());
    }
  }
}

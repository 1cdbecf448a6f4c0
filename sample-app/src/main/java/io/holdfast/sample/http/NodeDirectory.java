// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.http;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.ddata.DistributedData;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.LWWMap;
import org.apache.pekko.cluster.ddata.LWWMapKey;
import org.apache.pekko.cluster.ddata.Replicator;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.pattern.Patterns;

/**
 * The HTTP addresses and the start time of each node, by its cluster address. Pekko's Distributed
 * Data replicates the directory. Nodes that have left stay in it, so look up members only.
 * Thread-safe.
 */
public final class NodeDirectory {
  private static final Key<LWWMap<String, String>> KEY = LWWMapKey.create("sample-node-addresses");
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final ActorRef replicator;
  private final SelfUniqueAddress self;
  private final Address address;

  public NodeDirectory(ActorSystem<?> system) {
    DistributedData data = DistributedData.get(system.classicSystem());
    this.replicator = data.replicator();
    this.self = data.selfUniqueAddress();
    this.address = Cluster.get(system).selfMember().address();
  }

  /** The host at which Pekko reaches this node. An IPv6 address has no brackets. */
  public String host() {
    return address.getHost().orElse("").replaceAll("[\\[\\]]", "");
  }

  /**
   * The entry of a node.
   *
   * @param httpAddress for clients
   * @param addressForNodes the HTTP address for other nodes
   * @param since when the node began to serve
   */
  record Entry(URI httpAddress, URI addressForNodes, Instant since) {
    private String encode() {
      return since + " " + addressForNodes + " " + httpAddress;
    }

    private static Entry decode(String text) {
      String[] parts = text.split(" ", -1);
      return new Entry(URI.create(parts[2]), URI.create(parts[1]), Instant.parse(parts[0]));
    }
  }

  /** Publishes the HTTP addresses of this node, for clients and for other nodes, to all nodes. */
  public void publish(URI httpAddress, URI addressForNodes) {
    String entry = new Entry(httpAddress, addressForNodes, Instant.now()).encode();
    replicator.tell(
        new Replicator.Update<>(
            KEY,
            LWWMap.<String, String>create(),
            Replicator.writeLocal(),
            map -> map.put(self, address.toString(), entry)),
        ActorRef.noSender());
  }

  /** The entries that this node knows, by the addresses of the nodes. */
  CompletionStage<Map<String, Entry>> entries() {
    return Patterns.ask(replicator, new Replicator.Get<>(KEY, Replicator.readLocal()), TIMEOUT)
        .thenCompose(answer ->
            answer instanceof Replicator.GetSuccess<?> found
                ? CompletableFuture.completedFuture(decode(found))
                : CompletableFuture.completedFuture(Map.<String, Entry>of()));
  }

  private static Map<String, Entry> decode(Replicator.GetSuccess<?> found) {
    @SuppressWarnings("unchecked") // The type of the values under our key is known.
    LWWMap<String, String> map = (LWWMap<String, String>) found.dataValue();
    return map.getEntries().entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, entry -> Entry.decode(entry.getValue())));
  }
}

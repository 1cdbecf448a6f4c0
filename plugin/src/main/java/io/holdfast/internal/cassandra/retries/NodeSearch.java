// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.retries;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverExecutionProfile;
import com.datastax.oss.driver.api.core.metadata.EndPoint;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.metadata.NodeState;
import com.datastax.oss.driver.internal.core.adminrequest.AdminRequestHandler;
import com.datastax.oss.driver.internal.core.adminrequest.AdminResult;
import com.datastax.oss.driver.internal.core.adminrequest.AdminRow;
import com.datastax.oss.driver.internal.core.channel.DriverChannel;
import com.datastax.oss.driver.internal.core.channel.DriverChannelOptions;
import com.datastax.oss.driver.internal.core.context.InternalDriverContext;
import com.datastax.oss.driver.internal.core.metadata.DefaultEndPoint;
import com.datastax.oss.driver.internal.core.metadata.DefaultNode;
import com.datastax.oss.driver.internal.core.metadata.TopologyEvent;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.session.ContactPoints;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the Cassandra nodes of a session at new addresses. The driver resolves contact points only
 * once, and later hears of addresses only from a node that it still reaches.
 *
 * <p>A search resolves the contact points again, and asks each for the host ids and addresses of
 * its cluster. It corrects the addresses of the host ids that the session knows, and the driver
 * then reconnects by itself. So a search never leads to another cluster, even if that one has a
 * restored copy of the keyspace. The driver has no public API for this. Thread-safe.
 */
final class NodeSearch {
  private static final Logger LOG = LoggerFactory.getLogger(NodeSearch.class);

  private static final String LOCAL = "SELECT host_id FROM system.local";
  private static final String PEERS =
      "SELECT host_id, native_address, native_port FROM system.peers_v2";
  private static final int ONE_PAGE = -1;

  private final CqlSession session;
  private final InternalDriverContext context;
  private final Executor blocking;
  private final Duration timeout;

  /** Unresolved. */
  private final Set<InetSocketAddress> contactPoints = new LinkedHashSet<>();

  private record Found(Map<UUID, EndPoint> nodes, Set<String> failures) {}

  NodeSearch(CqlSession session, Executor blocking) {
    this.session = session;
    this.context = (InternalDriverContext) session.getContext();
    this.blocking = blocking;
    DriverExecutionProfile profile = context.getConfig().getDefaultProfile();
    this.timeout = profile.getDuration(DefaultDriverOption.CONTROL_CONNECTION_TIMEOUT);
    for (String point : profile.getStringList(DefaultDriverOption.CONTACT_POINTS, List.of())) {
      ContactPoints.parse(point).ifPresent(contactPoints::add);
    }
    // An application may have given further ones to the builder of its session.
    for (Node node : context.getMetadataManager().getContactPoints()) {
      if (node.getEndPoint() instanceof DefaultEndPoint point) {
        InetSocketAddress address = point.resolve();
        contactPoints.add(
            InetSocketAddress.createUnresolved(address.getHostString(), address.getPort()));
      }
    }
  }

  /** Blocks while it resolves names. Completes with the reason for each address that failed. */
  CompletionStage<List<String>> run() {
    Found found = new Found(new ConcurrentHashMap<>(), new ConcurrentSkipListSet<>());
    List<CompletableFuture<?>> asked = new ArrayList<>();
    for (InetSocketAddress point : contactPoints) {
      try {
        for (InetAddress address : InetAddress.getAllByName(point.getHostString())) {
          asked.add(
              ask(new InetSocketAddress(address, point.getPort()), found).toCompletableFuture());
        }
      } catch (UnknownHostException e) {
        found.failures().add("%s: %s".formatted(point.getHostString(), e));
      }
    }
    return Stages.all(asked)
        .thenApplyAsync(
            done -> {
              found.nodes().forEach(this::move);
              return List.copyOf(found.failures());
            },
            blocking);
  }

  private CompletionStage<Void> ask(InetSocketAddress address, Found found) {
    EndPoint point = new DefaultEndPoint(address);
    return context
        .getChannelFactory()
        .connect(new DefaultNode(point, context), DriverChannelOptions.DEFAULT)
        .thenCompose(channel ->
            query(channel, LOCAL)
                .thenAcceptBoth(
                    query(channel, PEERS),
                    (local, peers) -> collectAddresses(point, local, peers, found))
                .whenComplete((done, failure) -> {
                  var _ = channel.forceClose();
                }))
        .exceptionallyAsync(
            failure -> {
              String reason =
                  ContactPoints.whyUnreachable(address)
                      .orElseGet(() -> describe(Stages.unwrap(failure)));
              found.failures().add("%s: %s".formatted(address, reason));
              return null;
            },
            blocking);
  }

  private static String describe(Throwable failure) {
    Throwable cause = failure.getCause();
    return cause == null ? failure.toString() : "%s, caused by %s".formatted(failure, cause);
  }

  private CompletionStage<AdminResult> query(DriverChannel channel, String cql) {
    return AdminRequestHandler.query(channel, cql, timeout, ONE_PAGE, session.getName()).start();
  }

  private void collectAddresses(EndPoint point, AdminResult local, AdminResult peers, Found found) {
    Map<UUID, EndPoint> cluster = new HashMap<>();
    for (AdminRow peer : peers) {
      UUID id = peer.getUuid("host_id");
      InetAddress address = peer.getInetAddress("native_address");
      Integer port = peer.getInteger("native_port");
      if (id != null && address != null && port != null) {
        cluster.put(
            id,
            new DefaultEndPoint(
                context.getAddressTranslator().translate(new InetSocketAddress(address, port))));
      }
    }
    UUID answeringId = requireNonNull(local.iterator().next().getUuid("host_id"), "host_id");
    cluster.put(answeringId, point);
    if (Collections.disjoint(cluster.keySet(), session.getMetadata().getNodes().keySet())) {
      found
          .failures()
          .add(
              "%s: this is another Cassandra cluster, which has none of the former host ids. To use it, start this node again"
                  .formatted(point));
    } else {
      // Peers may still name the former address of a node that has answered.
      found.nodes().put(answeringId, point);
      cluster.forEach(found.nodes()::putIfAbsent);
    }
  }

  private void move(UUID hostId, EndPoint point) {
    if (!(session.getMetadata().getNodes().get(hostId) instanceof DefaultNode node)
        || node.getOpenConnections() > 0) {
      return;
    }
    if (!node.getEndPoint().equals(point)) {
      LOG.info("Cassandra node {} has moved from {} to {}", hostId, node.getEndPoint(), point);
      node.setEndPoint(point, context);
    }
    // The driver gives a node up if a cluster of another name has answered at its address.
    if (node.getState() == NodeState.FORCED_DOWN) {
      node.getBroadcastRpcAddress()
          .map(TopologyEvent::forceUp)
          .ifPresent(context.getEventBus()::fire);
    }
  }
}

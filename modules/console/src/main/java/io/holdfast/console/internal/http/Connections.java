// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.io.Inet;
import org.jspecify.annotations.Nullable;

/**
 * The open connections of a server. Closes a connection on which no complete request head arrives
 * in time. Pekko's idle timeout begins again with every byte, so that a client could keep a
 * connection with one byte a minute.
 *
 * <p>Also limits the connections of each client, so that no client can take all of them. A new
 * connection beyond the limit replaces the one that has waited longest for a request. So programs
 * behind one address do not shut each other out with idle connections.
 *
 * <p>Also limits the memory for complete responses that clients have not read yet. No client gets
 * more than half of it.
 *
 * <p>Pekko HTTP shows a connection only with its first request. Therefore this is a socket option:
 * it gets each connection before TLS and HTTP begin. Thread-safe.
 */
final class Connections extends Inet.AbstractSocketOptionV2 {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** Larger responses leave a quarter of the memory to smaller ones, such as the metrics. */
  private static final int SMALL_BYTES = 256 << 10;

  private final Duration headerTimeout;
  private final int maxOfClient;
  private final long maxUnreadBytes;

  /** The connections by the address and port of their clients. */
  private final Map<InetSocketAddress, Connection> open = new HashMap<>();

  private static final class Connection {
    private final Socket socket;
    private final String client;

    /** Those whose responses have not been sent completely. */
    private final Set<Exchange> exchanges = new HashSet<>();

    private long waitsSinceNanos = System.nanoTime();
    private boolean isClosing;

    Connection(Socket socket, InetSocketAddress address) {
      this.socket = socket;
      this.client = Server.client(address.getAddress());
    }

    boolean isWaiting() {
      return exchanges.isEmpty() && !isClosing;
    }

    /** Ends the input, as if the client had closed the connection. Pekko then closes it. */
    void close() {
      isClosing = true;
      try {
        socket.shutdownInput();
      } catch (IOException e) {
        // It is closed already.
      }
    }
  }

  Connections(ActorSystem<?> system, HttpSettings settings) {
    this.headerTimeout = settings.headerTimeout();
    this.maxOfClient = settings.maxConnectionsPerClient();
    this.maxUnreadBytes = settings.maxBytesInFlight();
    system
        .scheduler()
        .scheduleAtFixedRate(INTERVAL, INTERVAL, this::closeLate, system.executionContext());
  }

  @Override
  public synchronized void afterConnect(Socket socket) {
    if (!(socket.getRemoteSocketAddress() instanceof InetSocketAddress address)) {
      return;
    }
    Connection added = new Connection(socket, address);
    forgetClosed();
    List<Connection> ofClient =
        open.values().stream().filter(other -> other.client.equals(added.client)).toList();
    if (ofClient.size() >= maxOfClient) {
      ofClient.stream()
          .filter(Connection::isWaiting)
          .min(Comparator.comparingLong(other -> other.waitsSinceNanos))
          .orElse(added)
          .close();
    }
    open.put(address, added);
  }

  private void forgetClosed() {
    open.values().removeIf(connection -> connection.socket.isClosed());
  }

  private synchronized void closeLate() {
    forgetClosed();
    long now = System.nanoTime();
    for (Connection connection : open.values()) {
      if (connection.isWaiting() && now - connection.waitsSinceNanos > headerTimeout.toNanos()) {
        connection.close();
      }
    }
  }

  /** A request and its response. Thread-safe. */
  final class Exchange {
    /**
     * {@code null} if it has ended already. It is not looked up again, because a later connection
     * can have the same address and port.
     */
    private final @Nullable Connection connection;

    /** The client of a complete response. A proxy has connections for many clients. */
    private String client = "";

    private int unreadBytes;

    private Exchange(@Nullable Connection connection) {
      this.connection = connection;
    }

    /** Counts a complete response, and says whether there is room for it. */
    boolean hold(String ofClient, int bytes) {
      synchronized (Connections.this) {
        client = ofClient;
        unreadBytes = bytes;
        forgetClosed();
        long all = 0;
        long sameClient = 0;
        for (Connection other : open.values()) {
          for (Exchange exchange : other.exchanges) {
            all += exchange.unreadBytes;
            sameClient += exchange.client.equals(client) ? exchange.unreadBytes : 0;
          }
        }
        long reserve = bytes > SMALL_BYTES ? maxUnreadBytes / 4 : 0;
        return all + reserve <= maxUnreadBytes && sameClient + reserve / 2 <= maxUnreadBytes / 2;
      }
    }

    /** Tells that the response has been sent. */
    void end() {
      synchronized (Connections.this) {
        if (connection != null) {
          connection.exchanges.remove(this);
          connection.waitsSinceNanos = System.nanoTime();
        }
      }
    }
  }

  /** Tells that a complete request head has arrived. */
  synchronized Exchange begin(HttpRequest request) {
    Connection connection =
        request
            .getAttribute(AttributeKeys.remoteAddress)
            .flatMap(remote ->
                remote
                    .getAddress()
                    .map(address -> open.get(new InetSocketAddress(address, remote.getPort()))))
            .orElse(null);
    Exchange exchange = new Exchange(connection);
    if (connection != null) {
      connection.exchanges.add(exchange);
    }
    return exchange;
  }
}

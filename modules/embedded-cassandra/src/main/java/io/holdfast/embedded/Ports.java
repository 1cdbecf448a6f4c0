// SPDX-License-Identifier: Apache-2.0
package io.holdfast.embedded;

import io.holdfast.embedded.EmbeddedCassandraException.Reason;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * The two ports of a node.
 *
 * <p>Free ports are searched below the range that systems use for outgoing connections. There, only
 * another server can take a port between the check and the start of the node.
 */
record Ports(int cql, int storage) {

  private static final int LOWEST = 20_000;
  private static final int HIGHEST = 32_000;
  private static final int ATTEMPTS = 200;

  /**
   * How long a port must be in use before it counts as taken. Any process that this JVM starts
   * inherits the sockets of our checks, and some systems count them until it has closed them.
   */
  private static final long TAKEN_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long POLL_MILLIS = 10;

  /** Chooses ports that are free on all addresses. A wished port of 0 means any free port. */
  static Ports choose(List<InetAddress> addresses, int wishedCql, int wishedStorage) {
    addresses.forEach(Ports::requireAddress);
    int cql = wishedCql != 0 ? wishedCql : anyFree(addresses, wishedStorage);
    int storage = wishedStorage != 0 ? wishedStorage : anyFree(addresses, cql);
    if (cql == storage) {
      throw new IllegalArgumentException("cqlPort and storagePort are both " + cql);
    }
    return new Ports(cql, storage);
  }

  /**
   * Refuses the start if a port is taken. Otherwise the child JVM would notice it only after ten
   * seconds.
   */
  void requireFree(InetAddress address) {
    requireFree(address, cql, "cqlPort");
    requireFree(address, storage, "storagePort");
  }

  boolean areFree(InetAddress address) {
    return becomesFree(address, cql) && becomesFree(address, storage);
  }

  private static void requireAddress(InetAddress address) {
    if (!isFree(address, 0)) {
      throw new EmbeddedCassandraException(
          Reason.ADDRESS_IN_USE,
          address.getHostAddress()
              + " cannot be bound on this machine. Some systems (macOS) have 127.0.0.1 only until"
              + " another is added: sudo ifconfig lo0 alias "
              + address.getHostAddress());
    }
  }

  private static void requireFree(InetAddress address, int port, String setting) {
    requireAddress(address);
    if (!becomesFree(address, port)) {
      throw new EmbeddedCassandraException(
          Reason.ADDRESS_IN_USE,
          "Port %s of %s is in use. Stop what listens there, or choose another %s (0: any free port)."
              .formatted(port, address.getHostAddress(), setting));
    }
  }

  private static int anyFree(List<InetAddress> addresses, int except) {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      int port = ThreadLocalRandom.current().nextInt(LOWEST, HIGHEST);
      if (port != except && addresses.stream().allMatch(address -> isFree(address, port))) {
        return port;
      }
    }
    throw new EmbeddedCassandraException(
        Reason.ADDRESS_IN_USE,
        "No free port between %s and %s on %s. Name one with cqlPort and storagePort, and see whether the addresses exist."
            .formatted(LOWEST, HIGHEST, addresses));
  }

  private static boolean becomesFree(InetAddress address, int port) {
    long start = System.nanoTime();
    while (!isFree(address, port)) {
      if (System.nanoTime() - start > TAKEN_NANOS) {
        return false;
      }
      try {
        Thread.sleep(POLL_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return isFree(address, port);
      }
    }
    return true;
  }

  /**
   * Binds the port without listening. A child process may inherit this socket, and on Linux only a
   * listening one would then block the port.
   */
  private static boolean isFree(InetAddress address, int port) {
    try (Socket socket = new Socket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(address, port));
      return socket.isBound();
    } catch (IOException taken) {
      return false;
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console;

import io.holdfast.console.internal.http.ConsoleServer;
import io.holdfast.eventstore.EventStore;
import io.holdfast.internal.eventstore.Destination;
import java.net.URI;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * A web page that shows the streams, subscriptions and processes of a store. Thread-safe.
 *
 * <pre>{@code
 * HoldfastConsole.start(store);
 * }</pre>
 *
 * <p>Its settings are in the {@code holdfast.console} section of the configuration of the store's
 * actor system. By default it listens on 127.0.0.1:7627, logs a link with a new token, allows no
 * actions and decrypts nothing. It stops with the actor system.
 *
 * <p>Viewing writes nothing to Cassandra, even if actions are allowed. It shows the whole keyspace:
 * a wrapper of the store cannot hide or change events.
 */
public final class HoldfastConsole implements AutoCloseable {
  private final ConsoleServer server;

  private HoldfastConsole(EventStore store) {
    String path = Destination.internalsOf(store).config();
    if (path.isEmpty()) {
      throw new IllegalArgumentException(
          "the console reads a keyspace, and a store in memory has none; pass the store of EventStore.of");
    }
    ActorSystem<?> system = Destination.systemOf(store);
    this.server = ConsoleServer.start(system, system.settings().config(), path, store);
  }

  /**
   * Starts the console. Blocks until it is listening, but does not wait for Cassandra or the
   * cluster.
   *
   * @throws IllegalArgumentException if a setting is wrong, the port is in use, or the store is in
   *     memory
   */
  public static HoldfastConsole start(EventStore store) {
    return new HoldfastConsole(store);
  }

  /** The link that opens the page. It contains the token, so treat it as a secret. */
  public URI link() {
    return server.link();
  }

  /** Begins to stop the console. Requests in flight get one more second. Does not block. */
  @Override
  public void close() {
    server.close();
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cassandra;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.CqlSessionBuilder;
import io.holdfast.internal.cassandra.session.DriverSessions;
import org.apache.pekko.actor.setup.Setup;

/**
 * Gives an actor system a Cassandra driver session that the application has opened. All stores of
 * the actor system use it instead of opening their own. Immutable.
 *
 * <pre>{@code
 * ActorSystem.create(
 *     rootBehavior, "orders", ActorSystemSetup.create(BootstrapSetup.create(config), new SessionSetup(session)));
 * }</pre>
 *
 * <p>The application closes the session after the actor system has terminated. {@code
 * docs/operations/configuration.md} says which options of the session matter to Holdfast.
 */
public final class SessionSetup extends Setup {
  private final CqlSession session;

  /** The session must be open. */
  public SessionSetup(CqlSession session) {
    this.session = requireNonNull(session, "session");
  }

  /**
   * A new builder, to use instead of {@link CqlSession#builder}. Its sessions differ in only two
   * ways. They send an event and its log entry in one packet. They also keep their connection when
   * Cassandra answers a conditional write with a timeout; with protocol 5, the driver's own
   * sessions close it, and fail all requests on it.
   */
  public static CqlSessionBuilder sessionBuilder() {
    return new DriverSessions(/* isOwn= */ false);
  }

  public CqlSession session() {
    return session;
  }
}

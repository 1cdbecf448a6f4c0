// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.session;

import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverExecutionProfile;
import com.datastax.oss.driver.api.core.config.DriverOption;
import com.datastax.oss.driver.api.core.context.DriverContext;
import com.datastax.oss.driver.api.core.session.throttling.Throttled;
import com.datastax.oss.driver.internal.core.adminrequest.AdminRequestHandler;
import com.datastax.oss.driver.internal.core.session.throttling.ConcurrencyLimitingRequestThrottler;

/**
 * Applies a {@link RequestLimit} to a session. Public because the driver creates it by name.
 * Thread-safe.
 *
 * <p>A request that holds a turn must never wait for one that needs a turn. So the requests that
 * the driver makes by itself take none. Above all, it prepares a statement again if Cassandra has
 * forgotten it, as after {@code ALTER TABLE}. This PREPARE takes the place of the waiting request
 * on the connection.
 *
 * <p>The driver's own throttler takes no lock since version 4.19. If a request begins to wait there
 * at the moment when the last one in flight ends, nobody starts it. All later requests then wait
 * behind it until they time out. This class extends a throttler of the driver only because the
 * driver's metric {@code throttling.queue-size} requires its type.
 */
public final class RequestQueue extends ConcurrencyLimitingRequestThrottler {
  /** The path of the settings that limit this queue, for messages. */
  static final DriverOption SETTINGS = () -> "advanced.throttler.holdfast-settings";

  private final RequestLimit turns;

  public RequestQueue(DriverContext context) {
    super(context);
    DriverExecutionProfile settings = context.getConfig().getDefaultProfile();
    this.turns =
        new RequestLimit(
            settings.getInt(DefaultDriverOption.REQUEST_THROTTLER_MAX_CONCURRENT_REQUESTS),
            settings.getInt(DefaultDriverOption.REQUEST_THROTTLER_MAX_QUEUE_SIZE),
            settings.getString(SETTINGS, "holdfast.cassandra"));
  }

  @Override
  public void register(Throttled request) {
    if (request instanceof AdminRequestHandler) {
      request.onThrottleReady(false);
    } else {
      turns.register(request);
    }
  }

  @Override
  public void signalSuccess(Throttled request) {
    turns.end(request);
  }

  @Override
  public void signalError(Throttled request, Throwable error) {
    turns.end(request);
  }

  @Override
  public void signalTimeout(Throttled request) {
    turns.end(request);
  }

  @Override
  public void signalCancel(Throttled request) {
    turns.end(request);
  }

  @Override
  public void close() {
    turns.close();
  }

  @Override
  public int getQueueSize() {
    return turns.waiting();
  }
}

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
 * Limits a session's requests in flight: each waits for a turn of the {@link RequestLimit}. Public
 * because the driver creates it by name. Thread-safe.
 *
 * <p>It replaces the driver's throttler, which takes no lock since version 4.19. If a request
 * begins to wait there just when the last one in flight ends, nobody starts it, and all later ones
 * time out behind it. It is a subclass only for the driver's metric {@code throttling.queue-size}.
 *
 * <p>A request that holds a turn must never wait for one that needs a turn. So the driver's own
 * requests take none, above all the PREPARE of a statement that Cassandra has forgotten, as after
 * {@code ALTER TABLE}. That takes the place of the waiting request on the connection.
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
      request.onThrottleReady(/* wasDelayed= */ false);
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

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.database;

import io.holdfast.test.Postgres;
import io.holdfast.test.TcpRelay;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.function.Supplier;

/** Gives a PostgreSQL a synchronous standby in another zone, and clients in its own or a third. */
public final class ZonedPostgres implements AutoCloseable {
  private final Postgres primary;
  private final TcpRelay near;
  private final TcpRelay far;

  public ZonedPostgres(Postgres primary, Supplier<Duration> roundTrip) throws IOException {
    this.primary = primary;
    InetSocketAddress address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), primary.port());
    // Cassandra's clients also pass a relay within their zone.
    near = TcpRelay.start(address, TcpRelay.Connection::plain);
    far = TcpRelay.start(address, () -> DelayedPump.bothWays(roundTrip));
    primary.startSynchronousStandby(far.port());
  }

  public String url(boolean isInZoneOfPrimary) {
    return primary.url((isInZoneOfPrimary ? near : far).port());
  }

  /** The standby ends with the primary. */
  @Override
  public void close() {
    near.close();
    far.close();
  }
}

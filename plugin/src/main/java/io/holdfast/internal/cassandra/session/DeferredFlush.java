// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.session;

import com.datastax.oss.driver.internal.core.channel.WriteCoalescer;
import io.holdfast.internal.async.DeferredActions;
import io.netty.channel.Channel;
import java.util.concurrent.RejectedExecutionException;

/**
 * Sends the requests of {@linkplain DeferredActions steps that happen together} in one packet. If
 * the first one left alone, Cassandra would often begin a sync before the others arrive. The
 * flushes of one channel are equal records, so only one of them is deferred.
 */
record DeferredFlush(Channel channel) implements Runnable {
  /** Defers flushes, except on a connection's own thread, where the driver joins the requests. */
  static WriteCoalescer around(WriteCoalescer driver) {
    return (channel, request) -> {
      if (!DeferredActions.areCollected() || channel.eventLoop().inEventLoop()) {
        return driver.writeAndFlush(channel, request);
      }
      DeferredActions.defer(new DeferredFlush(channel));
      return channel.write(request);
    };
  }

  @Override
  public void run() {
    try {
      // Queued twice, so that a busy connection first takes the requests that have come meanwhile.
      channel.eventLoop().execute(() -> channel.eventLoop().execute(channel::flush));
    } catch (RejectedExecutionException closed) {
      // The session has failed its requests.
    }
  }
}

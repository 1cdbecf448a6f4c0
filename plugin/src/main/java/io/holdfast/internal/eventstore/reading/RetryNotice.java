// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.reading;

import io.holdfast.internal.feed.common.WaitListener;
import java.time.Duration;
import java.util.function.Predicate;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;

/**
 * Passes everything on. {@link Subscriptions} restarts a failed feed, so its reader sees only a
 * pause. This stage sees the failure before the restart, and tells the reader's {@link
 * WaitListener}.
 */
final class RetryNotice<T> extends GraphStage<FlowShape<T, T>> {
  private final Inlet<T> in = Inlet.create("RetryNotice.in");
  private final Outlet<T> out = Outlet.create("RetryNotice.out");
  private final FlowShape<T, T> shape = FlowShape.of(in, out);
  private final Predicate<Throwable> holdsUpReader;
  private final Duration backoff;

  RetryNotice(Predicate<Throwable> holdsUpReader, Duration backoff) {
    this.holdsUpReader = holdsUpReader;
    this.backoff = backoff;
  }

  @Override
  public FlowShape<T, T> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new GraphStageLogic(shape) {
      {
        setHandlers(
            in,
            out,
            new AbstractInOutHandler() {
              @Override
              public void onPush() {
                push(out, grab(in));
              }

              @Override
              public void onPull() {
                pull(in);
              }

              @Override
              public void onUpstreamFailure(Throwable failure) {
                if (holdsUpReader.test(failure)) {
                  WaitListener.in(attributes)
                      .waits("the feed cannot be read: " + failure.getMessage(), backoff);
                }
                failStage(failure);
              }
            });
      }
    };
  }
}

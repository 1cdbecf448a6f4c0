// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.transfer;

import io.holdfast.console.internal.http.Failures;
import java.time.Duration;
import java.util.Locale;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;

/**
 * Fails if a body arrives too slowly. Only the time counts in which the node waits for the client,
 * not that in which it handles what has arrived. The client may send nothing for {@code patience}.
 * Waiting uses this time up, and each byte that arrives gives some of it back.
 */
final class Pace extends GraphStage<FlowShape<ByteString, ByteString>> {
  private static final long BYTES_PER_SECOND = 16 << 10;
  private static final long NANOS_PER_BYTE = Duration.ofSeconds(1).toNanos() / BYTES_PER_SECOND;
  private static final Duration INTERVAL = Duration.ofMillis(500);

  private final Inlet<ByteString> in = Inlet.create("Pace.in");
  private final Outlet<ByteString> out = Outlet.create("Pace.out");
  private final FlowShape<ByteString, ByteString> shape = FlowShape.of(in, out);
  private final Duration patience;

  Pace(Duration patience) {
    this.patience = patience;
  }

  @Override
  public FlowShape<ByteString, ByteString> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private final class Logic extends TimerGraphStageLogic {
    private long leftNanos = patience.toNanos();
    private long waitsSinceNanos;

    Logic() {
      super(shape);
      setHandlers(
          in,
          out,
          new AbstractInOutHandler() {
            @Override
            public void onPull() {
              waitsSinceNanos = System.nanoTime();
              pull(in);
            }

            @Override
            public void onPush() {
              ByteString bytes = grab(in);
              long left =
                  leftNanos - (System.nanoTime() - waitsSinceNanos) + bytes.size() * NANOS_PER_BYTE;
              leftNanos = Math.min(left, patience.toNanos());
              push(out, bytes);
            }
          });
    }

    @Override
    public void preStart() {
      scheduleAtFixedRate("look", INTERVAL, INTERVAL);
    }

    @Override
    public void onTimer(Object key) {
      if (hasBeenPulled(in) && System.nanoTime() - waitsSinceNanos > leftNanos) {
        failStage(
            Failures.slowBody(
                String.format(
                    Locale.ROOT,
                    "the body arrives too slowly: nothing came for %d s, or less than %,d bytes a second",
                    patience.toSeconds(),
                    BYTES_PER_SECOND)));
      }
    }
  }
}

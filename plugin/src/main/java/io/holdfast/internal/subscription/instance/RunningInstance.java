// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.subscription.AwaitedEvents;
import io.holdfast.internal.subscription.EventLoop;
import io.holdfast.internal.subscription.HandledAnswer;
import io.holdfast.internal.subscription.node.LocalSubscription;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An instance on this node, from its start to its end. It has a new {@link InstanceRunner} for each
 * number of instances, and the node's shutdown waits for it. Use it on its event loop only.
 */
public final class RunningInstance {
  private final LocalSubscription local;
  private final EventLoop loop;
  private final int number;
  private final Function<List<ParkedEvent>, CompletionStage<?>> replayParked;
  private final Runnable onEnd;
  private final Runnable askToStop;
  private @Nullable InstanceRunner runner;

  /**
   * Starts the instance. It ends at once if the subscription has no such instance, or if the node
   * stops.
   *
   * @param onEnd runs when the last runner has ended. The caller must then call {@link #close}
   */
  public RunningInstance(
      LocalSubscription local,
      EventLoop loop,
      int number,
      Function<List<ParkedEvent>, CompletionStage<?>> replayParked,
      Runnable onEnd) {
    this.local = local;
    this.loop = loop;
    this.number = number;
    this.replayParked = replayParked;
    this.onEnd = onEnd;
    this.askToStop = () -> loop.execute(this::stop);
    boolean isNodeRunning = local.begin(askToStop); // A shutdown runs it, and waits for local.end.
    local.instancesHere().add(number);
    startRunnerOrEnd(isNodeRunning);
  }

  /** Also called by each runner at its end. It needs a successor only after a rescaling. */
  private void startRunnerOrEnd(boolean needsRunner) {
    if (needsRunner && number < local.definition().instances()) {
      runner = new InstanceRunner(local, loop, number, replayParked, this::startRunnerOrEnd);
    } else {
      runner = null;
      loop.execute(onEnd);
    }
  }

  /** Asks whether events are handled. The reply gets any number of answers, perhaps none. */
  public void ask(AwaitedEvents events, Duration waitTime, Consumer<HandledAnswer> reply) {
    if (runner != null) {
      runner.ask(events, waitTime, reply);
    }
  }

  /** Ends when the step in flight has completed and the offset is stored. */
  public void stop() {
    if (runner != null) {
      runner.stop();
    }
  }

  /** Ends immediately. */
  public void close() {
    if (runner != null) {
      runner.close();
    }
    local.instancesHere().remove(number);
    local.end(askToStop);
  }
}

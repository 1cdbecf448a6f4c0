// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.reading;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.ToLongFunction;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.jspecify.annotations.Nullable;

/**
 * A stream stage that collects elements into groups of a limited weight while downstream is busy. A
 * failure is passed on only after the elements before it.
 *
 * <p>Pekko's {@code batchWeighted} would emit the first element of a burst alone. This stage first
 * sends itself a message through an executor, and the stream handles that only after the elements
 * that it already has. So the whole burst becomes one group without a timer. The timing affects
 * only the size of groups.
 */
final class Bursts<T> extends GraphStage<FlowShape<T, List<T>>> {
  private final Inlet<T> in = Inlet.create("Bursts.in");
  private final Outlet<List<T>> out = Outlet.create("Bursts.out");
  private final FlowShape<T, List<T>> shape = FlowShape.of(in, out);
  private final long maxWeight;
  private final ToLongFunction<T> weight;
  private final Executor executor;

  /**
   * @param maxWeight the limit for a group. A heavier element forms a group of its own
   */
  Bursts(long maxWeight, ToLongFunction<T> weight, Executor executor) {
    this.maxWeight = maxWeight;
    this.weight = weight;
    this.executor = executor;
  }

  @Override
  public FlowShape<T, List<T>> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private final class Logic extends GraphStageLogic {
    private final AsyncCallback<Runnable> callback = createAsyncCallback(Runnable::run);
    private List<T> group = new ArrayList<>();
    private long groupWeight;
    private boolean isGathering;

    /** The element that did not fit. It begins the next group. */
    private @Nullable T excess;

    private @Nullable Throwable failure;

    Logic() {
      super(shape);
      setHandlers(
          in,
          out,
          new AbstractInOutHandler() {
            @Override
            public void onPush() {
              if (group.isEmpty() && !isGathering && isAvailable(out)) {
                isGathering = true;
                executor.execute(() -> callback.invoke(Logic.this::endGathering));
              }
              add(grab(in));
              emitAndPull();
            }

            @Override
            public void onPull() {
              emitAndPull();
            }

            @Override
            public void onUpstreamFinish() {
              emitAndPull();
            }

            @Override
            public void onUpstreamFailure(Throwable thrown) {
              failure = thrown;
              emitAndPull();
            }
          });
    }

    private void add(T element) {
      long own = weight.applyAsLong(element);
      if (group.isEmpty() || groupWeight + own <= maxWeight) {
        group.add(element);
        groupWeight += own;
      } else {
        excess = element;
      }
    }

    private void endGathering() {
      isGathering = false;
      emitAndPull();
    }

    private void emitAndPull() {
      T next = excess;
      if (isAvailable(out) && !group.isEmpty() && (!isGathering || next != null)) {
        push(out, group);
        group = new ArrayList<>();
        groupWeight = 0;
        excess = null;
        if (next != null) {
          add(next);
        }
      }
      if (!isClosed(in)) {
        if (excess == null && !hasBeenPulled(in)) {
          pull(in);
        }
      } else if (group.isEmpty() && failure == null) {
        completeStage();
      } else if (group.isEmpty() && isAvailable(out)) { // Otherwise it could overtake a group.
        failStage(failure);
      }
    }
  }
}

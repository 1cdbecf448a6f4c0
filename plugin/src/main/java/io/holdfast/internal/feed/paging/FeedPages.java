// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.paging;

import io.holdfast.internal.Stages;
import io.holdfast.internal.cassandra.memory.ReadAhead;
import io.holdfast.internal.cassandra.memory.ReadBudget;
import io.holdfast.internal.cassandra.memory.ReadBudget.Use;
import io.holdfast.internal.feed.common.FeedInterruptedException;
import io.holdfast.internal.feed.selection.WantedRow;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.Quantity;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Supplier;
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
 * Reads the events that rows of the logs refer to, in pages, and emits them. A page is held until
 * its last event has been used and the reader asks for more. For a slow reader, no other page is
 * held and no more rows are taken from the logs.
 */
public final class FeedPages extends GraphStage<FlowShape<List<WantedRow>, FeedRow>> {
  private final Inlet<List<WantedRow>> in = Inlet.create("FeedPages.in");
  private final Outlet<FeedRow> out = Outlet.create("FeedPages.out");
  private final FlowShape<List<WantedRow>, FeedRow> shape = FlowShape.of(in, out);

  private final Supplier<WantedEvents> cursors;
  private final ReadBudget budget;
  private final Use use;
  private final int maxEventsAhead;
  private final Measurements measurements;

  public FeedPages(
      Supplier<WantedEvents> cursors,
      ReadBudget budget,
      Use use,
      int maxEventsAhead,
      Measurements measurements) {
    this.cursors = cursors;
    this.budget = budget;
    this.use = use;
    this.maxEventsAhead = maxEventsAhead;
    this.measurements = measurements;
  }

  @Override
  public FlowShape<List<WantedRow>, FeedRow> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private final class Logic extends GraphStageLogic {
    private final AsyncCallback<Runnable> callback = createAsyncCallback(Runnable::run);

    private final WantedEvents wanted = cursors.get();
    private final ReadAhead<FeedRow> pages = new ReadAhead<>(budget, use, wanted, System::nanoTime);
    private final Queue<FeedRow> restOfPage = new ArrayDeque<>();
    private boolean awaitsPage;

    Logic() {
      super(shape);
      wanted.onDeleted(events -> measurements.add(Quantity.FEED_DELETED, events));
      setHandlers(
          in,
          out,
          new AbstractInOutHandler() {
            @Override
            public void onPush() {
              grab(in).forEach(wanted::add);
              if (!awaitsPage) {
                pages.readAhead();
              }
              goOn();
            }

            @Override
            public void onPull() {

              goOn();
            }

            @Override
            public void onUpstreamFinish() {
              goOn();
            }

            @Override
            public void onUpstreamFailure(Throwable failure) {
              // Resuming at the interruption's offset would skip the events that still wait here.
              failStage(
                  failure instanceof FeedInterruptedException interrupted && !isDone()
                      ? interrupted.reason()
                      : failure);
            }
          });
    }

    @Override
    public void postStop() {
      pages.close();
    }

    private void goOn() {
      if (isAvailable(out) && !awaitsPage) {
        emit();
      }
      if (isClosed(in)) {
        if (isDone()) {
          completeStage();
        }
      } else if (!hasBeenPulled(in)
          && (isAvailable(out) || pages.isFast())
          && wanted.size() < maxEventsAhead) {
        pull(in); // Only a reader that waits, or is fast, takes further rows from the logs.
      }
    }

    private void emit() {
      if (!restOfPage.isEmpty()) {
        push(out, restOfPage.remove());
      } else if (pages.hasNext()) {
        awaitsPage = true;
        pages.next().whenComplete((page, failure) -> callback.invoke(() -> arrived(page, failure)));
      } else {
        pages.release();
      }
    }

    private void arrived(Optional<List<FeedRow>> page, @Nullable Throwable failure) {
      if (failure != null) {
        failStage(Stages.unwrap(failure));
        return;
      }
      awaitsPage = false;
      page.ifPresent(restOfPage::addAll);
      measurements.add(Quantity.FEED_EVENTS, restOfPage.size());
      goOn();
    }

    /** Whether the events of all rows have been emitted. */
    private boolean isDone() {
      return restOfPage.isEmpty() && !awaitsPage && !pages.hasNext();
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.paging;

import io.holdfast.internal.async.Stages;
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
 * The stream stage that turns selected rows of the writer logs into their events. Incoming rows
 * queue up in {@link WantedEvents}, from which {@link ReadAhead} fetches pages of events.
 *
 * <p>It also applies backpressure. A page holds memory in the node's budget for reads until its
 * last event has been consumed and the reader asks for more. If the reader consumed its last page
 * slowly, nothing is prefetched and no more rows are pulled until it asks.
 */
public final class FeedPages extends GraphStage<FlowShape<List<WantedRow>, FeedRow>> {
  private final Inlet<List<WantedRow>> in = Inlet.create("FeedPages.in");
  private final Outlet<FeedRow> out = Outlet.create("FeedPages.out");
  private final FlowShape<List<WantedRow>, FeedRow> shape = FlowShape.of(in, out);

  private final Supplier<WantedEvents> newQueue;
  private final ReadBudget budget;
  private final Use use;
  private final int maxEventsAhead;
  private final Measurements measurements;

  public FeedPages(
      Supplier<WantedEvents> newQueue,
      ReadBudget budget,
      Use use,
      int maxEventsAhead,
      Measurements measurements) {
    this.newQueue = newQueue;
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

    private final WantedEvents wanted = newQueue.get();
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
                pages.readAhead(); // For a fast reader, requests the new events at once.
              }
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
            public void onUpstreamFailure(Throwable failure) {
              // The failure has an offset to resume at, which would skip the events still queued
              // here.
              failStage(
                  failure instanceof FeedInterruptedException interrupted && !isDone()
                      ? interrupted.reason() // the same failure, without the offset
                      : failure);
            }
          });
    }

    @Override
    public void postStop() {
      pages.close();
    }

    private void emitAndPull() {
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
        pages.release(); // Returns the last page's memory while there is nothing to read.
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
      emitAndPull();
    }

    /** Whether the events of all rows have been emitted. */
    private boolean isDone() {
      return restOfPage.isEmpty() && !awaitsPage && !pages.hasNext();
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.cursor;

import io.holdfast.internal.feed.common.WaitListener;
import io.holdfast.internal.feed.logs.FeedRange;
import io.holdfast.internal.feed.selection.EntryFilter;
import io.holdfast.internal.feed.selection.WantedRow;
import java.util.List;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.SourceShape;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;

/**
 * The Pekko Streams source of one feed reader, which emits the selected rows of the writer logs. It
 * is only an adapter. {@link LogCursor} has the logic and does not depend on Pekko, so that a
 * simulation can run it, too. This stage passes demand to the cursor, and runs its callbacks one at
 * a time.
 */
public final class CursorSource extends GraphStage<SourceShape<List<WantedRow>>> {
  private final Outlet<List<WantedRow>> out = Outlet.create("CursorSource.out");
  private final SourceShape<List<WantedRow>> shape = SourceShape.of(out);
  private final LogCursor.Node node;
  private final EntryFilter filter;
  private final FeedRange range;

  public CursorSource(LogCursor.Node node, EntryFilter filter, FeedRange range) {
    this.node = node;
    this.filter = filter;
    this.range = range;
  }

  @Override
  public SourceShape<List<WantedRow>> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic(WaitListener.in(attributes));
  }

  private final class Logic extends GraphStageLogic implements LogCursor.Host {
    private final AsyncCallback<Runnable> callback = createAsyncCallback(Runnable::run);
    private final LogCursor cursor;

    Logic(WaitListener waits) {
      super(shape);
      this.cursor = new LogCursor(node, filter, range, this, waits);
      setHandler(
          out,
          new AbstractOutHandler() {
            @Override
            public void onPull() {
              cursor.advance();
            }
          });
    }

    @Override
    public void preStart() {
      cursor.start();
    }

    @Override
    public void postStop() {
      cursor.stop();
    }

    @Override
    public void execute(Runnable step) {
      callback.invoke(step);
    }

    @Override
    public boolean hasDemand() {
      return isAvailable(out);
    }

    @Override
    public void emit(List<WantedRow> rows) {
      push(out, rows);
    }

    @Override
    public void complete() {
      completeStage();
    }

    @Override
    public void fail(Throwable failure) {
      failStage(failure);
    }
  }
}

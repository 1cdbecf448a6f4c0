// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.reading;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.eventstore.reading.StreamInfos.Sized;
import io.holdfast.internal.query.StreamReader.Page;
import io.holdfast.internal.query.StreamReader.Range;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Saves a round trip in {@code readStream}, by reading the events speculatively while the stream's
 * actor is still confirming its version. Thread-safe.
 *
 * <p>The actor first sends its probable answer, a <em>preview</em>, and {@link #begin} starts the
 * read. The page is used only if the final answer has the same state, and confirms that the
 * preview's events were <em>settled</em>. Settled events change only by deletion, so a later read
 * would find the same ones. Otherwise the page is read again. A stream that is being written sends
 * no preview, so its page is read once, after the answer.
 *
 * <p>The preview and the final answer have the same type, {@link Sized}: the stream's version and
 * metadata, together with an upper bound for the size of its rows. The bound tells how much memory
 * the early page may need. Without a bound, the page is not read early.
 */
final class EarlyPage {
  /**
   * The memory, in bytes per JVM, for pages that wait for their answers. It is separate from the
   * node's budget for reads, because the answers may need that budget. If it is used up, pages are
   * not read early.
   */
  private static final Semaphore FREE_BYTES =
      new Semaphore((int) Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 64));

  /** An early read: the state in its preview, its result, and the memory reserved for it. */
  private record EarlyRead(StreamReply.Info state, CompletableFuture<Page> page, int bytes) {}

  private final Function<Sized, Range> rangeOf;
  private final Function<Range, CompletionStage<Page>> read;
  private final int maxEvents;

  @GuardedBy("this")
  private @Nullable EarlyRead begun;

  @GuardedBy("this")
  private boolean isAnswered;

  /**
   * @param rangeOf computes the versions to read, from a preview or from the final answer
   * @param read reads one page of a range, with at most {@code maxEvents} events
   */
  EarlyPage(
      Function<Sized, Range> rangeOf, Function<Range, CompletionStage<Page>> read, int maxEvents) {
    this.rangeOf = rangeOf;
    this.read = read;
    this.maxEvents = maxEvents;
  }

  /** Starts the early read, unless it is too late, unsafe, empty or too large. */
  synchronized void begin(Sized preview) {
    Range range = rangeOf.apply(preview);
    // A filtered read fills the tag index or skips expired events, and both need settled rows.
    boolean mayRead = range.isUnfiltered() || preview.isPreviewSettled();
    if (isAnswered || !mayRead || range.toVersion() < range.fromVersion()) {
      return;
    }
    int bytes = mostBytes(range);
    if (FREE_BYTES.tryAcquire(bytes)) {
      begun = new EarlyRead(preview.info(), completedFuture(range).thenCompose(read), bytes);
    }
  }

  /** An upper bound for the page's size. If none is known, a size that can never be reserved. */
  private int mostBytes(Range range) {
    long events = Math.min(maxEvents, range.toVersion() - range.fromVersion() + 1);
    return range.sizes().covers(range.fromVersion(), range.toVersion())
        ? (int) Math.min(Integer.MAX_VALUE, events * range.sizes().rowBytes())
        : Integer.MAX_VALUE;
  }

  /**
   * Waits for the query's answer and the matching page, and passes both to {@code next}. Call it
   * once.
   *
   * @param executor runs {@code next} if the page may already be there. The caller's callbacks
   *     would otherwise block the stream's later replies
   */
  <T> CompletionStage<T> after(
      CompletionStage<Sized> query,
      Supplier<Executor> executor,
      BiFunction<Sized, Page, CompletionStage<T>> next) {
    return query
        .whenComplete((answer, failure) -> endWait())
        .thenComposeAsync(
            answer -> pageFor(answer).thenCompose(page -> next.apply(answer, page)),
            step -> {
              if (hasBegun()) {
                executor.get().execute(step);
              } else {
                step.run();
              }
            });
  }

  private synchronized boolean hasBegun() {
    return begun != null;
  }

  private synchronized void endWait() {
    isAnswered = true;
    if (begun != null) {
      FREE_BYTES.release(begun.bytes());
    }
  }

  /** The early page if it is valid. A failed early read is repeated: the outage may be over. */
  private synchronized CompletionStage<Page> pageFor(Sized answer) {
    EarlyRead early = begun;
    begun = null;
    return early != null
            && answer.isPreviewSettled()
            && answer.info().equals(early.state())
            && !early.page().isCompletedExceptionally()
        ? early.page()
        : read.apply(rangeOf.apply(answer));
  }
}

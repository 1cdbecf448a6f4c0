// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.load;

import io.holdfast.benchmarks.harness.Measurement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a constant number of requests in flight, for a window of time or for a number of requests.
 */
public final class ClosedLoop {
  private static final int IN_FLIGHT = 32;
  private static final long ANSWER_SECONDS = 120;

  /**
   * Sends the next request of a place. Places are numbered from 0. A place never has two requests
   * at the same time.
   */
  @FunctionalInterface
  public interface Requests {
    CompletionStage<?> send(int place);
  }

  private ClosedLoop() {}

  /**
   * Runs until the recorder's window is closed and all requests are answered. Each request has a
   * place. The thread that delivers its answer sends the next request of that place.
   */
  public static Measurement measure(int places, Measurement.Recorder recorder, Requests requests)
      throws Exception {
    List<CompletableFuture<Void>> ends = new ArrayList<>();
    for (int place = 0; place < places; place++) {
      CompletableFuture<Void> end = new CompletableFuture<>();
      ends.add(end);
      sendNext(requests, place, recorder, end);
    }
    for (CompletableFuture<Void> end : ends) {
      end.get(ANSWER_SECONDS, TimeUnit.SECONDS);
    }
    return recorder.close();
  }

  private static void sendNext(
      Requests requests, int place, Measurement.Recorder recorder, CompletableFuture<Void> end) {
    long sentNanos = System.nanoTime();
    requests
        .send(place)
        .whenComplete((answer, failure) -> {
          if (failure != null) {
            end.completeExceptionally(failure);
          } else if (recorder.record(System.nanoTime() - sentNanos)) {
            sendNext(requests, place, recorder, end);
          } else {
            end.complete(null);
          }
        });
  }

  /**
   * Sends the requests with the numbers from 0 on in order, with several in flight at a time. All
   * are sent from the calling thread. Returns when all are answered.
   */
  public static void send(int requests, IntFunction<CompletionStage<?>> request) throws Exception {
    send(requests, IN_FLIGHT, request);
  }

  /** The same with this number in flight. */
  public static void send(int requests, int inFlight, IntFunction<CompletionStage<?>> request)
      throws Exception {
    Semaphore free = new Semaphore(inFlight);
    AtomicReference<@Nullable Throwable> failed = new AtomicReference<>();
    for (int i = 0; i < requests; i++) {
      acquire(free, 1, failed);
      request
          .apply(i)
          .whenComplete((answer, failure) -> {
            failed.compareAndSet(null, failure);
            free.release();
          });
    }
    acquire(free, inFlight, failed);
  }

  private static void acquire(
      Semaphore free, int permits, AtomicReference<@Nullable Throwable> failed)
      throws InterruptedException {
    boolean answered = free.tryAcquire(permits, ANSWER_SECONDS, TimeUnit.SECONDS);
    Throwable failure = failed.get();
    if (failure != null || !answered) {
      throw new IllegalStateException(
          failure != null ? "a request failed" : "no answer within " + ANSWER_SECONDS + " s",
          failure);
    }
  }
}

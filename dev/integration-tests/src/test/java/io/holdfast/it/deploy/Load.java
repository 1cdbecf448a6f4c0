// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Clients that each make one call after another. No call may fail. */
final class Load implements AutoCloseable {
  interface Call {
    /** Makes a client's call; its numbers begin with 0. */
    void make(int client, int number) throws Exception;
  }

  private final ScheduledExecutorService threads;
  private final List<AtomicInteger> counts = new ArrayList<>();
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

  /** A pause between the calls leaves CPU time for the processes that start. */
  Load(int clients, Duration pause, Call call) {
    threads = Executors.newScheduledThreadPool(clients);
    for (int i = 0; i < clients; i++) {
      int client = i;
      AtomicInteger count = new AtomicInteger();
      counts.add(count);
      Runnable next =
          () -> {
            try {
              call.make(client, count.get());
              count.incrementAndGet();
            } catch (Exception | AssertionError e) {
              failures.add(e);
              threads.shutdown();
            }
          };
      var _ = threads.scheduleWithFixedDelay(next, 0, pause.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  /** Waits until each client has ended its current call, and two more. */
  void awaitProgress() {
    List<Integer> before = counts();
    await()
        .until(() ->
            !failures.isEmpty()
                || IntStream.range(0, before.size())
                    .allMatch(i -> counts.get(i).get() > before.get(i) + 2));
    assertThat(failures).isEmpty();
  }

  /** Ends the clients, and returns the number of calls of each. */
  List<Integer> finish() {
    threads.shutdown();
    await().until(threads::isTerminated);
    assertThat(failures).isEmpty();
    System.out.println("Calls: " + counts());
    return counts();
  }

  private List<Integer> counts() {
    return counts.stream().map(AtomicInteger::get).toList();
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}

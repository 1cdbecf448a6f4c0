// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import io.holdfast.chaos.history.Event;
import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Outcome;
import io.holdfast.chaos.history.Result;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Reads all streams and the events of all actors when all is over; actors recover once more. */
final class FinalReads {
  private static final int READERS = 16;

  /** When nothing could be read for that long, the rest is given up. */
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private static final int POLL_MILLIS = 1_000;

  private final Progress progress;
  private volatile long readAt = System.nanoTime();
  private final Queue<Operation> reads = new ConcurrentLinkedQueue<>();
  private final Map<String, Long> last = new ConcurrentHashMap<>();

  FinalReads(Progress progress) {
    this.progress = progress;
  }

  private final class Reader extends Client {
    Reader(int number, Workload workload) {
      super("final-" + number, workload, new Random(number));
    }

    @Override
    void step() throws InterruptedException {
      Operation read = reads.poll();
      if (read == null || System.nanoTime() - readAt > LIMIT.toNanos()) {
        stop();
        return;
      }
      Outcome outcome = perform(anyApplication(), read);
      if (!(outcome instanceof Outcome.Ok ok)) {
        reads.add(read);
        return;
      }
      readAt = System.nanoTime();
      if (ok.result() instanceof Result.Events events) {
        note(read.stream(), events);
      } else if (ok.result() instanceof Result.State state) {
        last.put(read.stream(), state.revision());
      } else if (ok.result() instanceof Result.Ledger ledger) {
        ledger.entries().forEach(one -> last.put(read.stream(), one.event().version()));
      }
    }
  }

  private void note(String stream, Result.Events page) {
    for (Event event : page.events()) {
      last.merge(stream, event.version(), Math::max);
    }
    if (page.continueFrom() > 0) {
      reads.add(Operation.Read.last(stream, page.continueFrom()));
    }
  }

  /**
   * Reads all.
   *
   * @param accounts those of the streams that have a balance
   * @param stocks further streams, which commands have written
   * @return the last version of each stream that has events, and the revision of each state
   */
  Map<String, Long> run(
      Iterable<String> streams,
      Iterable<String> accounts,
      Iterable<String> stocks,
      List<String> actors,
      Iterable<String> states,
      Workload workload)
      throws InterruptedException {
    streams.forEach(stream -> reads.add(Operation.Read.last(stream, 1)));
    accounts.forEach(account -> reads.add(new Operation.GetBalance(account)));
    stocks.forEach(stock -> reads.add(new Operation.ReadLedger(stock)));
    states.forEach(state -> reads.add(new Operation.GetState(state, true)));
    for (String actor : actors) {
      reads.add(new Operation.Recover(actor));
      reads.add(Operation.Read.last(actor, 1));
    }
    Map<Thread, Reader> readers = new HashMap<>();
    for (int i = 1; i <= READERS; i++) {
      Reader reader = new Reader(i, workload);
      readers.put(new Thread(() -> reader.run(Duration.ZERO), "final-" + i), reader);
    }
    readers.keySet().forEach(Thread::start);
    for (Thread thread : readers.keySet()) {
      while (thread.isAlive()) {
        progress.sayIfSilent(String.format(Locale.ROOT, "%,d reads are left", reads.size()));
        thread.join(POLL_MILLIS);
      }
    }
    return last;
  }
}

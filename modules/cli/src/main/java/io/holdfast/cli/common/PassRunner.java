// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.common;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.BitSet;
import java.util.Locale;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs the parts of a {@link Pass} in parallel, and reports progress. One pass at a time. */
public final class PassRunner {
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

  private final Pace reads;
  private final int threads;
  private final Consumer<String> progress;

  /** The first failure. Others follow from it, since it ends all reads. */
  @GuardedBy("this")
  private @Nullable RuntimeException failure;

  /**
   * @param threads how many parts are run at a time
   * @param progress receives progress messages
   */
  public PassRunner(Pace reads, int threads, Consumer<String> progress) {
    this.reads = reads;
    this.threads = threads;
    this.progress = progress;
  }

  /** Runs all parts of a pass. Blocks. */
  public void run(Pass pass) {
    run(pass, new BitSet(), () -> false, () -> {});
  }

  /**
   * Runs the parts of a pass that are not done. Blocks. After a failure, all reads end, and this
   * runner cannot be used any more.
   *
   * @param done the indexes of the finished parts. Workers add to it while they synchronize on it
   * @param isEnough whether no further part has to begin
   * @param meanwhile runs every few seconds
   * @throws RuntimeException the first failure of a part
   */
  public void run(Pass pass, BitSet done, BooleanSupplier isEnough, Runnable meanwhile) {
    ExecutorService workers = Executors.newFixedThreadPool(threads);
    try {
      long beganNanos = System.nanoTime();
      int doneBefore = count(done);
      AtomicInteger next = new AtomicInteger();
      for (int i = 0; i < threads; i++) {
        workers.execute(() -> work(pass, done, isEnough, next));
      }
      workers.shutdown();
      while (!workers.awaitTermination(PROGRESS_INTERVAL.toNanos(), TimeUnit.NANOSECONDS)) {
        report(pass, count(done), doneBefore, System.nanoTime() - beganNanos);
        meanwhile.run();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancellationException("interrupted");
    } finally {
      workers.shutdownNow();
    }
    RuntimeException failed = failure();
    if (failed != null) {
      throw failed;
    }
  }

  private void work(Pass pass, BitSet done, BooleanSupplier isEnough, AtomicInteger next) {
    int part = next.getAndIncrement();
    while (part < pass.parts() && !isEnough.getAsBoolean()) {
      if (!isDone(done, part)) {
        try {
          pass.part().accept(part);
        } catch (RuntimeException e) {
          fail(e);
          return;
        } catch (Error e) {
          fail(new IllegalStateException(e));
          return;
        }
        synchronized (done) {
          done.set(part);
        }
      }
      part = next.getAndIncrement();
    }
  }

  private static boolean isDone(BitSet done, int part) {
    synchronized (done) {
      return done.get(part);
    }
  }

  private static int count(BitSet done) {
    synchronized (done) {
      return done.cardinality();
    }
  }

  private void report(Pass pass, int parts, int partsBefore, long nanos) {
    String left = "";
    if (parts > partsBefore) {
      long seconds =
          TimeUnit.NANOSECONDS.toSeconds(nanos) * (pass.parts() - parts) / (parts - partsBefore);
      left =
          String.format(
              Locale.ROOT,
              ", about %d:%02d:%02d left",
              seconds / 3600,
              seconds / 60 % 60,
              seconds % 60);
    }
    progress.accept(
        "%s: %s%%, %s read%s"
            .formatted(
                pass.title(), 100 * parts / pass.parts(), Plural.of(reads.rows(), "row"), left));
  }

  private synchronized @Nullable RuntimeException failure() {
    return failure;
  }

  private synchronized void fail(RuntimeException e) {
    if (failure == null) {
      failure = e;
    }
    reads.stop();
  }
}

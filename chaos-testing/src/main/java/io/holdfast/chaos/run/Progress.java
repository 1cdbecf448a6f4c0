// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import java.io.PrintWriter;
import java.time.Duration;

/** Prints how a run goes. Not thread-safe. */
final class Progress {
  private final PrintWriter out;
  private final Tally tally;
  private final long startNanos = System.nanoTime();
  private long countedAt = startNanos;
  private long counted;

  Progress(PrintWriter out, Tally tally) {
    this.out = out;
    this.tally = tally;
  }

  void say(String message) {
    long seconds = (System.nanoTime() - startNanos) / 1_000_000_000;
    out.printf("%02d:%02d  %s%n", seconds / 60, seconds % 60, message);
    out.flush();
  }

  /** Explains the lines that follow. The first rate counts from now. */
  void sayBegin(Duration length) {
    say(
        "clients and faults run for %d s; then the history is checked"
            .formatted(length.toSeconds()));
    say("conflicts, and unavailable or unknown outcomes, are expected under faults");
    countedAt = System.nanoTime();
  }

  /** Prints all counts, and the rate since the last call. */
  void sayCounts(String faults) {
    long acknowledged = tally.acknowledged();
    long now = System.nanoTime();
    say(
        "%,d operations/s; so far %s; faults: %s"
            .formatted(perSecond(acknowledged - counted, now - countedAt), tally, faults));
    counted = acknowledged;
    countedAt = now;
  }

  static long perSecond(long count, long nanos) {
    return count * 1_000_000_000 / nanos;
  }
}

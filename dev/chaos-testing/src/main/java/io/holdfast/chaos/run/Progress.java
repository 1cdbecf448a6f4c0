// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;

/** Prints how a run goes. Any thread may call {@link #say}; only one may call the other methods. */
final class Progress {
  private static final Duration LONGEST_SILENCE = Duration.ofSeconds(15);

  private final PrintWriter out;
  private final Tally tally;
  private final long startNanos = System.nanoTime();
  private volatile long saidAt = startNanos;
  private long countedAt = startNanos;
  private long counted;

  Progress(PrintWriter out, Tally tally) {
    this.out = out;
    this.tally = tally;
  }

  void say(String message) {
    saidAt = System.nanoTime();
    long seconds = (saidAt - startNanos) / 1_000_000_000;
    out.printf(Locale.ROOT, "%02d:%02d  %s%n", seconds / 60, seconds % 60, message);
    out.flush();
  }

  /** Prints the state of a long step, unless something was printed recently. */
  void sayIfSilent(String message) {
    if (System.nanoTime() - saidAt > LONGEST_SILENCE.toNanos()) {
      say(message);
    }
  }

  /** Explains the lines that follow. The first rate counts from now. */
  void sayBegin(Duration length) {
    say(
        "clients and faults run for %s s; then the history is checked"
            .formatted(length.toSeconds()));
    say("all outcomes are normal, and all are checked:");
    say("  acknowledged: succeeded; refused or in conflict: rejected, e.g. for a wrong version");
    say("  unavailable: failed, nothing stored; unknown: no answer, may be stored");
    say("an application ends if it is killed or restarted, or if the cluster removes it");
    countedAt = System.nanoTime();
  }

  /** Prints all counts, and the rate since the last call. */
  void sayCounts(String faults) {
    long acknowledged = tally.acknowledged();
    long now = System.nanoTime();
    say(
        String.format(
            Locale.ROOT,
            "%,d operations/s; so far %s; faults: %s",
            perSecond(acknowledged - counted, now - countedAt),
            tally,
            faults));
    counted = acknowledged;
    countedAt = now;
  }

  static long perSecond(long count, long nanos) {
    return count * 1_000_000_000 / nanos;
  }
}

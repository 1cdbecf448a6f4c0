// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import com.datastax.oss.driver.api.core.DriverException;
import io.holdfast.chaos.history.Observation;
import io.holdfast.test.Valve;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Cuts an application from all replicas until the others have closed its log. Then its held writes
 * arrive, and it goes on. Another application's clock is ahead meanwhile, which shortens the
 * silence before a closing from three minutes to half a minute.
 */
record LogClosingFaults(
    Applications applications,
    int replicaCount,
    Links links,
    Supplier<Tables> tables,
    Nemesis nemesis)
    implements Nemesis.Faults {
  private static final Duration AHEAD = Duration.ofMinutes(3);
  private static final Duration LONGEST = Duration.ofSeconds(150);
  private static final int POLL_MILLIS = 2_000;

  @Override
  public void breakOne(Random random) throws InterruptedException {
    List<AppProcess> all = new ArrayList<>(applications.running());
    all.removeIf(one -> !one.isOfUse() || one.isEnding());
    if (all.size() < 2 || !nemesis.allowsStep()) {
      return;
    }
    Collections.shuffle(all, random);
    AppProcess victim = all.get(0);
    try (Tables stored = tables.get()) {
      // An application that has not written yet has no log.
      Set<UUID> open =
          writersOf(victim, stored).stream()
              .filter(writer -> writer.end() == 0)
              .map(Tables.Writer::id)
              .collect(Collectors.toSet());
      if (!open.isEmpty()) {
        silence(
            victim,
            all.get(1),
            () ->
                writersOf(victim, stored).stream()
                    .anyMatch(writer -> writer.closed() && open.contains(writer.id())));
      }
    }
  }

  private void silence(AppProcess victim, AppProcess closer, BooleanSupplier isClosed)
      throws InterruptedException {
    List<Valve> valves =
        IntStream.range(0, replicaCount)
            .mapToObj(i -> links.valve(victim.name(), Replicas.name(i)))
            .toList();
    long cut = nemesis.breaking("silence", victim.name(), "until its log is closed");
    valves.forEach(Valve::hold);
    long clock =
        nemesis.breaking("clock", closer.name(), "jumps %s s ahead".formatted(AHEAD.toSeconds()));
    closer.moveClock(AHEAD.toMillis(), 100);
    awaitClosing(victim, isClosed);
    closer.moveClock(0, 100);
    nemesis.mended(clock);
    valves.forEach(Valve::release);
    nemesis.mended(cut);
  }

  /** The closing counts only if the victim is still running after it was seen. */
  private void awaitClosing(AppProcess victim, BooleanSupplier isClosed)
      throws InterruptedException {
    long began = System.nanoTime();
    while (!nemesis.isOver() && System.nanoTime() - began < LONGEST.toNanos()) {
      boolean closed = isClosed.getAsBoolean();
      if (!victim.isOfUse() || victim.isEnding()) {
        return;
      } else if (closed) {
        nemesis.observed(new Observation.ClosedAlive(victim.name()));
        return;
      }
      nemesis.pause(POLL_MILLIS);
    }
  }

  /** None while other faults leave no quorum. */
  private static List<Tables.Writer> writersOf(AppProcess application, Tables stored) {
    String address = application.address().join();
    try {
      return stored.writers().stream().filter(one -> one.address().equals(address)).toList();
    } catch (DriverException e) {
      return List.of();
    }
  }
}

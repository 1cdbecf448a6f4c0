// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.timers;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.internal.workflows.common.Lanes;
import io.holdfast.internal.workflows.common.Loop;
import io.holdfast.internal.workflows.common.Memos;
import io.holdfast.workflows.WorkflowEvent.DeadlineQueued;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Reads the first entries of each slot of the {@link TimingWheel}, each with its latest attempt.
 * Use an instance once, and ask it when the read has completed.
 */
public final class Attempts {
  private static final int ENTRIES_PER_SLOT = 500;
  private static final long BYTES_PER_SLOT = 256 << 10;
  private static final int MAX_ENTRIES = 1_000;
  private static final int PARALLEL_READS = 8;

  public static final Comparator<DeadlineQueued> ORDER =
      Comparator.comparingLong(DeadlineQueued::dueMillis)
          .thenComparing(DeadlineQueued::processId)
          .thenComparingLong(DeadlineQueued::version);

  /**
   * The latest attempt at an entry.
   *
   * @param error the text of the last failure
   */
  public record Attempt(int failures, Optional<String> error) {}

  private final NavigableMap<DeadlineQueued, Attempt> attempts = new TreeMap<>(ORDER);
  private final TimingWheel wheel;
  private final Function<StreamDomainEvent<?>, Optional<?>> decode;
  private final Predicate<String> isWantedProcess;
  private boolean isComplete = true;

  /**
   * Reads nothing yet.
   *
   * @param decode gives the payload of an entry; empty if that cannot be read
   */
  public Attempts(
      String name,
      EventStore store,
      Function<StreamDomainEvent<?>, Optional<?>> decode,
      Predicate<String> isWantedProcess) {
    this.wheel = new TimingWheel(name, store, InstantSource.system(), slot -> {});
    this.decode = decode;
    this.isWantedProcess = isWantedProcess;
  }

  public static <T> CompletionStage<Void> inParallel(
      List<T> items, Function<T, CompletionStage<?>> read) {
    Lanes reads = new Lanes(PARALLEL_READS, Runnable::run);
    return Loop.together(
        items, item -> reads.run("", () -> read.apply(item).thenApply(done -> true)));
  }

  public CompletionStage<Void> read(List<TimingWheel.Ring> rings) {
    return inParallel(
        rings.stream().flatMap(ring -> wheel.streamIds(ring).stream()).toList(),
        slot ->
            wheel
                .store()
                .readStream(slot, ReadStreamOptions.all().limit(ENTRIES_PER_SLOT), BYTES_PER_SLOT)
                .thenAccept(this::add));
  }

  private synchronized void add(ReadStreamResult slot) {
    isComplete &= slot.continueFrom().isEmpty();
    for (StreamDomainEvent<?> event : slot.events()) {
      if (!(decode.apply(event).orElse(null) instanceof DeadlineQueued entry)) {
        isComplete = false;
      } else if (isWantedProcess.test(entry.processId())) {
        attempts.merge(
            entry,
            new Attempt(entry.failures(), Memos.string(event, TimingWheel.ERROR)),
            (a, b) -> a.failures() >= b.failures() ? a : b);
      }
      if (attempts.size() > MAX_ENTRIES) {
        attempts.pollLastEntry();
        isComplete = false;
      }
    }
  }

  /** The earliest first. */
  public Set<DeadlineQueued> entries() {
    return attempts.keySet();
  }

  public boolean isComplete() {
    return isComplete;
  }

  /**
   * The latest attempt at a timed message.
   *
   * @param version that of the message's envelope
   */
  public Optional<Attempt> of(String processId, long version, Instant due) {
    return Optional.ofNullable(
        attempts.get(new DeadlineQueued(processId, version, due.toEpochMilli(), 0, 0)));
  }
}

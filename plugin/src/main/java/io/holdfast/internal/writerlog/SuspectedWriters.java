// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Finds writers that have probably died, and keeps the summary of the list of writers. Thread-safe.
 *
 * <p>Each {@link #look} adds the elapsed time for the writers whose heartbeat is unchanged. After
 * {@link #TIMEOUT}, a writer is <em>suspected</em>. A suspicion passes three stages. At each, the
 * caller, {@code StreamSweep}, <em>sweeps</em>: it scans the writer's streams for batches that are
 * in no log. From the second on, the writer is <em>silent</em>, and the caller may close its log,
 * so that readers stop following it. Both are safe at any time, so a wrong suspicion only costs
 * work.
 */
public final class SuspectedWriters {
  /** A writer is suspected if its heartbeat has not changed for this time. */
  public static final Duration TIMEOUT = Duration.ofSeconds(30);

  /**
   * The times without a heartbeat at which a new stage begins. The writer's last batches may reach
   * a quorum late: Cassandra keeps hints for three hours.
   */
  private static final List<Duration> STAGES =
      List.of(TIMEOUT, Duration.ofMinutes(3), Duration.ofHours(4));

  /** Writers that die together have sent their last heartbeats within this time. */
  private static final Duration SHARED_SWEEP_WINDOW = Duration.ofSeconds(12);

  /** A summary lets starting nodes skip finished entries. It is renewed after this many more. */
  private static final int MIN_SUMMARY_SAVING = 100;

  /** One look counts at most this time. During an outage, nobody can send a heartbeat. */
  private static final Duration MAX_GAP = Duration.ofSeconds(12);

  /**
   * A stage of the suspicion that a writer has died. It is the same for all nodes that see it.
   *
   * @param heartbeat the writer's last one
   * @param stage from 1
   */
  public record Suspicion(UUID writer, Instant heartbeat, int stage) {

    /** Whether the writer is so probably dead that its log should be closed. */
    public boolean isSilent() {
      return stage > 1;
    }

    public boolean isLast() {
      return stage == STAGES.size();
    }
  }

  private record Seen(RegisteredWriter entry, Duration unchangedFor) {}

  private final WriterStorage storage;
  private final Clocks clocks;
  private final WriterListReader list;

  @GuardedBy("this")
  private Map<UUID, Seen> seen = Map.of();

  @GuardedBy("this")
  private Moment lastLook;

  public SuspectedWriters(WriterStorage storage, Clocks clocks) {
    this.storage = storage;
    this.clocks = clocks;
    this.list = new WriterListReader(storage);
    this.lastLook = clocks.now();
  }

  /** Reads the list. Must be called every few seconds, and not before the last call has ended. */
  public synchronized CompletionStage<Set<Suspicion>> look() {
    return list.read()
        .thenCompose(read -> summarize())
        .thenApply(done -> updateSuspicions(list.known().unfinished()));
  }

  /** Another node writes the summary if this one fails. */
  private CompletionStage<Void> summarize() {
    List<RegisteredWriter> summary = list.known().takeSummary(MIN_SUMMARY_SAVING);
    return summary.isEmpty()
        ? completedFuture(null)
        : storage.writeSummary(summary).exceptionally(failure -> null);
  }

  /** The writer's entry at the last look; empty if it is finished: ended, and needs no sweep. */
  public synchronized Optional<RegisteredWriter> entryOf(Suspicion suspicion) {
    return Optional.ofNullable(seen.get(suspicion.writer())).map(Seen::entry);
  }

  /** Reads the entries of closed logs again, which a look leaves out. */
  public CompletionStage<Void> readAgain(Set<Long> numbers) {
    KnownWriters known = list.known();
    return storage
        .readEntries(numbers)
        .thenAccept(found ->
            known.add(found.stream().filter(entry -> known.contains(entry.number())).toList()));
  }

  /** Whether the last look has found the writer's heartbeat unchanged. */
  public synchronized boolean lasts(Suspicion suspicion) {
    Seen now = seen.get(suspicion.writer());
    return now != null && now.entry().lastHeartbeat().equals(suspicion.heartbeat());
  }

  private synchronized Set<Suspicion> updateSuspicions(List<RegisteredWriter> writers) {
    Duration gap = Duration.ofNanos(Math.min(clocks.nanosSince(lastLook), MAX_GAP.toNanos()));
    lastLook = clocks.now();
    Map<UUID, Seen> updated = new HashMap<>();
    boolean stageBegins = false;
    for (RegisteredWriter writer : writers) {
      Seen before = seen.get(writer.id());
      Duration unchangedFor = Duration.ZERO;
      if (before != null && before.entry().lastHeartbeat().equals(writer.lastHeartbeat())) {
        unchangedFor = before.unchangedFor().plus(gap);
        stageBegins |= stage(unchangedFor) > stage(before.unchangedFor());
      }
      updated.put(writer.id(), new Seen(writer, unchangedFor));
    }
    if (stageBegins) {
      updated.replaceAll((id, writer) -> joinStage(writer));
    }
    seen = updated;
    return updated.values().stream()
        .flatMap(writer -> dueStage(writer).stream())
        .collect(Collectors.toSet());
  }

  private static int stage(Duration unchangedFor) {
    return (int) STAGES.stream().filter(begin -> unchangedFor.compareTo(begin) >= 0).count();
  }

  /** A writer that is about to begin a stage begins it now, so that it shares the sweep. */
  private static Seen joinStage(Seen writer) {
    int next = stage(writer.unchangedFor().plus(SHARED_SWEEP_WINDOW));
    boolean beginsSoon = next > stage(writer.unchangedFor());
    return beginsSoon ? new Seen(writer.entry(), STAGES.get(next - 1)) : writer;
  }

  /**
   * The stage that is due, if any. A restart resets the measured time, so the heartbeat's age
   * counts, too. Clocks may differ, so only an age of days leads to the last stage. For a log that
   * is closed already, only the last sweep is still due.
   */
  private Optional<Suspicion> dueStage(Seen writer) {
    RegisteredWriter entry = writer.entry();
    int stage = stage(writer.unchangedFor());
    if (stage == 0) {
      return Optional.empty();
    }
    Duration age = Duration.between(entry.lastHeartbeat(), clocks.wall().instant());
    int stageByAge =
        age.compareTo(WriterRegistration.MAX_SILENCE) > 0
            ? STAGES.size()
            : Math.min(stage(age), STAGES.size() - 1);
    Suspicion due = new Suspicion(entry.id(), entry.lastHeartbeat(), Math.max(stage, stageByAge));
    return entry.end().isEmpty() || due.isLast() ? Optional.of(due) : Optional.empty();
  }
}

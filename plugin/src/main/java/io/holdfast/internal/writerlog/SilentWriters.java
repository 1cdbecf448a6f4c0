// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.Clocks;
import io.holdfast.internal.Clocks.Moment;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * Watches the list of writers for those that are not retired and send no heartbeats. Silence is
 * measured with this node's monotonic clock, so other clocks do not matter. Thread-safe.
 */
public final class SilentWriters {
  /** A writer is silent if its heartbeat has not changed for this time. */
  public static final Duration TIMEOUT = Duration.ofSeconds(30);

  /**
   * The lengths of silence at which a new stage begins. The writer's last batches may reach a
   * quorum late: Cassandra keeps hints for three hours.
   */
  private static final List<Duration> STAGES =
      List.of(TIMEOUT, Duration.ofMinutes(3), Duration.ofHours(4));

  /** The most that counts between two looks. During an outage, nobody can send a heartbeat. */
  private static final Duration MAX_STEP = Duration.ofSeconds(10);

  /**
   * A stage of a writer's silence. It is the same for all nodes that see it.
   *
   * @param heartbeat the writer's last one
   * @param stage from 1
   */
  public record Silence(UUID writer, Instant heartbeat, int stage) {}

  private record Seen(Instant heartbeat, Duration silence) {}

  private final WriterStorage storage;
  private final Clocks clocks;
  private Map<UUID, Seen> seen = Map.of();
  private Moment lastLook;

  /** All writers before this number are retired. */
  private long first = RegisteredWriter.FIRST_NUMBER;

  public SilentWriters(WriterStorage storage, Clocks clocks) {
    this.storage = storage;
    this.clocks = clocks;
    this.lastLook = clocks.now();
  }

  /** Reads the list. Must be called every few seconds, and not before the last call has ended. */
  public synchronized CompletionStage<Set<Silence>> look() {
    return read(first, new ArrayList<>()).thenApply(this::compare);
  }

  /** Whether the last look has found the writer's heartbeat unchanged. */
  public synchronized boolean lasts(Silence silence) {
    Seen now = seen.get(silence.writer());
    return now != null && now.heartbeat().equals(silence.heartbeat());
  }

  private CompletionStage<List<RegisteredWriter>> read(long from, List<RegisteredWriter> all) {
    return storage
        .readWriters(from)
        .thenCompose(
            page -> {
              all.addAll(page);
              return page.isEmpty() ? completedFuture(all) : read(from + page.size(), all);
            });
  }

  private synchronized Set<Silence> compare(List<RegisteredWriter> writers) {
    Duration step = Duration.ofNanos(Math.min(clocks.nanosSince(lastLook), MAX_STEP.toNanos()));
    lastLook = clocks.now();
    Map<UUID, Seen> now = new HashMap<>();
    Set<Silence> silent = new HashSet<>();
    // The last entry is always read again, so nothing is found only if the list was emptied.
    first = RegisteredWriter.FIRST_NUMBER;
    for (RegisteredWriter writer : writers) {
      first = now.isEmpty() ? writer.number() : first;
      if (writer.end().isPresent()) {
        continue;
      }
      Instant heartbeat = writer.lastHeartbeat();
      Seen before = seen.get(writer.id());
      Duration silence =
          before != null && before.heartbeat().equals(heartbeat)
              ? before.silence().plus(step)
              : Duration.ZERO;
      now.put(writer.id(), new Seen(heartbeat, silence));
      int stage = (int) STAGES.stream().filter(begin -> silence.compareTo(begin) >= 0).count();
      if (stage > 0) {
        silent.add(new Silence(writer.id(), heartbeat, stage));
      }
    }
    seen = now;
    return silent;
  }
}

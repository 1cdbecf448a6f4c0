// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.common;

import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.table.TableScan;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.fence.StreamOwnership;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Reads a keyspace at a limited rate, and retries failed reads. Thread-safe. All methods block, and
 * fail with a {@link CancellationException} after {@link #stop}.
 */
public final class Reads extends Pace {
  /** The default limit of rows read per second. */
  public static final int USUAL_RATE = 50_000;

  private static final int ATTEMPTS = 6;
  private static final Duration USUAL_MOMENT = Duration.ofSeconds(2);

  /** The first delay before something that looks wrong is read again. Each next one is longer. */
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);

  private final KeyspaceReader keyspace;
  private final Duration moment;

  /**
   * @param moment the time that a change in flight may take; see {@link #confirm}
   */
  public Reads(KeyspaceReader keyspace, int maxRowsPerSecond, Duration moment) {
    super(maxRowsPerSecond);
    this.keyspace = keyspace;
    this.moment = moment;
  }

  /** With the usual delay. */
  public Reads(KeyspaceReader keyspace, int maxRowsPerSecond) {
    this(keyspace, maxRowsPerSecond, USUAL_MOMENT);
  }

  /** For a command that reads little. */
  public Reads(KeyspaceReader keyspace) {
    this(keyspace, USUAL_RATE);
  }

  public KeyspaceReader keyspace() {
    return keyspace;
  }

  /**
   * Waits for an answer. A failed read is retried, with a backoff that starts at one second and
   * doubles.
   *
   * @throws StorageException if Cassandra stays unavailable
   */
  public <T> T get(Function<KeyspaceReader, CompletionStage<T>> read) {
    for (int attempt = 1; ; attempt++) {
      count(1);
      try {
        return Answers.get(read.apply(keyspace));
      } catch (StorageException failure) {
        if (attempt == ATTEMPTS
            || DamageException.in(failure).isPresent()
            || failure.getCause() instanceof TimeoutException) {
          throw failure;
        }
        pause(Duration.ofSeconds(1L << (attempt - 1)));
      }
    }
  }

  /** Runs one query per key, concurrently. */
  public <K, T> Map<K, T> getAll(
      Collection<K> keys, BiFunction<KeyspaceReader, K, CompletionStage<T>> read) {
    count(keys.size());
    return get(reader -> Stages.resultsByItem(keys, key -> read.apply(reader, key)));
  }

  private <T> List<T> next(TableScan<T> scan) {
    return get(keyspace -> scan.next());
  }

  /** Reads all pages, and counts their rows. */
  public <T> void forEachPage(TableScan<T> scan, Consumer<List<T>> action) {
    for (List<T> page = next(scan); !page.isEmpty(); page = next(scan)) {
      count(page.size());
      action.accept(page);
    }
  }

  /** The stream's row in {@code streams}; empty if the stream was never created. */
  public Optional<StreamOwnership> owner(String persistenceId) {
    return get(reader -> reader.readOwnership(persistenceId));
  }

  /** The stream's highest sequence number; 0 if the stream was never created. */
  public long version(String persistenceId) {
    return owner(persistenceId)
        .map(owner -> get(reader -> reader.readHighestSequenceNr(persistenceId, owner)))
        .orElse(0L);
  }

  /** Describes each loss that nodes have recorded, unless it is accepted or its rows are back. */
  public List<String> recordedLosses() {
    return get(reader -> reader.damage().read()).stream()
        .filter(loss -> loss.isLoss() && version(loss.subject()) < loss.sequenceNr())
        .map(loss ->
            "nodes have recorded that stream '%s' %s. See docs/operations/recovery.md, \"Damaged streams\""
                .formatted(loss.subject(), loss.finding()))
        .distinct()
        .toList();
  }

  /** The rows of several streams in {@code streams}. Streams that have none are left out. */
  public Map<String, StreamOwnership> owners(Collection<String> persistenceIds) {
    Map<String, StreamOwnership> owners = new HashMap<>();
    getAll(persistenceIds, KeyspaceReader::readOwnership)
        .forEach((id, owner) -> owner.ifPresent(row -> owners.put(id, row)));
    return owners;
  }

  /**
   * Distinguishes damage from a change in flight, which looks wrong only for a moment. Checks each
   * suspect repeatedly, until it has no fault or the moment is over. Returns the faults that
   * remain.
   *
   * @param check reads a suspect, and returns what is wrong with it
   */
  public <T, F> List<F> confirm(Collection<T> suspects, Function<T, List<F>> check) {
    Map<T, List<F>> wrong = faultsOf(suspects, check);
    Duration left = moment;
    Duration next = FIRST_PAUSE;
    while (!wrong.isEmpty() && !left.isZero()) {
      Duration pause = next.compareTo(left) < 0 ? next : left;
      pause(pause);
      wrong = faultsOf(wrong.keySet(), check);
      left = left.minus(pause);
      next = next.multipliedBy(2);
    }
    return wrong.values().stream().flatMap(List::stream).toList();
  }

  private static <T, F> Map<T, List<F>> faultsOf(
      Collection<T> suspects, Function<T, List<F>> check) {
    Map<T, List<F>> wrong = new LinkedHashMap<>();
    for (T suspect : suspects) {
      List<F> faults = check.apply(suspect);
      if (!faults.isEmpty()) {
        wrong.put(suspect, faults);
      }
    }
    return wrong;
  }

  /** Gives changes in flight time to finish. */
  public void waitAMoment() {
    pause(moment);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.OneByOne;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;

/**
 * The list of all writers, as far as it has been read. It only grows. Thread-safe.
 *
 * <p>A writer is living until its log ends, and finished once it also needs no more sweep. A node
 * begins with a stored <em>summary</em>: the entry that was the last one then, and all unfinished
 * ones before it. {@link EarlierWriters} reads the others on demand.
 */
public final class KnownWriters {
  private final Map<Long, RegisteredWriter> byNumber = new ConcurrentHashMap<>();
  private final Map<UUID, Long> numbers = new ConcurrentHashMap<>();
  private final NavigableSet<Long> living = new ConcurrentSkipListSet<>();
  private final NavigableSet<Long> unfinished = new ConcurrentSkipListSet<>();
  private volatile long last = RegisteredWriter.FIRST_NUMBER - 1;

  /** All entries from this number on are known; 0 before the list is begun. */
  private volatile long completeFrom;

  @GuardedBy("this")
  private int finishedSinceSummary;

  /** Readers that need the same earlier entries share one read. */
  final OneByOne earlierReads = new OneByOne();

  /** The highest number, or 0 if there is no writer. */
  public long last() {
    return last;
  }

  /** The entry with this number, which must be known. */
  public RegisteredWriter get(long number) {
    return requireNonNull(byNumber.get(number), () -> "writer " + number + " is not known");
  }

  public OptionalLong numberOf(UUID writer) {
    Long number = numbers.get(writer);
    return number == null ? OptionalLong.empty() : OptionalLong.of(number);
  }

  public boolean isLiving(UUID writer) {
    Long number = numbers.get(writer);
    return number != null && living.contains(number);
  }

  /** The living writers with numbers from {@code first} to below {@code end}. */
  public List<RegisteredWriter> living(long first, long end) {
    return living.subSet(first, end).stream().map(this::get).toList();
  }

  public List<RegisteredWriter> living() {
    return living(RegisteredWriter.FIRST_NUMBER, Long.MAX_VALUE);
  }

  /** Adds the next entries, and updates unfinished ones. True if a writer is new or has ended. */
  synchronized boolean add(List<RegisteredWriter> found) {
    boolean changed = false;
    for (RegisteredWriter writer : found) {
      long number = writer.number();
      boolean isNew = number == last + 1;
      boolean hasEnded = writer.end().isPresent();
      if (isNew || living.contains(number)) {
        put(writer);
        last = Math.max(last, number);
        changed |= isNew || hasEnded;
      } else if (writer.isFinished() && unfinished.contains(number)) {
        put(writer);
      }
    }
    return changed;
  }

  @GuardedBy("this")
  private void put(RegisteredWriter writer) {
    long number = writer.number();
    byNumber.put(number, writer);
    numbers.merge(writer.id(), number, Math::max); // A writer replaces a deleted entry.
    if (writer.end().isEmpty()) {
      living.add(number);
    } else {
      living.remove(number);
    }
    if (writer.isFinished()) {
      unfinished.remove(number);
      finishedSinceSummary++;
    } else {
      unfinished.add(number);
    }
  }

  List<RegisteredWriter> unfinished() {
    return unfinished.stream().map(this::get).toList();
  }

  boolean contains(long number) {
    return byNumber.containsKey(number);
  }

  boolean isBegun() {
    return completeFrom > 0;
  }

  long completeFrom() {
    return completeFrom;
  }

  /** Begins with the entries of a summary, which may be empty. Only the first call counts. */
  synchronized void begin(List<RegisteredWriter> summary) {
    if (!isBegun()) {
      summary.forEach(this::put);
      last = summary.stream().mapToLong(RegisteredWriter::number).max().orElse(last);
      completeFrom = Math.max(RegisteredWriter.FIRST_NUMBER, last);
    }
  }

  /** Adds the entries that were missing from a number on. */
  synchronized void addEarlier(long from, List<RegisteredWriter> entries) {
    entries.forEach(this::put);
    completeFrom = from;
  }

  /** A new summary; empty unless it saves a starting node this number of entries. */
  synchronized List<RegisteredWriter> takeSummary(int leastSaving) {
    if (finishedSinceSummary < leastSaving) {
      return List.of();
    }
    finishedSinceSummary = 0;
    return Stream.concat(unfinished.headSet(last).stream(), Stream.of(last))
        .map(this::get)
        .toList();
  }
}

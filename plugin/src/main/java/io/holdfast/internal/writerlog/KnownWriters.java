// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * The list of all writers, as far as it has been read. It only grows; a writer in it stops being
 * living when its log ends. Apart from {@link #add}, no method iterates over it. Thread-safe.
 */
public final class KnownWriters {
  private final Map<Long, RegisteredWriter> byNumber = new ConcurrentHashMap<>();
  private final Map<UUID, Long> numbers = new ConcurrentHashMap<>();
  private final NavigableSet<Long> living = new ConcurrentSkipListSet<>();
  private volatile long last = RegisteredWriter.FIRST_NUMBER - 1;

  /** The highest number, or 0 if there is no writer. */
  public long last() {
    return last;
  }

  /**
   * @param number up to {@link #last}
   */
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

  /**
   * The writers from {@code first} up to {@code end}, {@code end} excluded, whose logs have not
   * ended.
   */
  public List<RegisteredWriter> living(long first, long end) {
    return living.subSet(first, end).stream().map(this::get).toList();
  }

  /** The writers whose logs have not ended. */
  public List<RegisteredWriter> living() {
    return living(RegisteredWriter.FIRST_NUMBER, Long.MAX_VALUE);
  }

  /** Adds entries of the list. Returns whether this changed anything. */
  synchronized boolean add(List<RegisteredWriter> found) {
    boolean changed = false;
    for (RegisteredWriter writer : found) {
      long number = writer.number();
      boolean isNew = number == last + 1;
      boolean hasEnded = writer.end().isPresent();
      if (!isNew && !living.contains(number)) {
        continue;
      }
      byNumber.put(number, writer);
      if (!isNew && !hasEnded) {
        // Only its last heartbeat is news.
        continue;
      }
      numbers.put(writer.id(), number);
      if (hasEnded) {
        living.remove(number);
      } else {
        living.add(number);
      }
      last = isNew ? number : last;
      changed = true;
    }
    return changed;
  }
}

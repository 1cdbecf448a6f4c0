// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static io.holdfast.internal.writerlog.RegisteredWriter.FIRST_NUMBER;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Follows the list of all writers, which numbers them from 1. The first read begins with a stored
 * summary, so that its cost does not grow with the writers that have ended and need no sweep. The
 * list only grows. So if a known number has lost its writer, the table's content was replaced, and
 * is read anew. Thread-safe.
 *
 * <p>A read can miss a registration that Paxos has not committed yet, but that writer has logged
 * nothing.
 */
public final class WriterListReader {

  private final WriterStorage storage;
  private final Consumer<UUID> onEnded;
  private final Runnable onReplaced;
  private final Runnable onChanged;
  private final AtomicReference<KnownWriters> writers = new AtomicReference<>(new KnownWriters());

  /**
   * @param onEnded gets each writer whose log has ended
   * @param onReplaced is called when the stored list has been replaced
   * @param onChanged is called after each change, including these two. A read's result could not
   *     replace this call: only one read finds a change, and its caller may fail before it acts
   */
  public WriterListReader(
      WriterStorage storage, Consumer<UUID> onEnded, Runnable onReplaced, Runnable onChanged) {
    this.storage = storage;
    this.onEnded = onEnded;
    this.onReplaced = onReplaced;
    this.onChanged = onChanged;
  }

  WriterListReader(WriterStorage storage) {
    this(storage, ended -> {}, () -> {}, () -> {});
  }

  /** The writers that are known. It is another object if the stored list has been replaced. */
  public KnownWriters known() {
    return requireNonNull(writers.get());
  }

  /**
   * Reads the entries of the living writers and of new ones, and notices a replaced list. This is
   * one request unless there are new writers.
   */
  public CompletionStage<Void> read() {
    KnownWriters known = known();
    return known.isBegun() ? refresh(known) : readNew(known);
  }

  private CompletionStage<Void> refresh(KnownWriters known) {
    long last = known.last(); // 0 for an empty list
    // The last entry shows a replaced list even if no writer lives; the next one, a new writer.
    Set<Long> numbers = new TreeSet<>(List.of(Math.max(FIRST_NUMBER, last), last + 1));
    known.living(FIRST_NUMBER, last + 1).forEach(writer -> numbers.add(writer.number()));
    Predicate<RegisteredWriter> isKnown =
        one -> one.number() <= last && one.id().equals(known.get(one.number()).id());
    return storage
        .readEntries(numbers)
        .thenCompose(found -> {
          List<RegisteredWriter> confirmed = found.stream().filter(isKnown).toList();
          // All numbers but last + 1 must still have their writers, or the list was replaced.
          if (confirmed.size() < numbers.size() - 1) {
            replace(known);
            return readNew();
          }
          add(known, confirmed);
          boolean hasNewWriter = found.size() > confirmed.size();
          return hasNewWriter ? readNew(known) : completedFuture(null);
        });
  }

  private void replace(KnownWriters known) {
    if (writers.compareAndSet(known, new KnownWriters())) {
      onReplaced.run();
      onChanged.run();
    }
  }

  /** Reads the entries after the known ones. */
  public CompletionStage<Void> readNew() {
    return readNew(known());
  }

  private CompletionStage<Void> readNew(KnownWriters known) {
    if (!known.isBegun()) {
      return storage.readSummary().thenAccept(known::begin).thenCompose(begun -> readNew(known));
    }
    return storage
        .readWriters(known.last() + 1)
        .thenCompose(found -> {
          if (found.isEmpty()) {
            return completedFuture(null);
          }
          add(known, found);
          return readNew(known);
        });
  }

  private void add(KnownWriters known, List<RegisteredWriter> found) {
    boolean changed = known.add(found);
    found.stream()
        .filter(writer -> writer.end().isPresent())
        .map(RegisteredWriter::id)
        .forEach(onEnded);
    if (changed) {
      onChanged.run();
    }
  }
}

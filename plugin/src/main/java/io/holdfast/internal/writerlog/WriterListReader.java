// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Follows the list of all writers. It begins with the stored summary, so that its cost does not
 * grow with the finished writers. The list counts as <em>replaced</em> if a known number has lost
 * its writer, because rows of the table were deleted. It is then read anew. Thread-safe.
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
   * @param onChanged is called after each change, also after one of these two. A caller that reads
   *     the list may fail at its next request, and then nobody would find the change again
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
    if (!known.isBegun()) {
      return readNew(known);
    }
    long last = known.last();
    Set<Long> numbers =
        new TreeSet<>(List.of(Math.max(RegisteredWriter.FIRST_NUMBER, last), last + 1));
    known
        .living(RegisteredWriter.FIRST_NUMBER, last + 1)
        .forEach(writer -> numbers.add(writer.number()));
    return storage
        .readEntries(numbers)
        .thenCompose(
            found -> {
              List<RegisteredWriter> confirmed =
                  found.stream()
                      .filter(
                          one ->
                              one.number() <= last && one.id().equals(known.get(one.number()).id()))
                      .toList();
              // All numbers but last + 1 must still have their writers, or the list was replaced.
              if (confirmed.size() < numbers.size() - 1) {
                replace(known);
                return readNew();
              }
              add(known, confirmed);
              return found.size() > confirmed.size() ? readNew(known) : completedFuture(null);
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
        .thenCompose(
            found -> {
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

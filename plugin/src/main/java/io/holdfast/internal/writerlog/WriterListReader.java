// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** Reads the list of all writers, for all readers of an actor system. Thread-safe. */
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

  /** The writers that are known. It is another object if the stored list has been replaced. */
  public KnownWriters known() {
    return requireNonNull(writers.get());
  }

  /** Reads the entries of the living writers and of new ones, and notices a replaced list. */
  public CompletionStage<Void> read() {
    return readRetired().thenCompose(done -> readNew());
  }

  /** Reads the entries after the known ones. */
  public CompletionStage<Void> readNew() {
    return readNew(known());
  }

  private CompletionStage<Void> readNew(KnownWriters known) {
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

  /** Finds out whether writers have retired or the list has been replaced. */
  public CompletionStage<Void> readRetired() {
    KnownWriters known = known();
    Set<Long> numbers = new TreeSet<>();
    known.living().forEach(writer -> numbers.add(writer.number()));
    if (known.last() >= RegisteredWriter.FIRST_NUMBER) {
      numbers.add(known.last());
    }
    CompletionStage<Void> all = completedFuture(null);
    for (long number : numbers) {
      all =
          storage
              .readWriter(number)
              .thenAccept(found -> update(known, known.get(number), found))
              .thenCombine(all, (one, others) -> null);
    }
    return all;
  }

  private void update(
      KnownWriters known, RegisteredWriter writer, Optional<RegisteredWriter> found) {
    if (found.filter(other -> other.id().equals(writer.id())).isPresent()) {
      add(known, List.of(found.get()));
    } else if (writers.compareAndSet(known, new KnownWriters())) {

      onReplaced.run();
      onChanged.run();
    }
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

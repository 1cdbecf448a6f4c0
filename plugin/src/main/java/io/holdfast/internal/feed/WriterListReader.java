// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.writerlog.RegisteredWriter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the list of all writers, for all readers of an actor system. Thread-safe. */
final class WriterListReader {
  private static final Logger LOG = LoggerFactory.getLogger(WriterListReader.class);

  private final CassandraStorage storage;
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
  WriterListReader(
      CassandraStorage storage, Consumer<UUID> onEnded, Runnable onReplaced, Runnable onChanged) {
    this.storage = storage;
    this.onEnded = onEnded;
    this.onReplaced = onReplaced;
    this.onChanged = onChanged;
  }

  /** The writers that are known. It is another object if the stored list has been replaced. */
  KnownWriters known() {
    return requireNonNull(writers.get());
  }

  /** Reads the entries after the known ones. */
  CompletionStage<Void> readNew() {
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
  CompletionStage<Void> readRetired() {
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
      LOG.warn(
          "Entry {} of the table 'writers', of writer {}, is gone: rows were deleted. The list is"
              + " read anew",
          writer.number(),
          writer.id());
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

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.EventPages;
import io.holdfast.internal.cassandra.events.KeptDeletions;
import io.holdfast.internal.cassandra.memory.ReadBudget.Use;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.fence.Author;
import io.holdfast.internal.fence.RecoveredStream;
import java.util.concurrent.CompletionStage;

/**
 * Keeps persistent actors and the event store from writing to each other's ids. Neither can read
 * the other's events. Thread-safe.
 *
 * <p>An id belongs to the {@link Author} of its first and last undeleted events. If these differ,
 * an earlier build has mixed the stream, and both may continue. If all events are deleted, the id
 * is free, unless an actor's snapshot stands for them.
 *
 * <p>Only the stream's owner asks. It usually knows the last author, who then needs no request.
 */
record Authorship(CassandraStorage storage) {
  /** Whether the id belongs to the other kind of author. A failure has the effect NONE. */
  CompletionStage<Boolean> excludes(Author author, String id, RecoveredStream stored) {
    if (stored.highestSequenceNr() == 0 || stored.lastAuthor() == author) {
      return completedFuture(false);
    }
    RecoveredStream stream = KeptDeletions.applyTo(stored);
    return authorAtEnd(id, stream, /* isLast= */ true)
        .thenCompose(last -> excludes(author, id, stream, last))
        .exceptionally(Authorship::falseIfDamaged);
  }

  private CompletionStage<Boolean> excludes(
      Author author, String id, RecoveredStream stream, Author last) {
    if (last == Author.UNKNOWN) {
      return author == Author.EVENT_STORE ? hasSnapshot(id, stream) : completedFuture(false);
    }
    return last == author
        ? completedFuture(false)
        : authorAtEnd(id, stream, /* isLast= */ false).thenApply(first -> first == last);
  }

  /** Whether the event store has written the first or the last event, as far as they are intact. */
  CompletionStage<Boolean> isEventStoreStream(String id, RecoveredStream stored) {
    RecoveredStream stream = KeptDeletions.applyTo(stored);
    return isByEventStore(id, stream, /* isLast= */ true)
        .thenCombine(isByEventStore(id, stream, /* isLast= */ false), Boolean::logicalOr);
  }

  private CompletionStage<Boolean> isByEventStore(
      String id, RecoveredStream stream, boolean isLast) {
    return authorAtEnd(id, stream, isLast)
        .thenApply(author -> author == Author.EVENT_STORE)
        .exceptionally(Authorship::falseIfDamaged);
  }

  /** Readers report a damaged event; it stops neither appends nor deletions. */
  private static boolean falseIfDamaged(Throwable failure) {
    if (DamageException.in(failure).isPresent()) {
      return false;
    }
    throw StorageException.withoutEffect(failure);
  }

  private CompletionStage<Boolean> hasSnapshot(String id, RecoveredStream stream) {
    return storage
        .with(tables -> tables.snapshotLoads().highestAfter(id, stream.deletedTo() - 1))
        .thenApply(sequenceNr -> sequenceNr > 0);
  }

  /** The author of the first or last event; unknown if the stream has none. */
  private CompletionStage<Author> authorAtEnd(String id, RecoveredStream stream, boolean isLast) {
    long from = stream.deletedTo() + 1;
    long to = stream.highestSequenceNr();
    if (from > to) {
      return completedFuture(Author.UNKNOWN);
    }
    var one =
        new EventPages.Range(from, to, /* limit= */ 1, /* maxPageRows= */ 1, /* reverse= */ isLast);
    return storage
        .readEvents(id, one.with(stream.sizes()), Use.byCheck())
        .thenCompose(pages -> pages.next().whenComplete((page, failure) -> pages.close()))
        .thenApply(page -> page.map(rows -> rows.get(0).author()).orElse(Author.UNKNOWN));
  }
}

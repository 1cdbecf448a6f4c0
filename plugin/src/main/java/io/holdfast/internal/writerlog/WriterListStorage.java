// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * The storage operations on the {@linkplain WriterList list of all writers}, at quorum. Only {@code
 * enter} and {@code enterAll} are conditional writes. Thread-safe; no method blocks.
 */
public interface WriterListStorage {

  /**
   * Makes a writer a candidate, so that one {@link #enterAll} adds all who start together. The
   * writer must have read that no lower number is free or its own, or it could be listed twice.
   */
  CompletionStage<Void> propose(UUID writer, long number, Instant now);

  /** The candidates for a number; empty if the number has an entry. */
  CompletionStage<Optional<List<Candidate>>> readCandidates(long number);

  /**
   * Adds a writer's entry at a number, unless that number has an entry already.
   *
   * @return the writer whose entry has that number now
   */
  CompletionStage<UUID> enter(UUID writer, long number, Instant now);

  /**
   * Adds entries from a number on in one step, if all of their numbers are free. Storage may leave
   * out the last candidates, but never the first.
   *
   * @return whether the entries were added
   */
  CompletionStage<Boolean> enterAll(List<Candidate> candidates, long first);

  /**
   * Records that a writer is alive, and its {@link RegisteredWriter#idleAt}, unless its log has
   * ended.
   *
   * @return whether the writer's entry exists; nothing is recorded if it does not
   */
  CompletionStage<Boolean> heartbeat(UUID writer, long number, Instant now, long idleAt);

  /**
   * Records where a writer's log ends, unless it has an end. Of two concurrent ends either may
   * remain, so the feed must be complete with each.
   *
   * @param end the first position that readers do not need
   * @return whether the writer's entry exists; nothing is recorded if it does not
   */
  CompletionStage<Boolean> retire(UUID writer, long number, long end, Instant now);

  /** Like {@link #retire}, and marks the entry as {@link Closing#CLOSED}. */
  CompletionStage<Boolean> closeLog(UUID writer, long number, long end, Instant now);

  /**
   * Entries from a number on, ascending and without gaps. The result may be a part of them. It is
   * empty only if the first one does not exist.
   */
  CompletionStage<List<RegisteredWriter>> readWriters(long from);

  /** The entries that exist at these numbers, ascending. */
  CompletionStage<List<RegisteredWriter>> readEntries(Set<Long> numbers);

  /**
   * Stores a summary, with which new readers of the list skip the writers whose logs have ended for
   * good. An old summary stays true, so any node may do this at any time.
   *
   * @param entries the last entry that the summary covers, and all unfinished ones before it
   */
  CompletionStage<Void> writeSummary(List<RegisteredWriter> entries);

  /**
   * The entries of the summary as they are now, ascending. Empty if there is no summary, or if one
   * of its entries is gone.
   */
  CompletionStage<List<RegisteredWriter>> readSummary();
}

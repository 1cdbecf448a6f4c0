// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.errors.DamageException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;

/**
 * Reads old entries of the list of writers on demand. {@link KnownWriters} begins with a summary,
 * which leaves finished writers out, but a reader with an old offset needs them. Thread-safe.
 *
 * <p>For example, the summary has writers 870 and 900, so the list is complete from 900. An offset
 * that names writer 850 adds the missing entries of 850–899 to {@code known}.
 */
public record EarlierWriters(WriterStorage storage, KnownWriters known) {

  /** The number of entries that are searched first for a writer. */
  private static final long FIRST_STEP = 100;

  public CompletionStage<KnownWriters> readAll() {
    return readFrom(RegisteredWriter.FIRST_NUMBER);
  }

  /** Completes when these entries are known. */
  public CompletionStage<KnownWriters> read(LongStream numbers) {
    OptionalLong first = numbers.filter(number -> !known.contains(number)).min();
    return first.isEmpty() ? completedFuture(known) : readFrom(first.getAsLong());
  }

  /** Reads backwards until the writer or the whole list is known. */
  public CompletionStage<KnownWriters> find(UUID writer) {
    return find(writer, FIRST_STEP);
  }

  private CompletionStage<KnownWriters> find(UUID writer, long step) {
    long end = known.completeFrom();
    return known.numberOf(writer).isPresent() || end <= RegisteredWriter.FIRST_NUMBER
        ? completedFuture(known)
        : readFrom(Math.max(RegisteredWriter.FIRST_NUMBER, end - step))
            .thenCompose(read -> find(writer, 4 * step));
  }

  private CompletionStage<KnownWriters> readFrom(long first) {
    return known.earlierReads.run(() ->
        first >= known.completeFrom()
            ? completedFuture(known)
            : readMissing(first, new ArrayList<>())
                .thenApply(missing -> {
                  known.addEarlier(first, missing);
                  return known;
                }));
  }

  private CompletionStage<List<RegisteredWriter>> readMissing(
      long from, List<RegisteredWriter> missing) {
    long end = known.completeFrom();
    if (from >= end) {
      return completedFuture(missing);
    }
    return storage
        .readWriters(from)
        .thenCompose(page -> {
          if (page.isEmpty()) {
            throw new DamageException(
                null,
                "entry %s of the table 'writers' is gone; run 'holdfast verify' for the remedy"
                    .formatted(from));
          }
          CompletionStage<?> all = completedFuture(null);
          for (RegisteredWriter entry : page) {
            if (entry.number() < end && !known.contains(entry.number())) {
              all = all.thenCompose(done -> withEnd(entry)).thenApply(missing::add);
            }
          }
          return all.thenCompose(done -> readMissing(from + page.size(), missing));
        });
  }

  /** The summary implies that this log has ended. A restored entry may lack the end, so read it. */
  private CompletionStage<RegisteredWriter> withEnd(RegisteredWriter entry) {
    return entry.end().isPresent()
        ? completedFuture(entry)
        : storage
            .readLogEnd(entry.id())
            .thenApply(end ->
                new RegisteredWriter(
                    entry.number(), entry.id(), entry.lastHeartbeat(), OptionalLong.of(end)));
  }
}

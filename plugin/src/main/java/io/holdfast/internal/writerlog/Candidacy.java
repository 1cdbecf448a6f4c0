// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.internal.Backoff;
import io.holdfast.internal.Clocks;
import io.holdfast.internal.Clocks.Moment;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * One attempt of a writer to get a number on the {@link WriterList}.
 *
 * <p>The list's end is one partition, on which only a few conditional writes can compete. So a
 * writer first becomes a <em>candidate</em> for the next number, with a plain write. The earliest
 * candidate enters all of them with one conditional write. The others wait, and take its place if
 * nothing happens.
 *
 * <p>Waiting only avoids contention. Each candidate has seen that others have all lower numbers,
 * and the condition covers all numbers from there to its own. So nobody is listed twice.
 */
record Candidacy(WriterListStorage storage, Clocks clocks, UUID writer, Instant startedAt) {

  private static final Backoff POLLS = Backoff.ofMillis(100, 400);

  /** How long the second candidate waits. After each further timeout, twice as many step in. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** Conditional writes that collide may fail although Cassandra is healthy. */
  private static final int ATTEMPTS = 3;

  private static final int MAX_TOGETHER = 200;

  /**
   * Completes with the writer's number.
   *
   * @param from a number that had an entry before the writer's first attempt, or the first number
   */
  CompletionStage<Long> run(long from) {
    return storage
        .readWriters(from)
        .thenCompose(
            page ->
                page.isEmpty() && from > RegisteredWriter.FIRST_NUMBER
                    ? run(RegisteredWriter.FIRST_NUMBER)
                    : search(from, page, 1));
  }

  private CompletionStage<Long> search(long from, int attempt) {
    return storage.readWriters(from).thenCompose(page -> search(from, page, attempt));
  }

  private CompletionStage<Long> search(long from, List<RegisteredWriter> page, int attempt) {
    for (RegisteredWriter entry : page) {
      if (entry.id().equals(writer)) {
        return completedFuture(entry.number());
      }
    }
    return page.isEmpty()
        ? storage
            .propose(writer, from, startedAt)
            .thenCompose(done -> awaitTurn(from, clocks.now(), 1, attempt))
        : search(from + page.size(), attempt);
  }

  private CompletionStage<Long> awaitTurn(long number, Moment since, int poll, int attempt) {
    return storage
        .readCandidates(number)
        .thenCompose(
            found -> {
              if (found.isEmpty()) {
                return search(number, attempt);
              }
              List<Candidate> queue = new ArrayList<>(found.get());
              queue.sort(Comparator.comparing(Candidate::startedAt).thenComparing(Candidate::id));
              int rank = queue.stream().map(Candidate::id).toList().indexOf(writer);
              if (rank < 0 || queue.size() == 1) {
                return enterAlone(number, attempt);
              }
              if (clocks.remaining(delay(rank), since).isZero()) {
                Collections.swap(queue, 0, rank);
                return enterAll(
                    queue.subList(0, Math.min(queue.size(), MAX_TOGETHER)), number, attempt);
              }
              return clocks
                  .pause(POLLS.after(poll))
                  .thenCompose(passed -> awaitTurn(number, since, poll + 1, attempt));
            });
  }

  /** The earliest candidate waits a moment for further ones. */
  private static Duration delay(int rank) {
    return rank == 0
        ? POLLS.first()
        : TIMEOUT.multipliedBy(Integer.SIZE - Integer.numberOfLeadingZeros(rank));
  }

  private CompletionStage<Long> enterAlone(long number, int attempt) {
    return entered(
        storage.enter(writer, number, startedAt).thenApply(writer::equals),
        number,
        attempt,
        () -> search(number + 1, attempt));
  }

  /** If the write is refused although the number is free, that number is a gap in the list. */
  private CompletionStage<Long> enterAll(List<Candidate> queue, long number, int attempt) {
    return entered(
        storage.enterAll(queue, number),
        number,
        attempt,
        () ->
            storage
                .readWriters(number)
                .thenCompose(
                    page ->
                        page.isEmpty()
                            ? enterAlone(number, attempt)
                            : search(number, page, attempt)));
  }

  private CompletionStage<Long> entered(
      CompletionStage<Boolean> write,
      long number,
      int attempt,
      Supplier<CompletionStage<Long>> refused) {
    return write
        .<CompletionStage<Long>>handle(
            (applied, failure) -> {
              if (failure == null) {
                return applied ? completedFuture(number) : refused.get();
              }
              return attempt < ATTEMPTS ? search(number, attempt + 1) : failedFuture(failure);
            })
        .thenCompose(next -> next);
  }
}

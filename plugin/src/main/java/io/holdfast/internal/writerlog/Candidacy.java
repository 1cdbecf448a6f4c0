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
 * candidate enters all of them with one conditional write, when no further ones come. The others
 * wait, and take its place if nothing happens.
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
   * How far a writer has come.
   *
   * @param failures of its conditional writes
   * @param hasRivals whether others have taken a number for which it was a candidate
   */
  private record Round(int failures, boolean hasRivals) {
    Round lost() {
      return new Round(failures, true);
    }

    Round failed() {
      return new Round(failures + 1, hasRivals);
    }
  }

  /** The number of candidates at the last poll, and since when that has not grown. */
  private record Seen(int candidates, Moment since, int polls) {}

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
                    : search(from, page, new Round(0, false)));
  }

  private CompletionStage<Long> search(long from, Round round) {
    return storage.readWriters(from).thenCompose(page -> search(from, page, round));
  }

  private CompletionStage<Long> search(long from, List<RegisteredWriter> page, Round round) {
    for (RegisteredWriter entry : page) {
      if (entry.id().equals(writer)) {
        return completedFuture(entry.number());
      }
    }
    return page.isEmpty()
        ? storage
            .propose(writer, from, startedAt)
            .thenCompose(done -> awaitTurn(from, new Seen(0, clocks.now(), 0), round))
        : search(from + page.size(), round);
  }

  /** A writer that enters too early makes all that are still on their way begin again. */
  private CompletionStage<Long> awaitTurn(long number, Seen seen, Round round) {
    return storage
        .readCandidates(number)
        .thenCompose(
            found -> {
              if (found.isEmpty()) {
                return search(number, round.lost());
              }
              List<Candidate> queue = new ArrayList<>(found.get());
              queue.sort(Comparator.comparing(Candidate::startedAt).thenComparing(Candidate::id));
              int rank = queue.stream().map(Candidate::id).toList().indexOf(writer);
              int size = Math.min(queue.size(), MAX_TOGETHER);
              Moment since = size > seen.candidates() ? clocks.now() : seen.since();
              boolean isDue = clocks.remaining(delay(rank), since).isZero();
              if (rank < 0 || (size == 1 && (isDue || !round.hasRivals()))) {
                return enterAlone(number, round);
              } else if (isDue) {
                Collections.swap(queue, 0, rank);
                return enterAll(queue.subList(0, size), number, round);
              }
              Seen now = new Seen(size, since, seen.polls() + 1);
              return clocks
                  .pause(POLLS.after(now.polls()))
                  .thenCompose(passed -> awaitTurn(number, now, round));
            });
  }

  /** The earliest candidate waits a moment for further ones. */
  private static Duration delay(int rank) {
    return rank <= 0
        ? POLLS.first()
        : TIMEOUT.multipliedBy(Integer.SIZE - Integer.numberOfLeadingZeros(rank));
  }

  private CompletionStage<Long> enterAlone(long number, Round round) {
    return entered(
        storage.enter(writer, number, startedAt).thenApply(writer::equals),
        number,
        round,
        () -> search(number + 1, round.lost()));
  }

  /** If the write is refused although the number is free, that number is a gap in the list. */
  private CompletionStage<Long> enterAll(List<Candidate> queue, long number, Round round) {
    return entered(
        storage.enterAll(queue, number),
        number,
        round,
        () ->
            storage
                .readWriters(number)
                .thenCompose(
                    page ->
                        page.isEmpty()
                            ? enterAlone(number, round)
                            : search(number, page, round.lost())));
  }

  private CompletionStage<Long> entered(
      CompletionStage<Boolean> write,
      long number,
      Round round,
      Supplier<CompletionStage<Long>> refused) {
    return write
        .<CompletionStage<Long>>handle(
            (applied, failure) -> {
              if (failure == null) {
                return applied ? completedFuture(number) : refused.get();
              }
              return round.failures() + 1 < ATTEMPTS
                  ? search(number, round.failed())
                  : failedFuture(failure);
            })
        .thenCompose(next -> next);
  }
}

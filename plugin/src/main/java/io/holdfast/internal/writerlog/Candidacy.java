// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.internal.async.Backoff;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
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
 * One attempt of a starting writer to get a number on the {@link WriterList}. The list's end is one
 * partition, on which only a few conditional writes can compete. So if A, B and C start together,
 * and the list ends at 7:
 *
 * <ol>
 *   <li>Each becomes a candidate for number 8, with a plain write, and polls the candidates.
 *   <li>When no further ones come, the earliest, A, enters all as 8–10 with one conditional write.
 *   <li>B and C find 8 taken, and find themselves in the list. Had A died, B would have stepped in.
 * </ol>
 *
 * <p>Waiting only avoids contention. Nobody is listed twice: a candidate for number n has seen that
 * others have all numbers below n, and the write requires that all its numbers from n on are free.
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
  private record Progress(int failures, boolean hasRivals) {
    Progress lost() {
      return new Progress(failures, true);
    }

    Progress failed() {
      return new Progress(failures + 1, hasRivals);
    }
  }

  /** The number of candidates at the last poll, and since when that has not grown. */
  private record Seen(int candidates, Moment since, int polls) {}

  /**
   * Completes with the writer's number.
   *
   * @param from where the search begins: the first number, or one that was taken before this writer
   *     first tried, so that an entry from an earlier try is not missed
   */
  CompletionStage<Long> run(long from) {
    return storage
        .readWriters(from)
        .thenCompose(page ->
            page.isEmpty() && from > RegisteredWriter.FIRST_NUMBER
                ? run(RegisteredWriter.FIRST_NUMBER) // That entry has been deleted since.
                : search(from, page, new Progress(/* failures= */ 0, /* hasRivals= */ false)));
  }

  /** Reads the list until it has this writer. At its end, the writer becomes a candidate. */
  private CompletionStage<Long> search(long from, Progress progress) {
    return storage.readWriters(from).thenCompose(page -> search(from, page, progress));
  }

  private CompletionStage<Long> search(long from, List<RegisteredWriter> page, Progress progress) {
    for (RegisteredWriter entry : page) {
      if (entry.id().equals(writer)) {
        return completedFuture(entry.number());
      }
    }
    return page.isEmpty()
        ? storage
            .propose(writer, from, startedAt)
            .thenCompose(done -> awaitTurn(from, new Seen(0, clocks.now(), 0), progress))
        : search(from + page.size(), progress);
  }

  /** Polls until this writer's turn. Entering early would make later candidates begin again. */
  private CompletionStage<Long> awaitTurn(long number, Seen seen, Progress progress) {
    return storage
        .readCandidates(number)
        .thenCompose(candidates ->
            candidates.isPresent() // Absent once the number is taken, perhaps for this writer.
                ? enterOrWait(number, new ArrayList<>(candidates.get()), seen, progress)
                : search(number, progress.lost()));
  }

  private CompletionStage<Long> enterOrWait(
      long number, List<Candidate> queue, Seen seen, Progress progress) {
    queue.sort(Comparator.comparing(Candidate::startedAt).thenComparing(Candidate::id));
    int rank = queue.stream().map(Candidate::id).toList().indexOf(writer);
    int size = Math.min(queue.size(), MAX_TOGETHER);
    Moment lastGrowth = size > seen.candidates() ? clocks.now() : seen.since();
    boolean isDue = clocks.remaining(delay(rank), lastGrowth).isZero();
    boolean isCandidate = rank >= 0;
    // A lone candidate waits only if it has met rivals, who may be about to join it.
    boolean staysAlone = size == 1 && (isDue || !progress.hasRivals());
    if (!isCandidate || staysAlone) {
      return enterAlone(number, progress);
    } else if (isDue) {
      Collections.swap(queue, 0, rank); // This writer goes first, and so gets this number.
      return enterAll(queue.subList(0, size), number, progress);
    }
    Seen now = new Seen(size, lastGrowth, seen.polls() + 1);
    Duration backoff = POLLS.after(now.polls());
    return clocks.pause(backoff).thenCompose(passed -> awaitTurn(number, now, progress));
  }

  /** Rank 0 waits one poll for others. Rank 1 waits one timeout, 2–3 wait two, 4–7 three. */
  private static Duration delay(int rank) {
    return rank <= 0
        ? POLLS.first()
        : TIMEOUT.multipliedBy(Integer.SIZE - Integer.numberOfLeadingZeros(rank));
  }

  private CompletionStage<Long> enterAlone(long number, Progress progress) {
    CompletionStage<UUID> holder = storage.enter(writer, number, startedAt);
    Supplier<CompletionStage<Long>> ifRefused = () -> search(number + 1, progress.lost());
    return afterEntering(holder.thenApply(writer::equals), number, progress, ifRefused);
  }

  private CompletionStage<Long> enterAll(List<Candidate> queue, long number, Progress progress) {
    Supplier<CompletionStage<Long>> ifRefused = () -> afterRefusalOfAll(number, progress);
    return afterEntering(storage.enterAll(queue, number), number, progress, ifRefused);
  }

  private CompletionStage<Long> afterRefusalOfAll(long number, Progress progress) {
    return storage
        .readWriters(number)
        .thenCompose(page ->
            page.isEmpty() // This number is still free, so only a later one was in the way.
                ? enterAlone(number, progress)
                : search(number, page, progress.lost()));
  }

  /** A write that has failed may still be applied, so its retry begins with a search. */
  private CompletionStage<Long> afterEntering(
      CompletionStage<Boolean> write,
      long number,
      Progress progress,
      Supplier<CompletionStage<Long>> ifRefused) {
    return write
        .<CompletionStage<Long>>handle((applied, failure) -> {
          if (failure == null) {
            return applied ? completedFuture(number) : ifRefused.get();
          }
          return progress.failures() + 1 < ATTEMPTS
              ? search(number, progress.failed())
              : failedFuture(failure);
        })
        .thenCompose(next -> next);
  }
}

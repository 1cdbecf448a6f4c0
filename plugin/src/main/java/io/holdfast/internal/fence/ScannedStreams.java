// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.fence.LastBatch.Evidence;
import io.holdfast.internal.fence.LastBatch.Verdict;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Tells a scan, which has read the events of many streams already, how far they are settled.
 *
 * <p>{@link LastBatch} demands four reads: the stream's row, its events, the revocations or
 * decisions (the evidence), and the row again. Here each request serves many streams. The events
 * need no second read: rows up to the head were settled before the first read, and an owner never
 * writes other content at one place in one epoch.
 *
 * <p>Only the plain case is decided: the rows have no gap, end with a whole batch, and nobody has
 * claimed the stream meanwhile. In any other, the result is not {@linkplain SettledStream#complete
 * complete}, and {@link SettledReads} must be asked for the rest.
 */
public final class ScannedStreams {
  private static final long UNKNOWN_END = -1;

  /** A row of {@code events} that has all of its columns. */
  public record Row(
      long sequenceNr,
      long epoch,
      long batchFirstSequenceNr,
      long batchLastSequenceNr,
      UUID writer,
      @Nullable UUID transaction) {}

  /**
   * The first two reads of a stream.
   *
   * @param before the stream's row, read before the events
   * @param rows the first rows after the deleted ones, ascending
   * @param isAll whether the read has shown that no row follows them
   */
  public record Scan(String persistenceId, StreamOwnership before, List<Row> rows, boolean isAll) {}

  /** The other reads, with the guarantees of their counterparts in {@link FenceStorage}. */
  public interface Checks {
    CompletionStage<Optional<Decision>> readDecision(UUID transaction);

    /** The revocations of these streams in their writers' inboxes. The map is never empty. */
    CompletionStage<List<Revocation>> readRevocations(Map<String, UUID> writersByStream);

    /** The rows of the scanned streams, by their ids. */
    CompletionStage<Map<String, StreamOwnership>> readOwnerships();
  }

  /**
   * The facts that the rows of a stream show by themselves. The batches 1-2 and 3-5 are settled to
   * 2 and end at 5. If the head is below 3, the second one is the tail, which needs evidence.
   *
   * @param settledTo the end of the last batch that another one follows
   * @param end the last sequence number of the stream, or {@link #UNKNOWN_END}
   * @param tail the last batch, if the stream ends with it and it is of the present epoch
   */
  private record ScanFacts(Scan scan, long settledTo, long end, @Nullable LastBatch tail) {
    static ScanFacts by(Scan scan) {
      StreamOwnership before = scan.before();
      long end = before.deletedTo();
      long settledTo = end;
      Row last = null; // The present owner's last row so far; null if none has been met.
      for (Row row : scan.rows()) {
        boolean isAfterHead = row.sequenceNr() > before.head();
        // Any of several bids may have won. The first row after the head shows which one has.
        boolean hasOwnersEpoch =
            last == null ? before.hasEpoch(row.epoch()) : last.epoch() == row.epoch();
        // A gap, or a row of another epoch after the head, is not the plain case.
        if (row.sequenceNr() != end + 1 || (isAfterHead && !hasOwnersEpoch)) {
          return new ScanFacts(scan, settledTo, UNKNOWN_END, /* tail= */ null);
        }
        end++;
        settledTo = Math.max(settledTo, row.batchFirstSequenceNr() - 1);
        last = isAfterHead ? row : null;
      }
      // The rows must reach the head, or, if the owner has written, the end of its last batch.
      boolean isWhole = last == null ? end >= before.head() : end >= last.batchLastSequenceNr();
      if (!scan.isAll() || !isWhole) {
        return new ScanFacts(scan, settledTo, UNKNOWN_END, /* tail= */ null);
      }
      LastBatch tail =
          last == null
              ? null
              : new LastBatch(
                  scan.persistenceId(), last.writer(), last.epoch(), last.transaction());
      return new ScanFacts(scan, settledTo, end, tail);
    }

    SettledStream judge(Evidence evidence, Map<String, StreamOwnership> ownersAfter) {
      StreamOwnership before = scan.before();
      Optional<StreamOwnership> after = Optional.ofNullable(ownersAfter.get(scan.persistenceId()));
      boolean complete =
          end != UNKNOWN_END
              && after.filter(before::isUnchangedIn).isPresent()
              && (tail == null || tail.verdict(before, evidence, after) == Verdict.SETTLED);
      long sequenceNr = complete ? end : settledTo;
      return SettledStream.of(before, sequenceNr, complete, /* inDoubt= */ null);
    }
  }

  private ScannedStreams() {}

  /**
   * How far the scanned rows of each stream are settled, in the order of the scans. A result that
   * is not complete may lack the latest deletion.
   */
  public static CompletionStage<List<SettledStream>> findSettled(List<Scan> scans, Checks checks) {
    List<ScanFacts> facts = scans.stream().map(ScanFacts::by).toList();
    return readEvidence(facts, checks).thenCompose(evidence -> judge(facts, evidence, checks));
  }

  private static CompletionStage<Evidence> readEvidence(List<ScanFacts> facts, Checks checks) {
    Map<String, UUID> writers = new HashMap<>();
    Set<UUID> transactions = new HashSet<>();
    for (ScanFacts stream : facts) {
      LastBatch tail = stream.tail();
      if (tail != null && tail.transaction() != null) {
        transactions.add(tail.transaction());
      } else if (tail != null) {
        writers.put(tail.persistenceId(), tail.writer());
      }
    }
    CompletionStage<List<Revocation>> revocations =
        writers.isEmpty() ? completedFuture(List.of()) : checks.readRevocations(writers);
    return Stages.resultsByItem(transactions, checks::readDecision)
        .thenCombine(revocations, (decisions, found) -> new Evidence(committed(decisions), found));
  }

  private static Set<UUID> committed(Map<UUID, Optional<Decision>> decisions) {
    decisions.values().removeIf(decision -> !decision.equals(Optional.of(Decision.COMMIT)));
    return decisions.keySet();
  }

  private static CompletionStage<List<SettledStream>> judge(
      List<ScanFacts> facts, Evidence evidence, Checks checks) {
    return checks
        .readOwnerships()
        .thenApply(after -> facts.stream().map(one -> one.judge(evidence, after)).toList());
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.PassRunner;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.keyspace.StoredEvent;
import io.holdfast.cli.verify.Finding;
import io.holdfast.cli.verify.FindingKind;
import io.holdfast.cli.verify.Report;
import io.holdfast.cli.verify.UncommittedPart;
import io.holdfast.internal.cassandra.table.TableScan;
import io.holdfast.internal.fence.PartDecisions.Answer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Judges each transaction that lacks a decision by all its parts, before a repair takes any stream
 * over. A takeover sees one stream, and aborts the transaction unless that stream has evidence.
 *
 * <ul>
 *   <li>If any part proves the commit, or {@code settings} names it, all parts stay.
 *   <li>Otherwise, if a part proves that the decision is lost, or the whole table is lost, the
 *       transaction is <em>open</em>: only the operator can decide it.
 *   <li>Any other transaction was in flight, and a takeover may abort it.
 * </ul>
 *
 * <p>A backup of an earlier release names no commit in {@code settings}, but has other evidence:
 *
 * <ul>
 *   <li>A takeover has kept a part, or later events follow it. {@code repair --restored --apply}
 *       looks for that in all events, and the first start in 1,000. Starts are then refused.
 *   <li>The log has the part's entry, or its writer has a seal. Each claim and read then keeps the
 *       batch.
 *   <li>The log has expired at the part's position, and no failure is recorded. Claims and reads
 *       then report damage, unless another stream's claim has aborted the transaction.
 * </ul>
 */
final class LostDecisions {
  private final Reads reads;

  /** The parts at the ends of partitions. They include all that a takeover could clear. */
  private final Set<UncommittedPart> lastParts = ConcurrentHashMap.newKeySet();

  private final Set<UUID> proven = ConcurrentHashMap.newKeySet();

  /** The commit that {@code settings} names, if the table lacks it. Nodes do not start then. */
  private final Optional<UUID> known;

  private boolean isTableLost;

  private LostDecisions(Reads reads) {
    this.reads = reads;
    this.known = reads.get(keyspace -> keyspace.knownCommit().findMissing());
    this.isTableLost = known.isPresent();
    known.ifPresent(proven::add);
  }

  /**
   * Scans the events up to twice, but only if decisions may be lost. Blocks.
   *
   * @param restored whether the table may be older than the events. The report does not show that
   *     if only a part in the middle of a stream proves a commit
   */
  static LostDecisions find(Reads reads, Report report, boolean restored, PassRunner runner) {
    LostDecisions found = new LostDecisions(reads);
    if (restored
        || found.isTableLost
        || report.endedEarly()
        || report.findings().stream().anyMatch(LostDecisions::isMissingCommit)) {
      found.search(runner);
    }
    return found;
  }

  private static boolean isMissingCommit(Finding finding) {
    return finding.kind() == FindingKind.MISSING_COMMIT;
  }

  private void search(PassRunner runner) {
    runner.run(overEvents("Transactions", this::collectLastParts));
    Set<UUID> wanted = unproven().map(UncommittedPart::transaction).collect(Collectors.toSet());
    if (!wanted.isEmpty()) {
      runner.run(overEvents("Other parts", range -> judgeAllParts(range, wanted)));
    }
    if (!proven.isEmpty() || !open().isEmpty()) {
      isTableLost |= !reads.get(keyspace -> keyspace.knownCommit().findsAnyCommit());
    }
  }

  private Pass overEvents(String title, Consumer<TableScan<StoredEvent>> range) {
    return Pass.overRanges(title, reads, reads.keyspace()::scanEvents, range);
  }

  private void collectLastParts(TableScan<StoredEvent> range) {
    List<StoredEvent> ends = new ArrayList<>();
    reads.forEachPage(
        range,
        page -> {
          for (StoredEvent row : page) {
            if (!ends.isEmpty() && sharePartition(ends.get(ends.size() - 1), row)) {
              ends.remove(ends.size() - 1);
            }
            ends.add(row);
          }
          List<StoredEvent> certain = ends.subList(0, ends.size() - 1); // The last may go on.
          lastParts.addAll(judge(certain));
          certain.clear();
        });
    lastParts.addAll(judge(ends));
  }

  private static boolean sharePartition(StoredEvent one, StoredEvent other) {
    return one.partitionNr() == other.partitionNr()
        && one.persistenceId().equals(other.persistenceId());
  }

  private void judgeAllParts(TableScan<StoredEvent> range, Set<UUID> transactions) {
    reads.forEachPage(
        range,
        page ->
            judge(
                page.stream()
                    .filter(row -> row.sequenceNr() == row.batchLastSequenceNr())
                    .filter(row ->
                        row.transaction() != null && transactions.contains(row.transaction()))
                    .toList()));
  }

  private List<UncommittedPart> judge(List<StoredEvent> rows) {
    List<UncommittedPart> parts = UncommittedPart.among(reads, rows);
    parts.stream()
        .filter(part -> part.answer() == Answer.COMMITTED)
        .forEach(part -> proven.add(part.transaction()));
    return parts;
  }

  private Stream<UncommittedPart> unproven() {
    return lastParts.stream().filter(part -> !proven.contains(part.transaction()));
  }

  /** The open transactions, with the parts that depend on them. */
  Map<UUID, List<UncommittedPart>> open() {
    Map<UUID, List<UncommittedPart>> open =
        unproven()
            .collect(
                Collectors.groupingBy(
                    UncommittedPart::transaction, TreeMap::new, Collectors.toList()));
    open.values()
        .removeIf(parts ->
            !isTableLost && parts.stream().noneMatch(part -> part.answer() == Answer.LOST));
    return open;
  }

  /**
   * Lets the next run know of a lost table, even if the operator has inserted some commits by then.
   */
  void recordLoss() {
    if (isTableLost && !proven.isEmpty() && known.isEmpty()) {
      reads.get(keyspace -> keyspace.knownCommit().record(proven.iterator().next()));
    }
  }

  /**
   * The report with a missing commit for exactly the last parts of proven transactions. The {@link
   * Planner} stores these commits, and leaves the ends of their streams to the next run. The known
   * commit lets nodes start again, so it follows all others.
   */
  Report complete(Report report) {
    Stream<Finding> commits =
        lastParts.stream()
            .filter(part -> proven.contains(part.transaction()))
            .sorted(
                Comparator.comparing(this::isOfKnownCommit)
                    .thenComparing(part -> part.row().persistenceId())
                    .thenComparingLong(part -> part.row().sequenceNr()))
            .map(UncommittedPart::finding);
    return report.with(
        Stream.concat(commits, report.findings().stream().filter(one -> !isMissingCommit(one)))
            .toList());
  }

  private boolean isOfKnownCommit(UncommittedPart part) {
    return known.equals(Optional.of(part.transaction()));
  }
}

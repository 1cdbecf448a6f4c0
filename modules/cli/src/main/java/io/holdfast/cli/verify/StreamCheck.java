// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import io.holdfast.cli.common.Reads;
import io.holdfast.cli.keyspace.StoredEvent;
import io.holdfast.internal.cassandra.events.Partitions;
import io.holdfast.internal.fence.StreamOwnership;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the rows of a partition are as they should be, given the stream's row in {@code
 * streams}. That row is always read after the rows of events:
 *
 * <ul>
 *   <li>A deletion is recorded there before rows vanish. So rows that a deletion has removed are
 *       never reported as missing.
 *   <li>An owner's epoch is recorded there before its first event. So no event has an unknown
 *       epoch.
 * </ul>
 *
 * <p>The last batch of a stream may be one that was never acknowledged. It is judged as a claim
 * would judge it. {@link LogPasses} finds batches of which no row is left.
 *
 * <p>The stream's row has its owner's <em>epoch</em>, which is the write time of that owner's
 * events, and the <em>head</em>, which is the last event before the owner's takeover
 * (<em>claim</em>). With {@code deletedTo} 2, head 7 and epoch 50:
 *
 * <ul>
 *   <li>the events 1–2 should have no rows;
 *   <li>3–7 must exist, with epochs below 50;
 *   <li>any later ones must have the epoch 50, and no gaps.
 * </ul>
 *
 * <p>{@link EventPasses} calls {@link #check} for each partition that it scans, and {@link
 * #confirm} for those that looked wrong.
 */
final class StreamCheck {
  /** Names a partition of {@code events}. */
  record Place(String persistenceId, long partitionNr) {
    static Place of(PartitionRows rows) {
      return new Place(rows.persistenceId(), rows.partitionNr());
    }
  }

  private final Reads reads;
  private final Partitions partitions;

  StreamCheck(Reads reads) {
    this.reads = reads;
    this.partitions = reads.keyspace().partitions();
  }

  /** Reads partitions that looked wrong again, and returns what is wrong each time. */
  List<Finding> confirm(Collection<Place> places) {
    return reads.confirm(places.stream().map(Suspect::new).toList(), Suspect::recheck);
  }

  /** A partition that looked wrong. */
  private final class Suspect {
    private final Place place;
    private Optional<StreamOwnership> stream;

    /** The faults that were there each time. All others were changes in flight. */
    private Set<FindingKind> lastingKinds = EnumSet.allOf(FindingKind.class);

    Suspect(Place place) {
      this.place = place;
      this.stream = reads.owner(place.persistenceId());
    }

    List<Finding> recheck() {
      Optional<StreamOwnership> before = stream;
      PartitionRows rows = read(place);
      stream = reads.owner(place.persistenceId());
      List<Finding> wrong =
          rows == null
              ? List.of()
              : check(rows, before, stream).stream()
                  .filter(finding -> lastingKinds.contains(finding.kind()))
                  .toList();
      lastingKinds = wrong.stream().map(Finding::kind).collect(Collectors.toSet());
      return wrong;
    }
  }

  /** For a stream in which the scan found no rows: reports the events that its head promises. */
  List<Finding> checkEmpty(String persistenceId) {
    Optional<StreamOwnership> stream = reads.owner(persistenceId);
    long head = stream.map(StreamOwnership::head).orElse(0L);
    long deletedTo = stream.map(StreamOwnership::deletedTo).orElse(0L);
    // A batch lies in the partition of its first row, so the head is in one of two partitions.
    boolean isEmpty =
        readLastRow(persistenceId, partitions.highestOf(head)).isEmpty()
            && readLastRow(persistenceId, partitions.lowestOf(head)).isEmpty();
    // The row is read again, because a deletion may have removed the events meanwhile.
    return deletedTo < head && isEmpty && reads.owner(persistenceId).equals(stream)
        ? List.of(new Finding(FindingKind.MISSING_EVENTS, persistenceId, deletedTo + 1, head))
        : List.of();
  }

  /** Reads a whole partition; {@code null} if it has no rows. */
  private @Nullable PartitionRows read(Place place) {
    // A summary of the rows, begun with the first one. The array lets the lambda assign it.
    PartitionRows[] rows = new PartitionRows[1];
    reads.forEachPage(
        reads.keyspace().scanEvents(place.persistenceId(), place.partitionNr(), 0, Long.MAX_VALUE),
        page -> {
          for (StoredEvent row : page) {
            if (rows[0] == null) {
              rows[0] = new PartitionRows(partitions, row, /* ends= */ (last, whole) -> {});
            } else {
              rows[0].add(row);
            }
          }
        });
    return rows[0];
  }

  /**
   * The faults of a partition.
   *
   * @param before the stream's row some time before the rows were read
   * @param after the stream's row after that
   */
  List<Finding> check(
      PartitionRows rows, Optional<StreamOwnership> before, Optional<StreamOwnership> after) {
    String persistenceId = rows.persistenceId();
    long last = rows.last().sequenceNr();
    if (after.isEmpty()) {
      return List.of(
          new Finding(FindingKind.UNKNOWN_STREAM, persistenceId, rows.first().sequenceNr(), last));
    }
    StreamOwnership stream = after.get();
    List<Finding> found = new ArrayList<>();
    checkDeletion(rows, before).ifPresent(found::add);
    // After a takeover during the read, the head and the epoch may be newer than the rows.
    boolean ownerStayed = before.map(StreamOwnership::epoch).equals(Optional.of(stream.epoch()));
    if (last <= stream.deletedTo()) {
      if (ownerStayed && stream.deletedTo() < stream.head()) {
        // This partition has only deleted events, but the later ones up to the head must exist.
        checkHead(rows, stream).map(one -> withoutDeleted(one, stream)).ifPresent(found::add);
      }
      return found;
    }
    found.addAll(checkRows(rows, stream));
    if (ownerStayed) {
      checkEpoch(rows, stream).ifPresent(found::add);
      checkHead(rows, stream).ifPresent(found::add);
    }
    return found;
  }

  /** Reports rows whose deletion was recorded before they were read. */
  private static Optional<Finding> checkDeletion(
      PartitionRows rows, Optional<StreamOwnership> before) {
    long deletedTo = before.map(StreamOwnership::deletedTo).orElse(0L);
    long lastDeleted = Math.min(rows.last().sequenceNr(), deletedTo);
    return finding(FindingKind.UNDELETED_EVENTS, rows, rows.first().sequenceNr(), lastDeleted);
  }

  /**
   * The faults that the rows show by themselves ({@link PartitionRows#strange}) or at the
   * partition's border, except those that a deletion or an unacknowledged last batch explains.
   */
  private List<Finding> checkRows(PartitionRows rows, StreamOwnership stream) {
    List<Finding> suspicions = new ArrayList<>(rows.strange());
    suspicions.addAll(checkBorder(rows, stream.deletedTo()));
    long last = rows.last().sequenceNr();
    long batchEnd = rows.last().batchLastSequenceNr();
    boolean hasEndOfLastBatch = batchEnd <= last;
    if (suspicions.isEmpty() && hasEndOfLastBatch) {
      return List.of();
    }
    // Missing data in the last batch is damage only if that batch belongs to the stream: an owner
    // has found it, later events follow, or a claim would fail on it.
    boolean isSettled = rows.lastBatchBegins() <= stream.head() || hasLaterPartition(rows);
    boolean failsClaim = !isSettled && claimWouldFail(rows.persistenceId(), stream);
    if (failsClaim) {
      finding(FindingKind.PARTIAL_BATCH, rows, last + 1, batchEnd).ifPresent(suspicions::add);
    }
    return unexplained(suspicions, rows, stream, /* lastBatchCounts= */ isSettled || failsClaim);
  }

  /** Drops suspicions about deleted events, and losses in a last batch that does not count. */
  private static List<Finding> unexplained(
      List<Finding> suspicions,
      PartitionRows rows,
      StreamOwnership stream,
      boolean lastBatchCounts) {
    List<Finding> found = new ArrayList<>();
    for (Finding one : suspicions) {
      boolean mayBeUnacknowledged = !lastBatchCounts && one.first() >= rows.lastBatchBegins();
      if (one.last() > stream.deletedTo() && !(mayBeUnacknowledged && isLoss(one.kind()))) {
        found.add(withoutDeleted(one, stream));
      }
    }
    return found;
  }

  private boolean claimWouldFail(String persistenceId, StreamOwnership stream) {
    return reads.get(keyspace -> keyspace.findLostBatch(persistenceId, stream)).isPresent();
  }

  private static Finding withoutDeleted(Finding finding, StreamOwnership stream) {
    return finding.from(stream.deletedTo() + 1);
  }

  private static boolean isLoss(FindingKind kind) {
    return kind == FindingKind.MISSING_EVENTS
        || kind == FindingKind.PARTIAL_BATCH
        || kind == FindingKind.INCOMPLETE_EVENTS;
  }

  /** Whether the stream has a later partition, so that the last batch of this one is settled. */
  private boolean hasLaterPartition(PartitionRows rows) {
    long next = partitions.after(rows.last().sequenceNr());
    return next > rows.partitionNr() && readLastRow(rows.persistenceId(), next).isPresent();
  }

  private Optional<StoredEvent> readLastRow(String persistenceId, long partitionNr) {
    return reads.get(keyspace -> keyspace.readLastEvent(persistenceId, partitionNr));
  }

  /** The last row of the nearest earlier partition. Skips partitions that are wholly deleted. */
  private Optional<StoredEvent> readRowBefore(PartitionRows rows, long deletedTo) {
    Optional<StoredEvent> previous = Optional.empty();
    long lowest = partitions.lowestOf(deletedTo + 1);
    for (long p = rows.partitionNr() - 1; p >= lowest && previous.isEmpty(); p--) {
      previous = readLastRow(rows.persistenceId(), p);
    }
    return previous;
  }

  /** Reports an overlap, a gap or a falling epoch between the first row and the events before. */
  private List<Finding> checkBorder(PartitionRows rows, long deletedTo) {
    StoredEvent first = rows.first();
    if (first.sequenceNr() <= deletedTo + 1) {
      return List.of();
    }
    Optional<StoredEvent> previous = readRowBefore(rows, deletedTo);
    long previousEnd = Math.max(deletedTo, previous.map(StoredEvent::sequenceNr).orElse(0L));
    if (previousEnd >= first.sequenceNr()) {
      long previousPartition = previous.map(StoredEvent::partitionNr).orElse(rows.partitionNr());
      return List.of(overlap(rows, previousPartition, previousEnd));
    }
    List<Finding> found = new ArrayList<>();
    if (previousEnd + 1 < first.sequenceNr()) {
      found.add(PartitionRows.gap(previous.orElse(null), previousEnd + 1, first));
    }
    boolean hasHeader = first.epoch() > 0; // A row without one has no known epoch.
    if (hasHeader && previous.filter(row -> row.epoch() > first.epoch()).isPresent()) {
      found.add(PartitionRows.outOfOrder(first));
    }
    return found;
  }

  private static Finding overlap(PartitionRows rows, long previousPartition, long previousEnd) {
    return new Finding(
        FindingKind.MISPLACED_EVENTS,
        rows.persistenceId(),
        rows.first().sequenceNr(),
        Math.min(previousEnd, rows.last().sequenceNr()),
        "in partitions %s and %s".formatted(previousPartition, rows.partitionNr()));
  }

  /**
   * Compares the last epoch among the rows with that of the stream's owner:
   *
   * <ul>
   *   <li>If it is the same, it must begin right after the head.
   *   <li>If it is later, the events and the stream's row do not fit together.
   *   <li>If it is earlier, it must have no rows after the head.
   * </ul>
   */
  private static Optional<Finding> checkEpoch(PartitionRows rows, StreamOwnership stream) {
    long lastEpoch = rows.lastEpoch();
    long last = rows.last().sequenceNr();
    long epochBegins = Math.max(rows.lastEpochBegins(), stream.deletedTo() + 1);
    // The partition's first number that follows both the head and the deleted events.
    long afterHead = Math.max(rows.first().sequenceNr(), stream.settledTo() + 1);
    if (lastEpoch == 0) {
      return Optional.empty(); // No row has a header.
    } else if (stream.hasEpoch(lastEpoch)) {
      // With head 7, the owner's epoch must begin at 8. If it begins at 6, report 6–7; if at 10,
      // report 8–9. If it begins at 8, the second range is empty, and nothing is reported.
      return epochBegins <= stream.head()
          ? finding(FindingKind.FOREIGN_EPOCH, rows, epochBegins, Math.min(last, stream.head()))
          : finding(FindingKind.FOREIGN_EPOCH, rows, afterHead, epochBegins - 1);
    } else if (lastEpoch > stream.epoch()) {
      return finding(FindingKind.FOREIGN_EPOCH, rows, epochBegins, last);
    }
    // A former owner's rows, which the claim should have deleted. A falling epoch has its own
    // finding.
    return rows.strange().stream().anyMatch(o -> o.kind() == FindingKind.EPOCHS_OUT_OF_ORDER)
        ? Optional.empty()
        : finding(FindingKind.UNCLEARED_EVENTS, rows, afterHead, last);
  }

  /** Reports the events that are missing between the stream's last row and its head. */
  private Optional<Finding> checkHead(PartitionRows rows, StreamOwnership stream) {
    long last = rows.last().sequenceNr();
    if (last >= stream.head()) {
      return Optional.empty();
    }
    for (long p = rows.partitionNr() + 1; p <= partitions.highestOf(stream.head()); p++) {
      if (readLastRow(rows.persistenceId(), p).isPresent()) {
        // The gap before that partition is found there.
        return Optional.empty();
      }
    }
    return finding(
        rows.last().batchLastSequenceNr() >= stream.head()
            ? FindingKind.PARTIAL_BATCH
            : FindingKind.MISSING_EVENTS,
        rows,
        last + 1,
        stream.head());
  }

  /** Empty if there is no number in the range. */
  private static Optional<Finding> finding(
      FindingKind kind, PartitionRows rows, long first, long last) {
    return first > last
        ? Optional.empty()
        : Optional.of(new Finding(kind, rows.persistenceId(), first, last));
  }
}

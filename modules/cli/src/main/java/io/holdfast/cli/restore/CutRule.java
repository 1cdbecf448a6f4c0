// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import io.holdfast.cli.restore.FoundStream.Batch;
import io.holdfast.cli.restore.FoundStream.Outcome;
import io.holdfast.cli.restore.FoundStream.Part;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Decides where streams end. <b>A batch stays if it was sent before the cut, and a transaction if
 * it was committed before it.</b> All that such a batch was decided on, and all parts of such a
 * transaction, were stored by then, so the backup has them.
 *
 * <p>Clocks differ a little. So a recent batch also goes if it follows a removed one in its stream,
 * shares a transaction with one, or names one as its cause. A batch that was acknowledged long
 * before the cut never goes. If the evidence contradicts that, the result has a <em>doubt</em>.
 */
final class CutRule {
  private final Instant cut;
  private final Set<UUID> removedTransactions = new HashSet<>();
  private final Set<String> removedEvents = new HashSet<>();

  private CutRule(Instant cut) {
    this.cut = cut;
  }

  /** Takes all streams that have anything but old batches and old commits. */
  static List<StreamCut> apply(Collection<FoundStream> streams, Instant cut) {
    CutRule rule = new CutRule(cut);
    while (true) {
      int before = rule.removals();
      List<StreamCut> cuts = streams.stream().map(rule::decide).toList();
      if (rule.removals() == before) {
        return cuts;
      }
    }
  }

  private int removals() {
    return removedTransactions.size() + removedEvents.size();
  }

  private StreamCut decide(FoundStream stream) {
    List<String> doubts = new ArrayList<>();
    LaterChanges changes = new LaterChanges(stream, cut);
    long head =
        stream
            .row()
            .filter(FoundStream.Row::isCut)
            .map(row -> row.owner().head())
            .orElseGet(() -> findHead(stream, changes.deletedTo(), doubts));
    for (Batch batch : stream.batches()) {
      if (batch.last() > head) {
        batch.part().ifPresent(part -> removedTransactions.add(part.transaction()));
      }
    }
    // A cleared batch may have the ids of its retry, which stays.
    for (Batch batch : stream.validBatches()) {
      if (batch.last() > head && !has(batch, Outcome.ABORTED)) {
        removedEvents.addAll(batch.eventIds());
        doubtAboutRemoval(batch).ifPresent(doubts::add);
      }
    }
    return changes.undo(head, doubts);
  }

  private long findHead(FoundStream stream, long deletedTo, List<String> doubts) {
    List<Batch> batches = stream.validBatches();
    FoundStream.Logged acknowledged = stream.acknowledged();
    long certainTo = acknowledged.oldTo();
    for (Batch batch : batches) {
      if (batch.age() == Age.OLD) {
        certainTo = Math.max(certainTo, batch.first() - 1);
      }
    }
    long head = deletedTo;
    for (Batch batch : batches) {
      if (batch.last() <= head) {
        continue;
      }
      boolean isCertain = batch.last() <= certainTo;
      if (!isCertain && (!batch.isWhole() || batch.first() - 1 > Math.max(head, certainTo))) {
        break;
      } else if (!batch.isWhole() || batch.first() - 1 > head) {
        doubts.add("the backup lacks events after version " + head);
      }
      if (has(batch, Outcome.LOST)
          || (has(batch, Outcome.UNDECIDED) && batch.last() <= acknowledged.earlyTo())) {
        doubts.add("the backup lacks the commit of event " + batch.last());
      } else if (isCertain && !isCommitted(batch)) {
        doubts.add("event %s was acknowledged before its transaction".formatted(batch.last()));
      } else if (!isCertain && !stays(batch)) {
        break;
      }
      head = batch.last();
    }
    long storedTo = endOfRun(batches, head);
    if (stream.row().isEmpty() && (head > deletedTo || acknowledged.earlyTo() > 0)) {
      doubts.add("the backup lacks its row in the table streams");
    } else if (!batches.isEmpty()
        && storedTo < acknowledged.earlyTo()
        && !stream.lacksPartitionAfter(storedTo)) {
      doubts.add("the backup lacks event %s, which was acknowledged".formatted(storedTo + 1));
    }
    return head;
  }

  /** The last sequence number that follows the head without a gap. */
  private static long endOfRun(List<Batch> batches, long head) {
    long end = head;
    for (Batch batch : batches) {
      if (batch.isWhole() && batch.first() <= end + 1) {
        end = Math.max(end, batch.last());
      }
    }
    return end;
  }

  private boolean stays(Batch batch) {
    boolean lacksCause =
        batch.age() == Age.RECENT && !Collections.disjoint(removedEvents, batch.causes());
    return batch.age() != Age.LATE && !lacksCause && isCommitted(batch);
  }

  /** True for a batch without a transaction. */
  private boolean isCommitted(Batch batch) {
    return batch.part().isEmpty()
        || ((has(batch, Outcome.COMMITTED) || has(batch, Outcome.COMMITTED_LONG_BEFORE))
            && !removedTransactions.contains(batch.part().get().transaction()));
  }

  private static Optional<String> doubtAboutRemoval(Batch batch) {
    if (has(batch, Outcome.COMMITTED_LONG_BEFORE)) {
      return Optional.of(
          "event %s is younger than the commit of its transaction".formatted(batch.last()));
    }
    return batch.isTimed()
        ? Optional.empty()
        : Optional.of("no writer log confirms the time of event " + batch.last());
  }

  private static boolean has(Batch batch, Outcome outcome) {
    return batch.part().map(Part::outcome).equals(Optional.of(outcome));
  }
}

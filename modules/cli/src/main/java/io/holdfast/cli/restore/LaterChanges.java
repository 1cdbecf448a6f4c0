// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.common.Json;
import io.holdfast.cli.restore.FoundStream.Batch;
import io.holdfast.cli.restore.FoundStream.Row;
import io.holdfast.cli.restore.FoundStream.Snapshot;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.internal.cassandra.events.KeptDeletions;
import io.holdfast.internal.entity.StreamProperties;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Undoes what happened to a stream after the cut, apart from appends: its creation, deletions,
 * closing, and snapshots. These overwrite data, so the backup may lack the earlier state. The
 * result then has a <em>loss</em>, which a person must judge.
 */
record LaterChanges(FoundStream stream, Instant cut) {
  private boolean isRowChanged() {
    return stream.row().filter(row -> row.changed() == Age.LATE).isPresent();
  }

  /** A row is stored before its stream's events, so a backup without it began before both. */
  private boolean isYounger() {
    return stream.row().filter(row -> row.created() != Age.LATE).isEmpty()
        && stream.acknowledged().earlyTo() == 0
        && stream.batches().stream().allMatch(batch -> batch.age() == Age.LATE);
  }

  /** Events that a later deletion has not removed yet come back. */
  long deletedTo() {
    if (stream.row().filter(Row::isCut).isPresent()) {
      return stream.deletedTo();
    } else if (isYounger()) {
      return 0;
    }
    List<Batch> batches = stream.validBatches();
    if (batches.isEmpty()) {
      // A snapshot explains why the events are gone. Otherwise only the row proves a deletion.
      return stream.snapshots().stream()
          .mapToLong(Snapshot::sequenceNr)
          .filter(sequenceNr -> sequenceNr <= stream.acknowledged().earlyTo())
          .reduce(stream.deletedTo(), Math::max);
    }
    long goneTo = batches.get(0).first() - 1;
    long end = goneTo;
    for (Batch batch : batches) {
      long holeTo = batch.first() - 1;
      if (holeTo > end
          && holeTo <= stream.acknowledged().earlyTo()
          && stream.lacksPartitionAfter(end)) {
        goneTo = holeTo;
      } else if (holeTo > end
          && end < Math.min(stream.deletedTo(), stream.acknowledged().earlyTo())) {
        goneTo = Math.min(holeTo, stream.deletedTo());
      }
      end = batch.last();
    }
    boolean canUndo =
        isRowChanged() && end >= Math.min(stream.deletedTo(), stream.acknowledged().earlyTo());
    return canUndo ? goneTo : Math.max(goneTo, stream.deletedTo());
  }

  StreamCut undo(long head, List<String> doubts) {
    if (isYounger() && head == 0) {
      long snapshotsTo = latestOldSnapshot();
      return new StreamCut(stream, 0, 0, null, snapshotsTo, Optional.empty(), doubts);
    }
    long deletedTo = deletedTo();
    String properties = properties(head, deletedTo);
    long acknowledgedTo = stream.acknowledged().earlyTo();
    boolean lacksEnd =
        acknowledgedTo > head
            && (stream.validBatches().isEmpty() || stream.lacksPartitionAfter(head));
    boolean mayBeDeletedLater = deletedTo > 0 && (isRowChanged() || deletedTo > stream.deletedTo());
    long hiddenTo = KeptDeletions.deletedTo(deletedTo, properties);
    boolean hasSnapshot = stream.snapshots().stream().anyMatch(it -> fits(it, hiddenTo, head));
    boolean hasState = !lacksEnd && (hiddenTo == 0 || hasSnapshot);
    long snapshotsTo = Math.max(head, latestOldSnapshot());
    boolean hasLaterSnapshot =
        stream.snapshots().stream().anyMatch(it -> it.sequenceNr() > snapshotsTo);

    String loss = null;
    if (!hasState && hasLaterSnapshot) {
      loss =
          "its events were deleted, and only a snapshot from after that time is left, so its actor has a later state";
    } else if (lacksEnd) {
      loss =
          "the backup lacks its events up to %s, which were probably deleted after that time"
              .formatted(acknowledgedTo);
    } else if (mayBeDeletedLater && !hasSnapshot && !isTrimmedRoutinely(head, deletedTo)) {
      loss = "its events up to %s are deleted, perhaps only since that time".formatted(deletedTo);
    } else if (isRowChanged() && isClosed(properties)) {
      loss = "it is closed, perhaps only since that time";
    }
    return new StreamCut(
        stream,
        head,
        deletedTo,
        properties,
        hasState ? snapshotsTo : Long.MAX_VALUE,
        Optional.ofNullable(loss),
        doubts);
  }

  /** An imported snapshot may be beyond its actor's events. */
  private long latestOldSnapshot() {
    return stream.snapshots().stream()
        .filter(snapshot -> snapshot.age() == Age.OLD)
        .mapToLong(Snapshot::sequenceNr)
        .max()
        .orElse(0);
  }

  /** Whether the snapshot and the events after it give the actor's state at the cut. */
  private boolean fits(Snapshot snapshot, long deletedTo, long head) {
    long sequenceNr = snapshot.sequenceNr();
    boolean isEarly =
        sequenceNr <= stream.acknowledged().earlyTo()
            || snapshot.age() != Age.LATE
            || head > deletedTo;
    return sequenceNr >= deletedTo
        && (snapshot.age() == Age.OLD || (sequenceNr <= head && isEarly));
  }

  /** A manager sets its open deadlines again after its reset. Limits delete old events anyway. */
  private boolean isTrimmedRoutinely(long head, long deletedTo) {
    boolean hasLimits =
        KeptDeletions.hasOtherProperties(storedProperties())
            && !StreamProperties.of(storedProperties()).metadata().equals(StreamMetadata.none());
    return stream.id().contains(".deadlines|")
        || (head > deletedTo
            && (hasLimits || ManagerStreams.ofProgressLog(stream.id()).isPresent()));
  }

  private @Nullable String storedProperties() {
    return stream.row().map(row -> row.owner().properties()).orElse(null);
  }

  private @Nullable String properties(long head, long deletedTo) {
    String stored = storedProperties();
    if (stored == null || !isRowChanged() || stream.row().orElseThrow().isCut()) {
      return stored;
    } else if (!KeptDeletions.hasOtherProperties(stored)) {
      long hiddenTo = Math.min(head, KeptDeletions.in(stored).madeBy(cut.toEpochMilli()));
      return hiddenTo > deletedTo
          ? KeptDeletions.in(null).with(hiddenTo, cut.toEpochMilli(), Duration.ofMillis(1))
          : null;
    }
    // Nothing is appended to a closed stream, so it was closed after the events that go.
    boolean losesEvents =
        stream.validBatches().stream()
            .anyMatch(batch -> batch.last() > head && batch.age() == Age.LATE);
    return losesEvents && isClosed(stored) ? reopened(stored) : stored;
  }

  private static boolean isClosed(@Nullable String properties) {
    return StreamProperties.of(properties).closed();
  }

  private static String reopened(String properties) {
    try {
      return ((ObjectNode) Json.MAPPER.readTree(properties)).without("closed").toString();
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("the properties were parsed before", e);
    }
  }
}

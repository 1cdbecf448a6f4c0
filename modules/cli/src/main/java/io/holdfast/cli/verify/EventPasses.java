// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import static java.util.Objects.requireNonNull;

import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.keyspace.StoredEvent;
import io.holdfast.cli.verify.Knowledge.Batch;
import io.holdfast.cli.verify.StreamCheck.Place;
import io.holdfast.internal.cassandra.events.StoredStream;
import io.holdfast.internal.cassandra.table.TableScan;
import io.holdfast.internal.fence.StreamOwnership;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Scans all events, and then all streams, by ranges of the ring. The rows of each partition go into
 * a {@link PartitionRows}, which {@link StreamCheck} judges when the partition has ended. Suspects
 * are collected, and {@linkplain Reads#confirm confirmed} together.
 *
 * <p>These are two passes of a {@link Verification}. A <em>suspect</em> has looked wrong once,
 * perhaps because of a write in flight. The scan also compares each batch with the {@link
 * Knowledge} of earlier passes: a writer log should list it, and an encrypted event should have its
 * key.
 *
 * <p>The Bloom filter {@code knowledge.stored()} has several kinds of entries:
 *
 * <ul>
 *   <li>It already has the subjects with a key, which the first pass looks up.
 *   <li>The first pass adds the whole batches, against which {@link LogPasses} checks the logs.
 *   <li>It also adds the streams that have rows, so that the second pass finds those without any.
 *   <li>The second pass adds the streams that have a deletion, for {@link CopyPass}.
 * </ul>
 */
final class EventPasses {

  private static final int MAX_SUSPECTS = 1_000;

  private final Reads reads;
  private final Knowledge knowledge;
  private final StreamCheck streamCheck;
  private final LogBegins begins;

  EventPasses(Reads reads, StreamCheck streamCheck, LogBegins begins, Knowledge knowledge) {
    this.reads = reads;
    this.begins = begins;
    this.streamCheck = streamCheck;
    this.knowledge = knowledge;
  }

  Pass events() {
    return Pass.overRanges(
        "Events", reads, reads.keyspace()::scanEvents, range -> new RangeScan().run(range));
  }

  /**
   * Scans one range of tokens. A partition is first {@code current}, then {@code ended} until the
   * page is done, and then either forgotten or among the {@code suspects}.
   */
  private final class RangeScan {
    private final List<PartitionRows> ended = new ArrayList<>();
    private final Set<Place> suspects = new LinkedHashSet<>();
    private final List<StoredEvent> withoutKey = new ArrayList<>();
    private @Nullable PartitionRows current;
    private long events;

    void run(TableScan<StoredEvent> range) {
      reads.forEachPage(
          range,
          page -> {
            for (StoredEvent row : page) {
              recordIfWithoutKey(row);
              addToPartition(row);
            }
            events += page.size();
            checkEnded();
          });
      endPartition();
      checkEnded();
      confirm();
      knowledge.events().add(events);
    }

    private void recordIfWithoutKey(StoredEvent row) {
      if (row.subject() != null
          && !knowledge.stored().mayHave(KeyFilter.subject(row.subject()))
          && withoutKey.size() < MAX_SUSPECTS) {
        withoutKey.add(row);
      }
    }

    /** The partition calls {@link EventPasses#recordBatch} for its batches. */
    private void addToPartition(StoredEvent row) {
      PartitionRows partition = current;
      if (partition != null && partition.contains(row)) {
        partition.add(row);
      } else {
        endPartition();
        current =
            new PartitionRows(reads.keyspace().partitions(), row, EventPasses.this::recordBatch);
      }
    }

    private void endPartition() {
      PartitionRows partition = current;
      if (partition != null) {
        ended.add(partition);
        knowledge.stored().add(KeyFilter.stream(partition.persistenceId()));
      }
      current = null;
    }

    private void checkEnded() {
      if (ended.isEmpty()) {
        return;
      }
      Map<String, StreamOwnership> owners =
          reads.owners(ended.stream().map(PartitionRows::persistenceId).toList());
      for (PartitionRows partition : ended) {
        Optional<StreamOwnership> owner =
            Optional.ofNullable(owners.get(partition.persistenceId()));
        // To rule out a takeover or deletion, a check needs the owner from before and after the
        // rows were read. One read is enough for a suspicion; the confirmation makes both.
        if (!streamCheck.check(partition, /* before= */ owner, /* after= */ owner).isEmpty()) {
          suspects.add(Place.of(partition));
        }
      }
      checkCommits();
      ended.clear();
      if (suspects.size() >= MAX_SUSPECTS) {
        confirm();
      }
    }

    /** Only a last batch depends on its commit. */
    private void checkCommits() {
      UncommittedPart.among(reads, ended.stream().map(PartitionRows::last).toList()).stream()
          .filter(UncommittedPart::isDamage)
          .forEach(part -> knowledge.findings().add(part.finding()));
    }

    private void confirm() {
      knowledge.findings().addAll(streamCheck.confirm(suspects));
      suspects.clear();
      knowledge.findings().addAll(reads.confirm(withoutKey, this::checkKey));
      withoutKey.clear();
    }

    /** The key may have been made since the keys were read. */
    private List<Finding> checkKey(StoredEvent event) {
      String subject = requireNonNull(event.subject());
      return reads.get(keyspace -> keyspace.readSubjectKey(subject)).isPresent()
          ? List.of()
          : List.of(
              new Finding(
                  FindingKind.MISSING_KEYS,
                  event.persistenceId(),
                  event.sequenceNr(),
                  event.sequenceNr(),
                  "subject " + subject));
    }
  }

  /**
   * Records whether a batch has all its rows, and whether it should be in a log and seems not to
   * be.
   *
   * <p>A batch names the next free position of its writer's log. Suppose that the log had the rows
   * 20–99 when the verification began, and does not list the batch:
   *
   * <ul>
   *   <li>Position 10 is fine: {@code feed.retention} has deleted that row.
   *   <li>Position 50 is suspect, and {@link UnloggedPass} judges the batch.
   *   <li>At position 130, the batch is new, or the log has lost its end. {@link WriterPass} checks
   *       that, too.
   * </ul>
   */
  private void recordBatch(StoredEvent last, boolean whole) {
    Batch batch = Batch.of(last);
    if (whole) {
      knowledge.stored().add(batch.key());
    }
    UUID writer = last.writer();
    if (writer == null || last.logPosition() == 0) {
      return; // written without a log
    }
    Long logEnd = knowledge.logEnds().get(writer);
    if (logEnd == null) {
      Knowledge.addTo(knowledge.unknownWriters(), writer); // unless the set is full
    } else if (!knowledge.logged().mayHave(batch.key())) {
      if (last.logPosition() > logEnd) {
        knowledge.laterPositions().merge(writer, last.logPosition(), Math::max);
        knowledge.addLater(batch);
      } else if (!begins.isDeleted(writer, last.logPosition())) {
        Knowledge.addTo(knowledge.unlogged(), batch);
      }
    }
  }

  /** Counts the streams, and finds those that have lost all their events. */
  Pass streams() {
    return Pass.overRanges("Streams", reads, reads.keyspace()::scanStreams, this::checkStreams);
  }

  private void checkStreams(TableScan<StoredStream> range) {
    List<String> suspects = new ArrayList<>();
    LongAdder streams = new LongAdder();
    reads.forEachPage(
        range,
        page -> {
          for (StoredStream stream : page) {
            if (stream.owner().isEmpty()) {
              continue;
            }
            StreamOwnership owner = stream.owner().get();
            streams.increment();
            recordDeletion(stream.persistenceId(), owner);
            if (lacksAllRows(stream.persistenceId(), owner)) {
              suspects.add(stream.persistenceId());
            }
          }
        });
    knowledge.findings().addAll(reads.confirm(suspects, streamCheck::checkEmpty));
    knowledge.streams().add(streams.sum());
  }

  private void recordDeletion(String persistenceId, StreamOwnership owner) {
    if (owner.deletedTo() > 0) {
      knowledge.stored().add(KeyFilter.deletion(persistenceId));
    }
  }

  /** Whether the stream has events that are not deleted, but the first pass has met no row. */
  private boolean lacksAllRows(String persistenceId, StreamOwnership owner) {
    boolean mustHaveRows = owner.head() > owner.deletedTo();
    return mustHaveRows && !knowledge.stored().mayHave(KeyFilter.stream(persistenceId));
  }
}

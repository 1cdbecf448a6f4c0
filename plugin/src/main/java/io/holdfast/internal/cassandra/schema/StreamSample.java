// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.events.BatchRows;
import io.holdfast.internal.cassandra.events.EventRows;
import io.holdfast.internal.cassandra.events.EventsTable;
import io.holdfast.internal.cassandra.events.HeaderColumns;
import io.holdfast.internal.cassandra.events.Partitions;
import io.holdfast.internal.cassandra.events.StoredStream;
import io.holdfast.internal.cassandra.events.StreamsTable;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.startup.SetupRequests;
import io.holdfast.internal.fence.StreamOwnership;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares some rows of {@code streams} with their events, to notice a keyspace that was copied or
 * restored in a wrong way. Cassandra orders streams by a hash, so the first ones are a fair sample.
 *
 * <p>A stream's row names each epoch before an event is written in it. So an event with a later
 * write time was written by another program. The keyspace is refused only if most of the sample is
 * like that. A single such stream fails by itself, in {@code LostBatches}.
 *
 * <p>Only a refusal needs a quorum, which confirms it. All reads select whole rows, because a read
 * repairs only the columns that it selects.
 */
public final class StreamSample {
  private static final Logger LOG = LoggerFactory.getLogger(StreamSample.class);

  private static final int MAX_STREAMS = 50;

  /** The sample ends when this many streams have events. */
  private static final int ENOUGH = 5;

  private final SetupRequests requests;
  private final String keyspace;
  private final Partitions partitions;

  // The reads follow one another, so these need no lock.
  private final Map<String, Long> lateWriteTimes = new HashMap<>();
  private final List<Throwable> failures = new ArrayList<>();
  private int withEvents;
  private int withoutEvents;
  private boolean hasStreams;

  private StreamSample(SetupRequests requests, CassandraSettings settings) {
    this.requests = requests;
    this.keyspace = settings.keyspace();
    this.partitions = new Partitions(settings.partitionSize());
  }

  /** Needs all columns of both tables. */
  public static CompletionStage<StreamSample> read(
      SetupRequests requests, CassandraSettings settings) {
    StreamSample sample = new StreamSample(requests, settings);
    return sample
        .readStreams()
        .thenCompose(streams -> Stages.oneByOne(streams, sample::look))
        .thenCompose(done -> sample.requireEvidence())
        .thenCompose(done -> sample.ruleOutTakeovers())
        .thenApply(done -> sample);
  }

  private CompletionStage<List<StoredStream>> readStreams() {
    return requests
        .rowsOfAnyReplica(StreamsTable.selectSome(keyspace, MAX_STREAMS))
        .thenApply(rows -> rows.stream().map(StoredStream::of).toList());
  }

  private CompletionStage<Void> look(StoredStream stream) {
    hasStreams = true;
    if (withEvents == ENOUGH || stream.owner().isEmpty()) {
      return completedFuture(null);
    }
    String id = stream.persistenceId();
    StreamOwnership row = stream.owner().get();
    return requests
        .rowsOfAnyReplica(EventsTable.selectNext(keyspace, id, partitions, row.deletedTo()))
        .thenAccept(events -> count(id, row, events))
        .exceptionally(failure -> {
          failures.add(Stages.unwrap(failure));
          LOG.info(
              "The write times of stream '{}' are not checked: {}",
              id,
              Stages.unwrap(failure).toString());
          return null;
        });
  }

  /**
   * Fails if failed reads have left the sample without events. But one unreadable stream must not
   * keep all nodes from starting.
   */
  private CompletionStage<Void> requireEvidence() {
    return withEvents == 0 && failures.size() > 1
        ? failedFuture(failures.get(0))
        : completedFuture(null);
  }

  private void count(String id, StreamOwnership row, List<Row> events) {
    if (events.isEmpty()) {
      // A birth comes with a first write. A claimed stream may never have had one.
      if (row.head() > row.deletedTo() || row.hasOnlyBirths()) {
        withoutEvents++;
      }
      return;
    }
    withEvents++;
    Row event = events.get(0);
    if (BatchRows.epoch(event) > row.epoch() && isKnownTo(row, event)) {
      lateWriteTimes.put(id, BatchRows.epoch(event));
    }
  }

  /** After a restore, a row may lack a later owner. That is for {@code repair --restored}. */
  private static boolean isKnownTo(StreamOwnership row, Row event) {
    UUID writer = HeaderColumns.read(event).writer();
    return EventRows.sequenceNr(event) <= row.head()
        || row.owners().stream().anyMatch(owner -> owner.writer().equals(writer));
  }

  /** A running node may have begun an epoch between the two reads, or a replica may lag. */
  private CompletionStage<Void> ruleOutTakeovers() {
    return Stages.oneByOne(
        List.copyOf(lateWriteTimes.keySet()),
        id ->
            requests
                .rows(StreamsTable.selectOne(keyspace, id))
                .thenAccept(rows -> {
                  if (rows.stream().map(StoredStream::of).noneMatch(this::isStillLate)) {
                    lateWriteTimes.remove(id);
                  }
                }));
  }

  private boolean isStillLate(StoredStream stream) {
    long writeTime = lateWriteTimes.getOrDefault(stream.persistenceId(), 0L);
    return stream.owner().filter(row -> writeTime > row.epoch()).isPresent();
  }

  /** The reason to refuse the keyspace, if it has lost its write times. */
  public Optional<String> lostWriteTimes() {
    if (2 * lateWriteTimes.size() <= withEvents) {
      return Optional.empty();
    }
    return Optional.of(
        ("the events of keyspace '%s' have lost their write times (%s of %s sampled streams, such as '%s'),"
                + " as after cqlsh's COPY or dsbulk. Holdfast needs them to tell which rows belong to a stream."
                + " Copy the original again into new tables: load a snapshot with sstableloader or `nodetool import`,"
                + " or run `holdfast copy` (docs/operations/recovery.md, \"Cloning a keyspace\")")
            .formatted(
                keyspace,
                lateWriteTimes.size(),
                withEvents,
                Collections.min(lateWriteTimes.keySet())));
  }

  boolean hasStreams() {
    return hasStreams;
  }

  /** Only a warning, because the first writes of all these streams may have failed. */
  Optional<String> missingEvents() {
    if (withEvents > 0 || withoutEvents < ENOUGH) {
      return Optional.empty();
    }
    return Optional.of(
        ("%s sampled streams of keyspace '%s' have no rows in the table events. If it was emptied, or left out of"
                + " a restore, appends will use their versions again: stop all nodes, and run `holdfast verify`")
            .formatted(withoutEvents, keyspace));
  }

  /** The reason to refuse the keyspace, if it has events but no stream. */
  CompletionStage<Optional<String>> missingStreams() {
    if (hasStreams) {
      return completedFuture(Optional.empty());
    }
    String refusal =
        "the table streams is empty, but the table events is not, so appends would overwrite events. Load streams from"
            + " the same backup, or rebuild it with `holdfast repair --restored --apply`";
    return requests
        .rowsOfAnyReplica("SELECT * FROM %s.events LIMIT 1".formatted(keyspace))
        // A stream's row is stored before its events, so it is read after them.
        .thenCompose(events ->
            events.isEmpty()
                ? completedFuture(false)
                : requests.rows(StreamsTable.selectSome(keyspace, 1)).thenApply(List::isEmpty))
        .thenApply(areMissing -> areMissing ? Optional.of(refusal) : Optional.empty());
  }
}

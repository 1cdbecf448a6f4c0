// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.feed.FeedWorld.Bug;
import io.holdfast.internal.feed.logs.FeedRange;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.offset.LogPositions;
import io.holdfast.internal.feed.paging.FeedRow;
import io.holdfast.internal.feed.selection.SeenStreams;
import io.holdfast.internal.feed.selection.SelectedEntry;
import io.holdfast.internal.feed.selection.WantedRow;
import io.holdfast.internal.feed.start.StreamGroups;
import io.holdfast.internal.feed.start.StreamReads;
import io.holdfast.internal.fence.SettledReads;
import io.holdfast.internal.fence.SettledStream;
import io.holdfast.internal.serialization.SerializedObject;
import io.holdfast.internal.writerlog.RegisteredWriter;
import io.holdfast.internal.writerlog.StoredBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.apache.pekko.util.ByteString;

/**
 * Runs the real {@link StreamReads} in a {@link FeedWorld}. It takes the place of {@link
 * StreamGroups}, with one stream in each group, and of the pages that read events.
 */
final class SimulatedScan {
  private static final EventRow.Content CONTENT =
      new EventRow.ActorEvent(new SerializedObject(1, "event", ByteString.emptyByteString()));

  /** Takes the events in their order. */
  interface Consumer {
    void deliver(String id, long sequenceNr, FeedOffset after);
  }

  private final FeedWorld world;
  private final SimulatedReader.Node node;
  private final Consumer consumer;

  /** Empty without {@link Bug#A_REBUILD_REWINDS_TO_A_REVOKED_BATCH}. */
  private final List<StoredBatch> rewindsTo = new ArrayList<>();

  SimulatedScan(FeedWorld world, SimulatedReader.Node node, Consumer consumer) {
    this.world = world;
    this.node = node;
    this.consumer = consumer;
  }

  /**
   * Returns the range that is left for the logs.
   *
   * @param wanted the streams, in the order of the alphabet
   */
  CompletionStage<FeedRange> read(FeedRange range, Set<String> wanted) {
    String first = requireNonNull(range.begin().streams()).persistenceId();
    CompletionStage<StreamReads> run =
        StreamReads.begin(
            node.process().storage,
            node.shared(),
            new StreamReads.Reader(range, FeedFilter.all(), new SeenStreams()));
    for (String id : wanted.stream().filter(one -> one.compareTo(first) >= 0).toList()) {
      run = run.thenCompose(reads -> read(reads, id).thenApply(done -> reads));
    }
    return run.thenCompose(StreamReads::rest)
        .thenApply(rest -> new FeedRange(rest.storeId(), rewound(rest.begin()), rest.end()));
  }

  private CompletionStage<Void> read(StreamReads reads, String id) {
    return scan(id)
        .thenCompose(stream -> reads.find(List.of(stream), (cause, interval) -> {}))
        .thenAccept(found -> {
          if (world.bug == Bug.A_REBUILD_REWINDS_TO_A_REVOKED_BATCH) {
            world.keyspace.revokedTail(id).ifPresent(rewindsTo::add);
          }
          List<FeedRow> read = new ArrayList<>();
          List<WantedRow> unread = new ArrayList<>();
          found.forEach(stream -> reads.add(stream, read, unread));
          read.forEach(event -> deliver(id, event.row().sequenceNr(), event.offset()));
          unread.forEach(row -> row.entries().forEach(part -> deliver(row, part)));
        });
  }

  /** A group finds the settled events of a stream, or nothing if Cassandra refuses it. */
  private CompletionStage<StreamGroups.Stream> scan(String id) {
    SettledReads reads = new SettledReads(node.process().storage);
    if (world.bug == Bug.A_REBUILD_LEAVES_OUT_A_BATCH_IN_DOUBT) {
      return reads.readBeforeLogs(id).thenApply(settled -> scanned(id, settled, true));
    }
    return world.random.nextBoolean()
        ? completedFuture(StreamGroups.Stream.unread(id))
        : reads.read(id).thenApply(settled -> scanned(id, settled, settled.complete()));
  }

  private static StreamGroups.Stream scanned(String id, SettledStream settled, boolean complete) {
    return new StreamGroups.Stream(
        id,
        new SettledStream(settled.deletedTo(), settled.sequenceNr(), complete, null, null),
        LongStream.rangeClosed(settled.deletedTo() + 1, settled.sequenceNr())
            .mapToObj(number -> new EventRow(id, number, 0, "", "", Set.of(), CONTENT, null))
            .toList());
  }

  private void deliver(WantedRow row, SelectedEntry part) {
    for (long next = part.fromSequenceNr(); next <= part.entry().lastSequenceNr(); next++) {
      deliver(part.entry().persistenceId(), next, row.offsetAfter(part, next));
    }
  }

  private void deliver(String id, long sequenceNr, FeedOffset after) {
    consumer.deliver(
        id,
        sequenceNr,
        rewindsTo.isEmpty()
            ? after
            : FeedPosition.of(rewound(FeedPosition.of(after).logPositions().orElseThrow())));
  }

  private LogPositions rewound(LogPositions positions) {
    LogPositions result = positions;
    for (StoredBatch batch : rewindsTo) {
      RegisteredWriter writer =
          world.keyspace.writers.stream()
              .filter(one -> one.id().equals(batch.writer()))
              .findAny()
              .orElseThrow();
      result =
          result.withLogFrom(
              writer.number(), batch.logPosition(), writer.end().orElse(Long.MAX_VALUE));
    }
    return result;
  }
}

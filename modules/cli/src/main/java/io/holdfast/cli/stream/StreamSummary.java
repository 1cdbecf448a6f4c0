// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import io.holdfast.cli.common.Answers;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.common.Plural;
import io.holdfast.cli.common.ShownOwner;
import io.holdfast.cli.common.Table;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.events.EventRow.StreamEvent;
import io.holdfast.internal.cassandra.events.KeptDeletions;
import io.holdfast.internal.cassandra.events.Partitions;
import io.holdfast.internal.entity.KeptEvents;
import io.holdfast.internal.entity.StreamProperties;
import io.holdfast.internal.fence.SettledStream;
import io.holdfast.internal.fence.StreamOwnership;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Information about a stream without its events.
 *
 * @param firstVersion the lowest version that can be read; one above the version if there is none
 * @param complete whether the version includes all acknowledged events. If not, a node is taking
 *     the stream over
 * @param maxCount the number of events that the stream keeps; null for all
 * @param maxAgeSeconds the time for which the stream keeps an event; null for ever
 * @param partitions the number of partitions between the first and the last event
 * @param owner the present owner
 * @param lastEvent null if it is deleted, or if its number belongs to a rejected event
 */
record StreamSummary(
    String stream,
    long version,
    long firstVersion,
    boolean complete,
    boolean closed,
    @Nullable Long maxCount,
    @Nullable Long maxAgeSeconds,
    long partitions,
    ShownOwner owner,
    @Nullable LastEvent lastEvent) {
  /**
   * @param id null for an event of another persistent actor
   */
  record LastEvent(String type, @Nullable String id, Instant recordedAt) {
    static LastEvent of(EventRow row) {
      return new LastEvent(
          row.type(),
          row.content() instanceof StreamEvent stream ? stream.data().id() : null,
          Instant.ofEpochMilli(row.timestampMillis()));
    }
  }

  /** The answer that the stream's owner would give. */
  static StreamReply.Info info(SettledStream settled) {
    StreamProperties properties = StreamProperties.of(settled.properties());
    // A persistent actor's deletion may keep its rows for the feed, and is then recorded only in
    // the properties. KeptDeletions raises both numbers to the end of such a deletion.
    long version = KeptDeletions.usedTo(settled.sequenceNr(), settled.properties());
    long deletedTo = KeptDeletions.deletedTo(settled.deletedTo(), settled.properties());
    return properties.info(version, deletedTo, settled.truncation());
  }

  static StreamSummary read(LocalNode node, String streamId, StreamOwnership row) {
    SettledStream settled = node.settled(streamId);
    StreamReply.Info info = info(settled);
    StreamMetadata metadata = info.metadata();
    long version = info.version();
    long first = KeptEvents.firstVersion(info);
    Partitions partitions = node.reads().keyspace().partitions();
    // An estimate: an event lies one partition before its highest if its batch began there.
    long partitionCount =
        info.exists() ? partitions.highestOf(version) - partitions.highestOf(first) + 1 : 0;
    ShownOwner.Writers writers = ShownOwner.Writers.read(node.reads());
    return new StreamSummary(
        streamId,
        version,
        first,
        settled.complete(),
        info.closed(),
        metadata.maxCount().isPresent() ? (Long) metadata.maxCount().getAsLong() : null,
        metadata.maxAge().map(Duration::toSeconds).orElse(null),
        partitionCount,
        writers.owner(row.owner(), row.epoch()),
        info.exists()
            ? Answers.get(node.events().find(streamId, version)).map(LastEvent::of).orElse(null)
            : null);
  }

  void print(PrintWriter out) {
    new Table()
        .row("Stream", stream)
        .row(
            "Version", complete ? version : version + ", or more: a node is taking the stream over")
        .row("First version", firstVersion)
        .row("Closed", closed ? "yes" : "no")
        .row("Keeps", kept())
        .row("Partitions", partitions)
        .row("Owner", owner.name())
        .row("  since", owner.since())
        .row("Last event", lastEvent == null ? null : lastEvent.type())
        .row("  recorded", lastEvent == null ? null : lastEvent.recordedAt())
        .row("  id", lastEvent == null ? null : lastEvent.id())
        .print(out);
  }

  private String kept() {
    String events = maxCount == null ? "all events" : "the last " + Plural.of(maxCount, "event");
    return maxAgeSeconds == null
        ? events
        : String.format(Locale.ROOT, "%s, for %,d s", events, maxAgeSeconds);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import io.holdfast.cli.common.LogEnds;
import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.subscriptions.InstanceRow.Progress;
import io.holdfast.internal.cassandra.subscriptions.SubscriptionRow;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.writerlog.RegisteredWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds durable subscriptions whose offsets are beyond the writer logs. An offset has a position in
 * each log. For example, a subscription has read a log up to row 90, but a restored backup has only
 * 70 rows. Such a subscription would miss events.
 */
final class SubscriptionPass {
  private final Reads reads;
  private final Findings findings;

  SubscriptionPass(Reads reads, Findings findings) {
    this.reads = reads;
    this.findings = findings;
  }

  /** A pass of one part. It repeats {@link #find} for a moment, to rule out writes in flight. */
  Pass subscriptions() {
    return new Pass(
        "Subscriptions",
        1,
        index -> findings.addAll(reads.confirm(List.of(this), SubscriptionPass::find)));
  }

  /** The place that an instance has stored, as a string. */
  private record Place(String subscription, int instance, String offset) {}

  /** Reads the offsets before the logs. Logs only grow, so a valid offset is never beyond them. */
  private List<Finding> find() {
    List<Place> places = new ArrayList<>();
    reads
        .get(KeyspaceReader::readSubscriptions)
        .forEach((name, subscription) -> {
          for (int instance = 0; instance < subscription.instances(); instance++) {
            places.add(new Place(name, instance, offset(name, subscription, instance)));
          }
        });
    if (places.isEmpty()) {
      return List.of();
    }
    Logs logs = new Logs(reads.get(KeyspaceReader::readWriters));
    return places.stream()
        .filter(place -> logs.endBefore(place.offset()))
        .map(place ->
            new Finding(
                FindingKind.OFFSET_BEYOND_LOG,
                place.subscription(),
                0,
                0,
                "instance %s at %s".formatted(place.instance(), place.offset())))
        .toList();
  }

  /** The instance's stored offset. One from before the last reset or rescaling does not count. */
  private String offset(String name, SubscriptionRow subscription, int instance) {
    return reads
        .get(keyspace -> keyspace.readInstance(name, instance))
        .flatMap(row -> Optional.ofNullable(row.progress()))
        .filter(progress -> progress.generation().equals(subscription.generation()))
        .map(Progress::offset)
        .orElse(subscription.beginsAt());
  }

  /** The writer logs. The end of each is read once, when an offset names the log. */
  private final class Logs {
    private final Map<Long, RegisteredWriter> writers = new HashMap<>();
    private final Map<Long, Long> ends = new HashMap<>();
    private long highestWriterNumber;

    Logs(List<RegisteredWriter> all) {
      for (RegisteredWriter writer : all) {
        writers.put(writer.number(), writer);
        highestWriterNumber = Math.max(highestWriterNumber, writer.number());
      }
    }

    boolean endBefore(String offset) {
      try {
        return FeedPosition.of(FeedOffset.parse(offset))
            .checkedFor(reads.keyspace().storeId().orElse(""))
            .isBeyond(highestWriterNumber, number -> ends.computeIfAbsent(number, this::readEnd));
      } catch (IllegalArgumentException e) {
        return true; // an offset of another store, or none at all
      }
    }

    private long readEnd(long number) {
      RegisteredWriter writer = writers.get(number);
      return writer == null ? 0 : LogEnds.readStored(reads, writer);
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.copy;

import io.holdfast.cli.common.Answers;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.subscription.operations.Interest;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.stream.javadsl.Sink;

/**
 * The events that a subscription has not handled: those after its offsets, and the parked ones. An
 * event is parked before the offset after it is stored, so the offsets are read first.
 */
record Backlog(LocalNode node, String name, Subscription row) {
  /** The most events after the offsets. A copy parks them, and replays them one by one. */
  static final int MAX_EVENTS = 10_000;

  private record Event(String streamId, long version) {}

  /** All as parked events; empty if too many follow the offsets. Blocks. */
  Optional<List<ParkedEvent>> read() {
    Set<Event> ahead = new LinkedHashSet<>();
    Interest interest = Interest.of(row);
    for (int instance = 0; instance < row.instances(); instance++) {
      SliceRange slices = InstanceSlices.slicesOf(instance, row.instances());
      FeedOffset offset =
          row.offsetOf(instance, Answers.get(node.subscriptions().progress(name, instance)));
      for (FeedFilter filter : interest.filtersIn(slices)) {
        ahead.addAll(after(InstanceSlices.within(offset, slices), filter, interest));
        if (ahead.size() > MAX_EVENTS) {
          return Optional.empty();
        }
      }
    }
    List<ParkedEvent> all =
        new ArrayList<>(Answers.get(new ParkedRows(node.subscriptions(), name, row).withRetried()));
    all.forEach(parked -> ahead.remove(new Event(parked.streamId(), parked.version())));
    for (Event event : ahead) {
      all.add(
          new ParkedEvent(
              InstanceSlices.instanceOf(event.streamId(), row.instances()),
              event.streamId(),
              event.version(),
              FeedOffset.beginning(),
              /* attempts= */ 0,
              "was not yet handled when the keyspace was copied",
              Instant.now(),
              /* generation= */ SubscriptionStore.newOwner()));
    }
    return Optional.of(all);
  }

  private List<Event> after(FeedOffset offset, FeedFilter filter, Interest interest) {
    return Answers.get(
        node.feed()
            .readAll(filter, offset)
            .filter(interest::mayGet)
            .map(item -> new Event(item.streamId(), item.event().version()))
            .take(MAX_EVENTS + 1L)
            .runWith(Sink.seq(), node.system()),
        Answers.NO_TIMEOUT);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kafka;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.ForwardingEventStore;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import java.util.function.UnaryOperator;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/** A wrapper that may change payloads, and copies the events of the feed without their subjects. */
final class Copying extends ForwardingEventStore {
  private final UnaryOperator<Object> change;

  Copying(EventStore store, UnaryOperator<Object> change) {
    super(store);
    this.change = change;
  }

  @Override
  public ForwardingEventStore withDelegate(EventStore view) {
    return new Copying(view, change);
  }

  @Override
  public Source<FeedEvent, NotUsed> subscribeAll(FeedFilter filter, FeedOffset from) {
    return super.subscribeAll(filter, from)
        .map(item -> new FeedEvent(copy(item.event()), item.offset(), item.last()));
  }

  private StreamDomainEvent<?> copy(StreamDomainEvent<?> event) {
    return new StreamDomainEvent<>(
        event.id(),
        event.streamId(),
        event.type(),
        event.version(),
        event.timestamp(),
        change.apply(event.payload()),
        event.metadata());
  }
}

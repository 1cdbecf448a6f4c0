// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kafka;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.subscription.FeedBatchHandler;
import io.holdfast.internal.subscription.handler.FailedEventException;
import io.holdfast.internal.subscription.handler.HandlerException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * The handler of a publisher's subscription. If it fails at an event, Kafka has the records of all
 * earlier ones, and the failure says so. Thread-safe.
 *
 * @param wrapped {@code null} if the events come with their stored contents
 */
record Publishing(
    Records records, ActorContents actors, @Nullable WrappedEvents wrapped, Sender sender)
    implements FeedBatchHandler {
  /** Look-ups begin with this many events and then double, so an early failure wastes few reads. */
  private static final int FIRST_LOOK_UP = 64;

  @Override
  public CompletionStage<?> handle(List<FeedEvent> events) throws InterruptedException {
    List<Sender.Outgoing> batch = new ArrayList<>(events.size());
    try {
      convertAll(events, batch);
    } catch (FailedEventException e) {
      sender.send(batch);
      throw e;
    }
    sender.send(batch);
    return completedFuture(events);
  }

  private void convertAll(List<FeedEvent> events, List<Sender.Outgoing> batch)
      throws InterruptedException {
    UnaryOperator<StreamDomainEvent<?>> contents = actors::resolve;
    int lookedUp = 0;
    for (int i = 0; i < events.size(); i++) {
      if (wrapped != null && i == lookedUp) {
        lookedUp = Math.min(events.size(), 2 * i + FIRST_LOOK_UP);
        contents = wrapped.lookUp(events.subList(i, lookedUp));
      }
      StreamDomainEvent<?> event = events.get(i).event();
      try {
        event = contents.apply(event);
        for (ProducerRecord<String, byte[]> record : records.of(event)) {
          batch.add(new Sender.Outgoing(i, event, record));
        }
      } catch (RuntimeException e) {
        // The subscription withholds the message only if it sees the subject.
        boolean hasLostSubject = event.subject() != null && events.get(i).event().subject() == null;
        throw new FailedEventException(i, hasLostSubject ? HandlerException.withheld(e) : e);
      }
    }
  }

  /** Any partition may have records of the subject, and Kafka orders only within a partition. */
  void announceErasure(String subject) throws InterruptedException {
    sender.broadcast(
        records.erasureTopics(), (topic, partition) -> records.erasure(subject, topic, partition));
  }
}

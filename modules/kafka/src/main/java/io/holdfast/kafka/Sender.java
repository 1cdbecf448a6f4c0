// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kafka;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.subscription.FeedBatchHandler;
import io.holdfast.serialization.SerializationException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a batch of events, and returns when Kafka has all of them. Thread-safe.
 *
 * <p>The idempotent producer keeps the order through its own retries. But when it gives a record
 * up, because the record is too large for the topic or has timed out, it goes on with the next one.
 * Version 3 of a stream would then overtake version 2. So only one request is in flight, and the
 * first failure closes the producer from its callback, before it can send another request. Each
 * partition then has a prefix of the records that were meant for it.
 */
final class Sender implements FeedBatchHandler {
  private static final Logger LOG = LoggerFactory.getLogger(Sender.class);
  private static final long FIRST_BACKOFF_MILLIS = 200;
  private static final long MAX_BACKOFF_MILLIS = 10_000;

  private final String topic;
  private final Records records;
  private final Producers producers;
  private final boolean mayPark;

  /**
   * @param mayPark whether the subscription parks an event after some failures. An outage is no
   *     fault of the event, so the call then does not fail, but retries by itself
   */
  Sender(String topic, Records records, Producers producers, boolean mayPark) {
    this.topic = topic;
    this.records = records;
    this.producers = producers;
    this.mayPark = mayPark;
  }

  private record Outgoing(StreamDomainEvent<?> event, ProducerRecord<String, byte[]> record) {}

  private record Failure(Outgoing outgoing, Exception cause) {}

  @Override
  public CompletionStage<?> handle(List<FeedEvent> events) throws InterruptedException {
    List<Outgoing> batch =
        events.stream().map(next -> new Outgoing(next.event(), records.of(next.event()))).toList();
    for (long millis = FIRST_BACKOFF_MILLIS; ; millis = Math.min(2 * millis, MAX_BACKOFF_MILLIS)) {
      try {
        send(batch);
        return completedFuture(events);
      } catch (KafkaException e) {
        if (!mayPark || e instanceof InterruptException || producers.hasEnded()) {
          throw e;
        }
        LOG.warn("Events for topic '{}' wait, and are sent again in {} ms", topic, millis, e);
        Thread.sleep(millis);
      }
    }
  }

  private void send(List<Outgoing> batch) throws InterruptedException {
    AtomicReference<Failure> firstFailure = new AtomicReference<>();
    Producer<String, byte[]> producer = producers.take();
    boolean isSent = false;
    try {
      sendWith(producer, batch, firstFailure);
      isSent = firstFailure.get() == null;
    } catch (KafkaException | IllegalStateException e) {
      if (firstFailure.get() == null) { // Otherwise it only says that the producer is closed.
        throw e;
      }
    } finally {
      if (isSent) {
        producers.giveBack(producer);
      } else {
        producers.discard(producer);
      }
    }
    Failure failure = firstFailure.get();
    if (failure != null) {
      throw explain(failure);
    }
  }

  private void sendWith(
      Producer<String, byte[]> producer,
      List<Outgoing> batch,
      AtomicReference<Failure> firstFailure)
      throws InterruptedException {
    Semaphore answers = new Semaphore(0);
    for (Outgoing next : batch) {
      var unused =
          producer.send(
              next.record(),
              (stored, cause) -> {
                try {
                  if (cause != null && firstFailure.compareAndSet(null, new Failure(next, cause))) {
                    producers.discard(producer); // Closes it at once.
                  }
                } finally {
                  // A failure ends the wait for all answers.
                  answers.release(cause == null ? 1 : batch.size());
                }
              });
    }
    // The flush ends the producer's lingering. It may return early if a batch had to be split.
    producer.flush();
    answers.acquire(batch.size());
  }

  /**
   * The exception for a failed record. If the record itself is at fault, it is
   * <em>unpublishable</em>: the exception asks the subscription to park the event. Any other
   * failure is a {@link KafkaException}, which is retried.
   *
   * <p>If an event has a subject, Holdfast hides the messages of its failures, because they could
   * quote personal data. These messages quote none, so they are marked as a <em>summary</em>, which
   * stays visible.
   */
  private RuntimeException explain(Failure failure) {
    Exception cause = failure.cause();
    String event = Records.name(failure.outgoing().event());
    if (cause instanceof RecordTooLargeException || cause instanceof RecordBatchTooLargeException) {
      return Records.unpublishable(
          "%s is too large for topic '%s'. Its record has %s bytes; raise the producer's max.request.size and the topic's max.message.bytes above that. Kafka says: %s"
              .formatted(
                  event, topic, Records.size(failure.outgoing().record()), cause.getMessage()));
    } else if (cause instanceof InvalidRecordException) {
      return Records.unpublishable(
          "topic '%s' refuses %s: %s".formatted(topic, event, cause.getMessage()));
    }
    String message = "%s has not reached topic '%s': %s".formatted(event, topic, cause);
    return new KafkaException(message, SerializationException.withSummary(message));
  }
}

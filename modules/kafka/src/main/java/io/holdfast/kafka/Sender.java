// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kafka;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.subscription.ParkEventException;
import io.holdfast.internal.subscription.handler.FailedEventException;
import io.holdfast.serialization.SerializationException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends records, and returns when Kafka has all of them. Thread-safe.
 *
 * @param mayPark whether the subscription parks an event after some failures. An outage is no fault
 *     of the event, so the call then does not fail, but retries by itself
 */
record Sender(Producers producers, boolean mayPark) {
  private static final Logger LOG = LoggerFactory.getLogger(Sender.class);
  private static final long FIRST_BACKOFF_MILLIS = 200;
  private static final long MAX_BACKOFF_MILLIS = 10_000;

  /** A record, and the position of its event in the handler's batch. */
  record Outgoing(
      int position, StreamDomainEvent<?> event, ProducerRecord<String, byte[]> record) {}

  /**
   * Sends the records of a batch. A further attempt leaves out those that Kafka has acknowledged.
   *
   * @throws FailedEventException if Kafka has the records of all events before the failed one
   */
  void send(List<Outgoing> batch) throws InterruptedException {
    List<Outgoing> pending = batch;
    FailedEventException tooLarge = null;
    long millis = FIRST_BACKOFF_MILLIS;
    while (!pending.isEmpty()) {
      List<Outgoing> sent = pending;
      var attempt = new Transmission(producers, sent.stream().map(Outgoing::record).toList());
      Transmission.Failure failure = attempt.run();
      pending =
          IntStream.range(0, sent.size())
              .filter(i -> !attempt.isAcknowledged(i))
              .mapToObj(sent::get)
              .toList();
      if (pending.isEmpty() || !(failure instanceof Transmission.Refused refused)) {
        continue;
      }
      Outgoing failed = sent.get(refused.index());
      RuntimeException reason = explain(failed, refused.cause());
      if (refused.cause() instanceof RecordTooLargeException) {
        tooLarge = new FailedEventException(failed.position(), reason);
        pending = pending.stream().filter(next -> next.position() < failed.position()).toList();
      } else if (reason instanceof ParkEventException) {
        throw reason; // Kafka has refused a whole batch, so the subscription must find the event.
      } else if (!mayPark
          || refused.cause() instanceof InterruptException
          || producers.hasEnded()) {
        throw new FailedEventException(pending.get(0).position(), reason);
      } else {
        LOG.warn(
            "Events for topic '{}' wait, and are sent again in {} ms",
            failed.record().topic(),
            millis,
            reason);
        Thread.sleep(millis);
        millis = Math.min(2 * millis, MAX_BACKOFF_MILLIS);
      }
    }
    if (tooLarge != null) {
      throw tooLarge;
    }
  }

  /** Sends one record to each partition of some topics, in one attempt. */
  void broadcast(
      Set<String> topics, BiFunction<String, Integer, ProducerRecord<String, byte[]>> record)
      throws InterruptedException {
    for (String topic : topics) {
      var records =
          IntStream.range(0, partitionsOf(topic)).mapToObj(i -> record.apply(topic, i)).toList();
      // A batch of one record is never split.
      if (new Transmission(producers, records).run() instanceof Transmission.Refused refused) {
        throw outage("the announcement", topic, refused.cause());
      }
    }
  }

  /** Asks the brokers, because a producer may not know yet of partitions that were added. */
  private int partitionsOf(String topic) throws InterruptedException {
    try {
      var described = producers.admin().describeTopics(List.of(topic)).allTopicNames().get();
      return requireNonNull(described.get(topic)).partitions().size();
    } catch (KafkaException | ExecutionException e) {
      throw outage("the announcement", topic, e);
    }
  }

  /**
   * The exception for a failed record. If the record itself is at fault, it is unpublishable: the
   * exception asks the subscription to park the event. Any other failure is a {@link
   * KafkaException}, which is retried.
   *
   * <p>If an event has a subject, Holdfast hides the messages of its failures, because they could
   * quote personal data. These messages quote none, so they are marked as a summary, which stays
   * visible.
   */
  private static RuntimeException explain(Outgoing failed, Exception cause) {
    String event = Records.name(failed.event());
    String topic = failed.record().topic();
    if (cause instanceof RecordTooLargeException || cause instanceof RecordBatchTooLargeException) {
      return Records.unpublishable(
          "%s is too large for topic '%s'. Its record has %s bytes; raise the producer's max.request.size and the topic's max.message.bytes above that. Kafka says: %s"
              .formatted(event, topic, BinaryMode.size(failed.record()), cause.getMessage()));
    } else if (cause instanceof InvalidRecordException) {
      return Records.unpublishable(
          "topic '%s' refuses %s: %s".formatted(topic, event, cause.getMessage()));
    }
    return outage(event, topic, cause);
  }

  private static KafkaException outage(String what, String topic, Exception cause) {
    String reason = cause.getCause() == null ? cause.toString() : cause + ": " + cause.getCause();
    String message = "%s has not reached topic '%s': %s".formatted(what, topic, reason);
    return new KafkaException(message, SerializationException.withSummary(message));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kafka;

import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.pekko.actor.Cancellable;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to send some records, with one producer.
 *
 * <p>The idempotent producer keeps the order through its own retries. But when it gives a record
 * up, because the record is too large for the topic or has timed out, it goes on with the next one.
 * Version 3 of a stream would then overtake version 2. So only one request is in flight, and the
 * first failure closes the producer from its callback, before it can send another request. Each
 * partition then has a prefix of the records that were meant for it.
 *
 * <p>If a batch is larger than the topic allows, the producer splits it. Older clients, such as
 * 3.9, split it by {@code batch.size} again, and so resend the same batch until it expires
 * (KAFKA-8350). Only their metrics show that. The attempt then ends, and the next producer makes
 * smaller batches.
 */
final class Transmission {
  private static final Duration SPLIT_CHECK_INTERVAL = Duration.ofMillis(100);

  sealed interface Failure {}

  /** Kafka has not taken the record at an index. */
  record Refused(int index, Exception cause) implements Failure {}

  record BatchesTooLarge() implements Failure {}

  private final Producers producers;
  private final List<ProducerRecord<String, byte[]>> records;
  private final AtomicReference<Failure> firstFailure = new AtomicReference<>();
  private final CountDownLatch end = new CountDownLatch(1);

  // All guarded by this.
  private final BitSet acknowledged = new BitSet();
  private int answers;
  private int answersAtCheck = -1;
  private double splitsAtCheck;

  /** There must be at least one record. */
  Transmission(Producers producers, List<ProducerRecord<String, byte[]>> records) {
    this.producers = producers;
    this.records = records;
  }

  /** Returns the first failure; {@code null} if Kafka has all records. */
  @Nullable Failure run() throws InterruptedException {
    try {
      sendWith(producers.take());
    } catch (KafkaException | IllegalStateException e) {
      // After another failure, it only says that the producer is closed.
      firstFailure.compareAndSet(null, new Refused(0, e));
    }
    return firstFailure.get();
  }

  synchronized boolean isAcknowledged(int index) {
    return acknowledged.get(index);
  }

  private void sendWith(Producer<String, byte[]> producer) throws InterruptedException {
    Cancellable checks = producers.every(SPLIT_CHECK_INTERVAL, () -> checkSplits(producer));
    boolean isSent = false;
    try {
      for (int i = 0; i < records.size(); i++) {
        int index = i;
        var _ =
            producer.send(
                records.get(i),
                (stored, cause) -> {
                  if (cause == null) {
                    acknowledge(index);
                  } else if (firstFailure.compareAndSet(null, new Refused(index, cause))) {
                    abort(producer);
                  }
                });
      }
      // The flush ends the producer's lingering. It may return early if a batch had to be split.
      producer.flush();
      end.await();
      isSent = firstFailure.get() == null;
    } finally {
      checks.cancel();
      if (isSent) {
        producers.giveBack(producer);
      } else {
        producers.discard(producer);
      }
    }
  }

  private synchronized void acknowledge(int index) {
    acknowledged.set(index);
    if (++answers == records.size()) {
      end.countDown();
    }
  }

  private void abort(Producer<String, byte[]> producer) {
    try {
      producers.discard(producer); // Closes it at once.
    } finally {
      end.countDown();
    }
  }

  private void checkSplits(Producer<String, byte[]> producer) {
    double splits =
        producer.metrics().values().stream()
            .filter(metric -> metric.metricName().name().equals("batch-split-total"))
            .mapToDouble(metric -> (Double) metric.metricValue())
            .sum();
    if (failsBySplitting(producer, splits)) {
      abort(producer);
    }
  }

  /** Decides under the lock, so it never closes a producer that has been given back. */
  private synchronized boolean failsBySplitting(Producer<String, byte[]> producer, double splits) {
    boolean isStuck =
        answers < records.size() && answers == answersAtCheck && splits > splitsAtCheck;
    answersAtCheck = answers;
    splitsAtCheck = splits;
    if (isStuck) {
      producers.shrinkBatchesOf(producer);
    }
    return isStuck && firstFailure.compareAndSet(null, new BatchesTooLarge());
  }
}

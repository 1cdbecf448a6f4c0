// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kafka;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lends a producer to each call of the handler. A failure closes the producer, so calls that shared
 * one would fail together. Thread-safe.
 */
final class Producers {
  /** Unused producers are closed, because a subscription may stop without telling its handler. */
  private static final Duration SWEEP_INTERVAL = Duration.ofMinutes(5);

  private static final Logger LOG = LoggerFactory.getLogger(Producers.class);
  private static final String BATCH_SIZE = "batch.size";
  private static final AtomicLong NUMBERS = new AtomicLong();

  private final ActorSystem<?> system;
  private final Map<String, Object> settings;

  // All guarded by this.
  private final Map<Producer<String, byte[]>, Integer> open = new HashMap<>(); // with batch sizes
  private final Deque<Producer<String, byte[]>> idle = new ArrayDeque<>();
  private final Set<Producer<String, byte[]>> usedSinceSweep = new HashSet<>();
  private @Nullable Admin admin;
  private int batchBytes;
  private boolean isSweeping;
  private boolean hasEnded;

  Producers(ActorSystem<?> system, Map<String, Object> settings) {
    this.system = system;
    this.settings = settings;
    this.batchBytes = configuredBatchBytes();
    system.getWhenTerminated().thenRun(this::end);
  }

  /** A producer that the caller must give back or discard. */
  Producer<String, byte[]> take() {
    synchronized (this) {
      if (!idle.isEmpty()) {
        return idle.pop();
      }
    }
    int bytes = batchBytes();
    Map<String, Object> own = withOwnClientId();
    own.put(BATCH_SIZE, bytes);
    Producer<String, byte[]> producer = new KafkaProducer<>(own);
    synchronized (this) {
      if (!hasEnded) {
        open.put(producer, bytes);
        return producer;
      }
    }
    discard(producer);
    throw new IllegalStateException("the actor system has terminated");
  }

  synchronized void giveBack(Producer<String, byte[]> producer) {
    if (!hasEnded) {
      idle.push(producer);
      usedSinceSweep.add(producer);
      sweepLater();
    }
  }

  /** Closes a producer at once. It sends nothing more, and its unfinished records fail. */
  void discard(Producer<String, byte[]> producer) {
    synchronized (this) {
      open.remove(producer);
    }
    producer.close(Duration.ZERO);
  }

  /** A shared client for the metadata of topics. It is closed with the last producer. */
  synchronized Admin admin() {
    if (hasEnded) {
      throw new IllegalStateException("the actor system has terminated");
    } else if (admin == null) {
      admin = Admin.create(withOwnClientId());
    }
    return admin;
  }

  private synchronized void closeUnusedAdmin() {
    if (admin != null && open.isEmpty()) {
      admin.close(Duration.ZERO);
      admin = null;
    }
  }

  /** Kafka names its metrics by this id. */
  private Map<String, Object> withOwnClientId() {
    Map<String, Object> own = new HashMap<>(settings);
    own.put(
        "client.id", own.getOrDefault("client.id", "holdfast") + "-" + NUMBERS.incrementAndGet());
    return own;
  }

  private int configuredBatchBytes() {
    return Integer.parseInt(String.valueOf(settings.get(BATCH_SIZE)).strip());
  }

  private synchronized int batchBytes() {
    return batchBytes;
  }

  /** Gives new producers at most half the batch size of this one, until the next sweep. */
  synchronized void shrinkBatchesOf(Producer<String, byte[]> producer) {
    Integer refused = open.get(producer);
    if (refused != null && refused / 2 < batchBytes) {
      batchBytes = refused / 2;
      LOG.warn(
          "Kafka refuses batches of up to {} bytes, so the publisher tries {}. To avoid this, set batch.size to at most the topic's max.message.bytes",
          refused,
          batchBytes);
    }
  }

  /** Repeats a task, which may block. */
  Cancellable every(Duration interval, Runnable task) {
    return system
        .scheduler()
        .scheduleWithFixedDelay(
            interval, interval, task, system.dispatchers().lookup(DispatcherSelector.blocking()));
  }

  synchronized boolean hasEnded() {
    return hasEnded;
  }

  private synchronized void sweepLater() {
    if (!isSweeping && !idle.isEmpty()) {
      isSweeping = true;
      system
          .scheduler()
          .scheduleOnce(
              SWEEP_INTERVAL,
              this::sweep,
              system.dispatchers().lookup(DispatcherSelector.blocking()));
    }
  }

  private void sweep() {
    List<Producer<String, byte[]>> unused;
    synchronized (this) {
      unused = idle.stream().filter(producer -> !usedSinceSweep.contains(producer)).toList();
      idle.removeAll(unused);
      usedSinceSweep.clear();
      batchBytes = configuredBatchBytes(); // The limit of a topic may have been raised.
      isSweeping = false;
    }
    unused.forEach(this::discard);
    closeUnusedAdmin();
    sweepLater();
  }

  private void end() {
    List<Producer<String, byte[]>> all;
    synchronized (this) {
      hasEnded = true;
      all = new ArrayList<>(open.keySet());
      idle.clear();
    }
    all.forEach(this::discard);
    closeUnusedAdmin();
  }
}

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
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/**
 * Lends a producer to each call of the handler. A failure closes the producer, so calls that shared
 * one would fail together. Thread-safe.
 */
final class Producers {
  /** Unused producers are closed, because a subscription may stop without telling its handler. */
  private static final Duration SWEEP_INTERVAL = Duration.ofMinutes(5);

  private static final AtomicLong NUMBERS = new AtomicLong();

  private final ActorSystem<?> system;
  private final Map<String, Object> settings;

  // All guarded by this.
  private final Set<Producer<String, byte[]>> open = new HashSet<>();
  private final Deque<Producer<String, byte[]>> idle = new ArrayDeque<>();
  private final Set<Producer<String, byte[]>> usedSinceSweep = new HashSet<>();
  private boolean isSweeping;
  private boolean hasEnded;

  Producers(ActorSystem<?> system, Map<String, Object> settings) {
    this.system = system;
    this.settings = settings;
    system.getWhenTerminated().thenRun(this::end);
  }

  /** A producer that the caller must give back or discard. */
  Producer<String, byte[]> take() {
    synchronized (this) {
      if (!idle.isEmpty()) {
        return idle.pop();
      }
    }
    Map<String, Object> own = new HashMap<>(settings);
    // Kafka names its metrics by this id.
    own.put(
        "client.id", own.getOrDefault("client.id", "holdfast") + "-" + NUMBERS.incrementAndGet());
    Producer<String, byte[]> producer = new KafkaProducer<>(own);
    synchronized (this) {
      if (!hasEnded) {
        open.add(producer);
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
      isSweeping = false;
    }
    unused.forEach(this::discard);
    sweepLater();
  }

  private void end() {
    List<Producer<String, byte[]>> all;
    synchronized (this) {
      hasEnded = true;
      all = new ArrayList<>(open);
      idle.clear();
    }
    all.forEach(this::discard);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import io.holdfast.chaos.app.Reply;
import io.holdfast.chaos.history.HistoryWriter;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Records what a consumer is given, in whatever application it runs, and knows how far it has come.
 * Thread-safe.
 */
final class ConsumerLog implements AppProcess.ConsumerListener {
  private final String name;
  private final String kind;
  private final String prefix;
  private final HistoryWriter history;
  private final long began = System.nanoTime();
  private final Map<String, Long> versions = new HashMap<>();
  private Lag lag;
  private long delivered;
  private long received;
  private boolean ended;

  /**
   * Begins with a consumer's first start.
   *
   * @param prefix of the streams that it is given
   */
  ConsumerLog(String name, String kind, String prefix, Lag lag, HistoryWriter history) {
    this.name = name;
    this.kind = kind;
    this.prefix = prefix;
    this.lag = lag;
    this.history = history;
    startAgain();
  }

  String name() {
    return name;
  }

  /** It goes on after all that it was given. */
  synchronized void startAgain() {
    history.startConsumer(name, kind, prefix, delivered);
  }

  @Override
  public synchronized Duration delivered(Reply.Delivery delivery) {
    if (ended) {
      return Duration.ZERO;
    }
    for (Reply.Item item : delivery.items()) {
      delivered = history.deliver(name, item.stream(), item.event().version(), item.event().id());
      long version = item.event().version();
      if (version > versions.getOrDefault(item.stream(), 0L)) {
        versions.put(item.stream(), version);
        received++;
      }
    }
    return lag.waitAt(Duration.ofNanos(System.nanoTime() - began));
  }

  @Override
  public synchronized void finished() {
    if (!ended) {
      history.finished(name);
    }
  }

  @Override
  public synchronized void expired() {
    if (!ended) {
      history.expired(name);
    }
  }

  /** It does not stand still again. */
  synchronized void endLag() {
    lag = new Lag(Duration.ZERO, 0);
  }

  /** One that keeps its place itself goes on elsewhere by itself. */
  @Override
  public void ended(String reason) {}

  synchronized boolean hasEnded() {
    return ended;
  }

  /** How many events it was given, without duplicates. */
  synchronized long received() {
    return received;
  }

  /** Whether it was given each of its streams up to that version. */
  synchronized boolean hasAll(Map<String, Long> last) {
    return last.entrySet().stream()
        .filter(entry -> entry.getKey().startsWith(prefix))
        // The empty prefix stands for all events, but not for states.
        .filter(entry -> !prefix.isEmpty() || !entry.getKey().startsWith(StateClient.PREFIX))
        .allMatch(entry -> versions.getOrDefault(entry.getKey(), 0L) >= entry.getValue());
  }

  /** Ignores all further deliveries. */
  synchronized void end() {
    ended = true;
  }

  /** It has come to the end of what there is. */
  synchronized void endCaughtUp() {
    end();
    history.caughtUp(name);
  }
}

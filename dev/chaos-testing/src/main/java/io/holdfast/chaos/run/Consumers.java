// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import io.holdfast.chaos.app.DurableConsumers;
import io.holdfast.chaos.app.FailingSubscription;
import io.holdfast.chaos.app.Request;
import io.holdfast.chaos.history.HistoryWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The consumers of a run: readers of the feed and of durable states, two durable subscriptions, and
 * a projection.
 */
final class Consumers implements AutoCloseable {
  /** The ids of all streams begin so, and those of actors do not. */
  static final String STREAMS = "stream-";

  private static final int POLL_MILLIS = 200;

  /** Consumers that get nothing new for this long have come to a halt. */
  private static final Duration HALT = Duration.ofMinutes(4);

  private final HistoryWriter history;
  private final ConsumerLog reader;
  private final ConsumerLog subscription;
  private final ConsumerLog failing;
  private final ConsumerLog projection;
  private final ConsumerLog changes;

  /**
   * Begins their parts of the history.
   *
   * @param lag how long each stands still at a time; they work at different times
   */
  Consumers(HistoryWriter history, Duration lag) {
    this.history = history;
    this.reader = new ConsumerLog("feed-1", "feed", STREAMS, new Lag(lag, 0), history);
    this.subscription =
        new ConsumerLog(
            DurableConsumers.SUBSCRIPTION, "subscription", STREAMS, new Lag(lag, 1.0 / 3), history);
    this.failing =
        new ConsumerLog(
            FailingSubscription.NAME, "subscription", STREAMS, new Lag(Duration.ZERO, 0), history);
    this.projection =
        new ConsumerLog(
            DurableConsumers.PROJECTION, "projection", "", new Lag(lag, 2.0 / 3), history);
    this.changes =
        new ConsumerLog(
            "states-1", "changes", StateClient.PREFIX, new Lag(Duration.ZERO, 0), history);
  }

  /** Those whose instances every application runs by itself, by their names. */
  Map<String, AppProcess.ConsumerListener> durable() {
    return Map.of(
        subscription.name(), subscription, failing.name(), failing, projection.name(), projection);
  }

  void startReaders(Applications applications, Random random) {
    new FeedReader(reader, Request.Reading.FEED, applications, random).start();
    new FeedReader(changes, Request.Reading.CHANGES, applications, random).start();
  }

  /** None stands still again. */
  void endLag() {
    List.of(reader, subscription, failing, projection).forEach(ConsumerLog::endLag);
  }

  /**
   * Waits until they have all events, or come to a halt: events that are missing then are lost.
   *
   * @param last the last version of each stream, actor and durable state
   */
  void awaitEnd(Map<String, Long> last, Progress progress) throws InterruptedException {
    await(last, progress).forEach(ConsumerLog::endCaughtUp);
  }

  /**
   * Like {@link #awaitEnd}, but ends only the consumers that lack events. The checker then reports
   * these events as missing, whatever later reads of their streams bring into the feed.
   */
  void awaitShown(Map<String, Long> shown, Progress progress) throws InterruptedException {
    await(shown, progress).stream()
        .filter(consumer -> !consumer.hasAll(shown))
        .forEach(ConsumerLog::endCaughtUp);
  }

  /** Waits for the consumers that have not ended, and returns them. */
  private List<ConsumerLog> await(Map<String, Long> last, Progress progress)
      throws InterruptedException {
    List<ConsumerLog> all =
        Stream.of(reader, subscription, failing, projection, changes)
            .filter(one -> !one.hasEnded())
            .toList();
    awaitUnlessHalted(
        all, () -> all.stream().allMatch(consumer -> consumer.hasAll(last)), history, progress);
    return all;
  }

  /** Waits for a condition, as long as one of the consumers gets new events. */
  static void awaitUnlessHalted(
      List<ConsumerLog> all, BooleanSupplier done, HistoryWriter history, Progress progress)
      throws InterruptedException {
    long received = 0;
    long since = System.nanoTime();
    while (!done.getAsBoolean() && System.nanoTime() - since < HALT.toNanos()) {
      Thread.sleep(POLL_MILLIS);
      history.flush();
      long now = all.stream().mapToLong(ConsumerLog::received).sum();
      progress.sayIfSilent(String.format(Locale.ROOT, "%,d events delivered so far", now));
      if (now > received) {
        received = now;
        since = System.nanoTime();
      }
    }
  }

  /** Records nothing more. */
  @Override
  public void close() {
    List.of(reader, subscription, failing, projection, changes).forEach(ConsumerLog::end);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.subscription.Delivery;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/**
 * Reads the feed for an instance. The next deliveries come when they are asked for. If the feed
 * ends, the session closes after a backoff, and can be opened again.
 */
final class FeedSession {
  interface Listener {
    /** The next deliveries; {@link FeedSession#next} asks for those after them. */
    void delivered(List<Delivery> deliveries);

    /**
     * The feed has ended. A backoff follows.
     *
     * @param failures how often this has happened since the last delivery
     */
    void feedFailed(int failures, Throwable failure);

    /** The backoff after a failure is over, and the session is closed. */
    void canReopen();
  }

  private enum State {
    CLOSED,
    READING,
    /** The feed has ended. */
    PAUSING
  }

  /** After this time without a failure, the feed can certainly be read. */
  private static final Duration CERTAIN = Duration.ofSeconds(10);

  private final InstanceEnvironment environment;
  private final Listener listener;
  private State state = State.CLOSED;
  private Instant openedAt = Instant.MIN;

  /** Ends the last reading or backoff. Can be repeated. */
  private Runnable cancel = () -> {};

  /** Increases with each {@link #close}, so that callbacks of an earlier reading are ignored. */
  private int reading;

  private @Nullable CompletableFuture<Done> delivered;
  private int failures;

  FeedSession(InstanceEnvironment environment, Listener listener) {
    this.environment = environment;
    this.listener = listener;
  }

  boolean isClosed() {
    return state == State.CLOSED;
  }

  /** Whether the feed is read, and has not failed for some time. */
  boolean isSteady() {
    return state == State.READING && !environment.loop().now().isBefore(openedAt.plus(CERTAIN));
  }

  /** Whether the feed has failed, and has not been steady or delivered anything since. */
  boolean isFailing() {
    return failures > 0 && !isSteady();
  }

  void open(FeedOffset from) {
    int number = reading;
    state = State.READING;
    openedAt = environment.loop().now();
    try {
      cancel =
          environment
              .feed()
              .open(
                  from,
                  deliveries -> receive(number, deliveries),
                  failure -> environment.loop().execute(() -> ended(number, failure)));
    } catch (RuntimeException e) {
      ended(number, e);
    }
  }

  private CompletionStage<Done> receive(int number, List<Delivery> deliveries) {
    CompletableFuture<Done> done = new CompletableFuture<>();
    environment
        .loop()
        .execute(
            () -> {
              if (number == reading) {
                failures = 0;
                delivered = done;
                listener.delivered(deliveries);
              }
            });
    return done;
  }

  /**
   * Asks for the next deliveries.
   *
   * @return false if the reading of the last deliveries has ended
   */
  boolean next() {
    if (delivered == null) {
      return false;
    }
    delivered.complete(Done.getInstance());
    delivered = null;
    return true;
  }

  private void ended(int number, Throwable failure) {
    if (number == reading) {
      close();
      failures++;
      state = State.PAUSING;
      cancel =
          environment.loop().after(environment.settings().backoff(failures), this::endPause)
              ::cancel;
      listener.feedFailed(failures, failure);
    }
  }

  private void endPause() {
    close();
    listener.canReopen();
  }

  /** Ends the reading or the backoff. Nothing more is delivered. */
  void close() {
    reading++;
    state = State.CLOSED;
    delivered = null;
    cancel.run();
  }
}

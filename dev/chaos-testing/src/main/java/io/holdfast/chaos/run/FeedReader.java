// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import io.holdfast.chaos.app.Reply;
import io.holdfast.chaos.app.Request;
import io.holdfast.feed.FeedOffset;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A reader of the feed that goes on in another application, at its offset, when the one in which it
 * ran has ended. If its offset has expired, an endless reader begins again with the streams, and a
 * rebuild gives up. Thread-safe.
 */
final class FeedReader implements AppProcess.ConsumerListener {
  private static final Duration PAUSE = Duration.ofMillis(300);

  /** A rebuild is interrupted after a random number of events, up to this one. */
  private static final int MOST_EVENTS = 8_000;

  private final ConsumerLog log;
  private final Request.Reading reading;
  private final Applications applications;
  private final Random random;
  private volatile String offset;
  private volatile boolean arrived;
  private volatile boolean running;

  FeedReader(ConsumerLog log, Request.Reading reading, Applications applications, Random random) {
    this.log = log;
    this.reading = reading;
    this.offset = reading == Request.Reading.FEED ? "" : FeedOffset.streamsFirst().toString();
    this.applications = applications;
    this.random = random;
  }

  /** Begins, or goes on, as soon as there is an application of use. */
  void start() {
    arrived = false;
    running = true;
    if (log.hasEnded()) {
      return;
    }
    Optional<AppProcess> application = applications.any(random);
    if (application.isPresent()) {
      log.startAgain();
      long limit =
          reading == Request.Reading.REBUILD ? 1L + random.nextInt(MOST_EVENTS) : Long.MAX_VALUE;
      application.get().follow(new Request.Follow(log.name(), reading, offset, limit), this);
    } else {
      startSoon();
    }
  }

  private void startSoon() {
    CompletableFuture.delayedExecutor(PAUSE.toMillis(), TimeUnit.MILLISECONDS).execute(this::start);
  }

  @Override
  public Duration delivered(Reply.Delivery delivery) {
    Duration wait = log.delivered(delivery);
    offset = delivery.offset();
    return wait;
  }

  @Override
  public void finished() {
    log.finished();
    arrived = true;
  }

  @Override
  public void expired() {
    log.expired();
    if (reading == Request.Reading.REBUILD) {
      arrived = true;
    } else {
      offset = FeedOffset.streamsFirst().toString();
    }
  }

  @Override
  public void ended(String reason) {
    if (arrived) {
      running = false;
    } else {
      startSoon();
    }
  }

  /** False once a rebuild has finished or given up, until its next {@link #start}. */
  boolean isRunning() {
    return running;
  }

  ConsumerLog log() {
    return log;
  }
}

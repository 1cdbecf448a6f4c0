// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.metrics.Problem;
import io.holdfast.internal.metrics.SubscriptionMeters;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.reading.Delivery;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows an instance's state in meters, health problems and the log. It decides nothing. The {@link
 * InstanceRunner} passes each input to {@link #saw}, on the event loop.
 */
final class InstanceWatch {
  private static final Logger LOG = LoggerFactory.getLogger(InstanceWatch.class);

  /** Consecutive failures that count as a problem: three seconds, with the default backoff. */
  private static final int REPORTED_FAILURES = 5;

  /** By default, an event is handled or parked within a minute, unless its handler hangs. */
  private static final Duration MAX_STANDSTILL = Duration.ofMinutes(5);

  private static final Duration WARNING_INTERVAL = Duration.ofSeconds(10);

  private final LocalSubscription local;
  private final int number;

  /** The time of the event at hand or of the last one, or when there was last nothing to do. */
  private Instant lagSince;

  private boolean hasOpened;
  private boolean wasOfferedSinceLook;
  private boolean hasPassedSinceLook;
  private Instant lastMove;
  private boolean isStandstillLogged;
  private Instant noWarningUntil = Instant.MIN;
  private int unloggedFailures;

  InstanceWatch(LocalSubscription local, int number, Instant now) {
    this.local = local;
    this.number = number;
    this.lagSince = now;
    this.lastMove = now;
  }

  void offered(Delivery first) {
    wasOfferedSinceLook = true;
    if (first instanceof Delivery.Given given) {
      lagSince = Instant.ofEpochMilli(given.event().event().timestamp());
    }
  }

  void saw(InstanceInput input, InstanceState before, Instant now) {
    hasPassedSinceLook |= input instanceof InstanceInput.Passed;
    if (input == InstanceInput.Signal.SUPERSEDED) {
      warn("was started elsewhere too, and stops here");
    } else if (input instanceof InstanceInput.NotReported failed
        && failed.report().progress().state() == State.STOPPED) {
      warn("ends, and cannot store its offset: " + failed.error());
    } else if (input instanceof InstanceInput.Opened opened) {
      boolean hasJumped = hasOpened && !opened.offset().equals(before.progress().offset());
      if (hasJumped && !now.isBefore(noWarningUntil)) {
        warn("continues at another offset, which somebody has stored");
        noWarningUntil = now.plus(WARNING_INTERVAL);
      }
      hasOpened = true;
    } else if (input instanceof InstanceInput.MustPark parking) {
      ParkedEvent row = parking.row().orElse(null);
      // An event without attempts has not failed. It only waits, for example behind another one.
      if (row != null && row.attempts() != 0) {
        local.meters().failed();
        warn(
            ParkedRows.isRetried(row)
                ? "goes on, because " + local.retries().describe(row)
                : "parks %s after %s attempts: %s"
                    .formatted(Backlog.describe(parking.event()), row.attempts(), row.error()));
      }
    }
  }

  /** Logs the first failure, and then at most one in each interval. */
  void warnOfRetry(String operation, String error, Instant now) {
    local.meters().failed();
    unloggedFailures++;
    if (!now.isBefore(noWarningUntil)) {
      String count =
          unloggedFailures == 1
              ? ""
              : " (failure %s since the last warning)".formatted(unloggedFailures);
      warn("cannot %s yet, and tries again%s: %s".formatted(operation, count, error));
      unloggedFailures = 0;
      noWarningUntil = now.plus(WARNING_INTERVAL);
    }
  }

  /** Updates the meters and reports problems. Must be called in each poll interval. */
  void look(InstanceState state, int parked, int failedRetries, Instant now) {
    InstanceProgress progress = state.progress();
    boolean isIdle = state.isWaiting() && progress.error() == null; // It has no event to pass.
    if (isIdle && !wasOfferedSinceLook && progress.state() == State.RUNNING) {
      lagSince = now;
    }
    setMeters(state, parked, now);
    boolean isPaused = progress.state() == State.PAUSED;
    reportFailures(Math.max(progress.attempts(), isPaused ? 0 : failedRetries), parked);
    if (isIdle || hasPassedSinceLook) {
      lastMove = now;
      isStandstillLogged = false;
    }
    wasOfferedSinceLook = false;
    hasPassedSinceLook = false;
    reportStandstill(Duration.between(lastMove, now), progress.error());
  }

  private void setMeters(InstanceState state, int parked, Instant now) {
    boolean hasRow = state.wanted() != null; // Its orders come when it has taken its row.
    String label = hasRow ? state.progress().state().name().toLowerCase(Locale.ROOT) : "starting";
    Duration lag = lagSince.isAfter(now) ? Duration.ZERO : Duration.between(lagSince, now);
    local.meters().set(number, new SubscriptionMeters.Instance(label, lag, parked));
  }

  private void reportFailures(int failures, int parked) {
    if (failures >= REPORTED_FAILURES) {
      String text = "has failed %s times in a row".formatted(failures);
      report(Problem.SUBSCRIPTION_FAILING, text);
    }
    if (parked > 0) {
      report(Problem.SUBSCRIPTION_PARKED, "has parked events: " + parked);
    }
  }

  private void reportStandstill(Duration time, @Nullable String error) {
    if (time.compareTo(MAX_STANDSTILL) >= 0) {
      String cause = error == null ? "its offset cannot be stored or handed over" : error;
      String problem = "has made no progress for %s minutes: %s".formatted(time.toMinutes(), cause);
      report(Problem.SUBSCRIPTION_STUCK, problem);
      if (!isStandstillLogged) {
        warn(problem);
      }
      isStandstillLogged = true;
    }
  }

  private void warn(String text) {
    LOG.warn(ofInstance(text));
  }

  private void report(Problem problem, String text) {
    local.node().problems().accept(problem, ofInstance(text));
  }

  private String ofInstance(String text) {
    return "Instance %s of subscription '%s' %s".formatted(number, local.name(), text);
  }

  void close() {
    local.meters().remove(number);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.internal.subscription.EventLoop;
import io.holdfast.internal.subscription.Retry;
import io.holdfast.internal.subscription.SubscriptionSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The progress of an instance, and its stored copy.
 *
 * <p>Progress is stored when the status changes, after {@code checkpoint-events} events, and after
 * {@code checkpoint-interval} if there was any event, otherwise after {@code heartbeat-interval}.
 * An instance that stays idle reports after 1.75 intervals. There is one write at a time.
 */
final class Checkpoint implements Retry.Operation<Checkpoint.Written> {
  interface Listener {
    /** Whether the instance reads the feed and has no event to handle. */
    boolean isWaiting();

    /** A write has succeeded, so more events may be handled. */
    void stored();

    /** Nothing more is stored: {@link #end} has ended, or the instance has another owner. */
    void ended();
  }

  /** The progress that a write had, and whether it was stored. */
  record Written(InstanceProgress progress, boolean isOwner) {}

  private final InstanceEnvironment environment;
  private final Listener listener;
  private InstanceProgress current;
  private InstanceProgress stored;
  private int idleReports;
  private @Nullable Retry<Written> writing;
  private EventLoop.@Nullable Timer next;

  Checkpoint(InstanceEnvironment environment, InstanceProgress start, Listener listener) {
    this.environment = environment;
    this.listener = listener;
    this.current = start;
    this.stored = start;
  }

  InstanceProgress progress() {
    return current;
  }

  /** Whether no event may be handled before a write succeeds. */
  boolean isFull() {
    return eventsToStore() >= environment.settings().checkpointEvents();
  }

  private long eventsToStore() {
    return current.events() - stored.events();
  }

  /** Replaces the progress, and stores it now or later. */
  void update(InstanceProgress progress) {
    boolean hadNone = eventsToStore() == 0;
    current = progress;
    if (isDue()) {
      store();
    } else if (hadNone && eventsToStore() > 0 && writing == null) {
      storeAfter(environment.settings().checkpointInterval());
    }
  }

  private boolean isDue() {
    return isFull() || !current.hasSameStatus(stored);
  }

  private void store() {
    if (writing == null) {
      cancelNext();
      writing = environment.retry(this);
    }
  }

  private void storeAfter(Duration pause) {
    cancelNext();
    next = environment.loop().after(pause, this::store);
  }

  private Duration heartbeat() {
    Duration interval = environment.settings().heartbeatInterval();
    return idleReports > 1 ? interval.multipliedBy(7).dividedBy(4) : interval;
  }

  private void cancelNext() {
    if (next != null) {
      next.cancel();
    }
  }

  /** Makes a last write, after the one in progress. It is not retried. */
  void end() {
    current = current.in(State.STOPPED);
    cancelNext();
    if (writing == null || !writing.stop()) {
      storeLast();
    }
  }

  private void storeLast() {
    environment
        .loop()
        .whenComplete(
            attempt(),
            (written, failure) -> {
              if (failure != null) {
                environment.warn("ends, and cannot store its offset: " + failure);
              }
              listener.ended();
            });
  }

  @Override
  public CompletionStage<Written> attempt() {
    InstanceProgress progress = current;
    Instant now = environment.loop().now();
    boolean isIdle =
        progress.equals(stored) && progress.state() == State.RUNNING && listener.isWaiting();
    idleReports = isIdle ? idleReports + 1 : 0;
    return environment
        .store()
        .checkpoint(isIdle ? progress.toIdle(now) : progress.toStored(now))
        .thenApply(isOwner -> new Written(progress, isOwner));
  }

  @Override
  public void succeeded(Written written) {
    writing = null;
    if (!written.isOwner()) {
      environment.warn("was started elsewhere too, and stops here");
      listener.ended();
      return;
    }
    stored = written.progress();
    if (current.state() == State.STOPPED) {
      storeLast();
      return;
    }
    if (isDue()) {
      store();
    } else {
      SubscriptionSettings settings = environment.settings();
      storeAfter(eventsToStore() > 0 ? settings.checkpointInterval() : heartbeat());
    }
    listener.stored();
  }

  @Override
  public boolean failed(int attempts, Throwable failure) {
    environment.warnOfRetry("store its offset", failure);
    return true;
  }

  @Override
  public void stopped(Throwable failure) {
    storeLast();
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.subscription.Delivery;
import io.holdfast.internal.subscription.FailureText;
import io.holdfast.internal.subscription.Retry;
import io.holdfast.internal.subscription.store.SubscriptionStore.Subscription;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/**
 * Passes the events of an instance to the handler, one by one or in batches, and stores the offset.
 *
 * <p>If the handler stores the offset itself, the processor asks it for the offset each time before
 * it reads the feed. The offset that is stored in the subscription is then only a copy, for people.
 *
 * <p>To pause, to begin at another offset or to end, the processor closes the feed and waits until
 * the attempt in progress has completed. So there is never more than one call of the handler.
 *
 * <p>If no event comes for a long time, because of the filter, the processor moves the offset on.
 * Otherwise a restart would read the logs from the last event on again, and their old rows could
 * not be deleted.
 */
final class EventProcessor
    implements FeedSession.Listener, EventAttempts.Listener, Checkpoint.Listener {
  private final InstanceEnvironment environment;
  private final HandledQuestions questions;
  private final Runnable onEnd;
  private final FeedSession feed;
  private final Checkpoint checkpoint;
  private final Standstill standstill;

  /**
   * {@link State#RUNNING}, {@link State#PAUSED} or {@link State#STOPPED}. The processor enters this
   * state when nothing of an earlier state is in progress.
   */
  private State target;

  /** Where the subscription begins if the handler has stored no offset. */
  private FeedOffset beginning;

  /** Asks the handler for its offset, or changes it; null if neither is done now. */
  private @Nullable Retry<?> asking;

  /** The offset when the processor last looked whether it is idle. */
  private @Nullable FeedOffset idleAt;

  /** The events that are being handled. */
  private @Nullable EventAttempts current;

  private final EventQueue queue = new EventQueue();

  /**
   * The time of the event at hand or of the last one, or when the instance last had nothing to do.
   */
  private Instant reached;

  private boolean hasNewEvents;
  private boolean isComparing;

  /**
   * Starts to process events, or pauses.
   *
   * @param questions learns which events are passed
   * @param offset where to begin
   * @param onEnd is called when the processor has stopped, or another owner has the instance
   */
  EventProcessor(
      InstanceEnvironment environment,
      HandledQuestions questions,
      Subscription subscription,
      FeedOffset offset,
      Runnable onEnd) {
    this.environment = environment;
    this.questions = questions;
    this.onEnd = onEnd;
    this.reached = environment.loop().now();
    this.feed = new FeedSession(environment, this);
    this.checkpoint =
        new Checkpoint(
            environment, InstanceProgress.startingAt(subscription.generation(), offset), this);
    this.target = wanted(subscription);
    this.beginning = subscription.beginningOf(environment.instance());
    this.standstill = new Standstill(environment, checkpoint.progress());
    if (!environment.handler().storesOffset()) {
      questions.begin(checkpoint::progress);
    }
    enterTarget();
    lookWhetherIdle();
  }

  private static State wanted(Subscription subscription) {
    return subscription.paused() ? State.PAUSED : State.RUNNING;
  }

  /** The generation of the definition that the processor follows. */
  UUID generation() {
    return progress().generation();
  }

  /** Pauses, resumes, or begins anew, if the definition of the subscription says so. */
  void follow(Subscription subscription) {
    boolean isReset = !subscription.generation().equals(progress().generation());
    if (target != State.STOPPED && (isReset || target != wanted(subscription))) {
      if (isReset) {
        beginning = subscription.beginningOf(environment.instance());
        checkpoint.update(progress().at(subscription.generation(), beginning));
        questions.beginAgain();
      }
      changeTo(wanted(subscription));
    }
  }

  /** Must be called every few seconds. */
  void lookWhetherStuck() {
    boolean isIdle =
        target != State.RUNNING || (current == null && asking == null && feed.isSteady());
    standstill.look(progress(), isIdle, this::obstacle);
  }

  /**
   * How far the instance is behind, without a read of the feed. Must be called every few seconds.
   */
  Duration lag() {
    Instant now = environment.loop().now();
    if (!hasNewEvents && isWaiting() && !feed.isFailing()) {
      reached = now;
    }
    hasNewEvents = false;
    return reached.isAfter(now) ? Duration.ZERO : Duration.between(reached, now);
  }

  /**
   * Notices a rebuild or a restore of a ledger, even if no event comes. Must be called in each poll
   * interval.
   */
  void lookWhetherMoved() {
    if (!environment.handler().hasLedger() || asking != null || isComparing) {
      return;
    }
    isComparing = true;
    environment
        .loop()
        .whenComplete(
            environment.handler().isCurrent(),
            (isCurrent, failure) -> {
              isComparing = false;
              boolean mustAsk = failure == null ? !isCurrent : current == null;
              if (mustAsk && asking == null && target != State.STOPPED) {
                changeTo(target);
              }
            });
  }

  private String obstacle() {
    String error = progress().error();
    if (error != null) {
      return error;
    }
    if (current == null) {
      return "the feed cannot be read";
    }
    Delivery event = current.deliveries().get(0);
    return checkpoint.isFull()
        ? "its offset cannot be stored"
        : "its handler has not completed event %s of stream '%s'"
            .formatted(event.version(), event.streamId());
  }

  /** Stops when the attempt in progress has completed and the offset is stored. */
  void stop() {
    if (target != State.STOPPED) {
      changeTo(State.STOPPED);
    }
  }

  /** Stops reading immediately. */
  void close() {
    feed.close();
  }

  private void changeTo(State state) {
    target = state;
    feed.close();
    stopEvents();
    if (asking != null && !asking.stop()) {
      asking = null;
    }
    enterTarget();
  }

  private void stopEvents() {
    queue.clear();
    if (current != null && !current.stop()) {
      current = null;
    }
  }

  private void enterTarget() {
    if (current != null || asking != null || !feed.isClosed()) {
      return;
    }
    if (target == State.STOPPED) {
      checkpoint.end();
      return;
    }
    checkpoint.update(progress().in(target));
    if (environment.handler().storesOffset()) {
      questions.offsetInDoubt();
      asking = environment.retry(new Asking());
    } else {
      open();
    }
  }

  private void open() {
    if (target == State.RUNNING) {
      feed.open(progress().offset());
    }
  }

  private final class Asking implements Retry.Operation<Optional<FeedOffset>> {
    @Override
    public CompletionStage<Optional<FeedOffset>> attempt() {
      return environment.handler().offset();
    }

    @Override
    public void succeeded(Optional<FeedOffset> stored) {
      boolean isStopped = asking != null && asking.isStopped();
      asking = null;
      if (isStopped) {
        enterTarget();
        return;
      }
      FeedOffset offset = stored.orElse(beginning);
      // A restored ledger may have other parked events at the same offset.
      if (!offset.equals(progress().offset()) || environment.handler().hasLedger()) {
        questions.beginAgain();
      }
      checkpoint.update(progress().at(progress().generation(), offset).in(target));
      questions.begin(checkpoint::progress);
      open();
    }

    @Override
    public boolean failed(int attempts, Throwable failure) {
      environment.warnOfRetry("read the offset that its handler stores", failure);
      attemptFailed(attempts, FailureText.of(failure));
      return true;
    }

    @Override
    public void stopped(Throwable failure) {
      asking = null;
      enterTarget();
    }
  }

  private void lookWhetherIdle() {
    environment.loop().after(environment.settings().idleTime(), this::looked);
  }

  private void looked() {
    FeedOffset offset = progress().offset();
    boolean wasIdle = offset.equals(idleAt);
    idleAt = offset;
    if (!wasIdle || !isWaiting()) {
      lookWhetherIdle();
      return;
    }
    environment
        .loop()
        .whenComplete(
            environment.moveOn(offset),
            (later, failure) -> {
              if (later != null
                  && later.isPresent()
                  && isWaiting()
                  && offset.equals(progress().offset())) {
                // The events after the end of the feed are read again from there on.
                feed.close();
                asking = environment.retry(new MovingOn(progress().generation(), later.get()));
              }
              lookWhetherIdle();
            });
  }

  @Override
  public boolean isWaiting() {
    return target == State.RUNNING && current == null && asking == null && !feed.isClosed();
  }

  private final class MovingOn implements Retry.Operation<Done> {
    private final UUID generation;
    private final FeedOffset offset;

    MovingOn(UUID generation, FeedOffset offset) {
      this.generation = generation;
      this.offset = offset;
    }

    @Override
    public CompletionStage<Done> attempt() {
      return environment.handler().moveTo(offset);
    }

    @Override
    public void succeeded(Done moved) {
      if (generation.equals(generation())) {
        checkpoint.update(progress().at(generation, offset));
      }
      end();
    }

    @Override
    public boolean failed(int attempts, Throwable failure) {
      end();
      return false;
    }

    @Override
    public void stopped(Throwable failure) {
      end();
    }

    private void end() {
      asking = null;
      enterTarget();
    }
  }

  InstanceProgress progress() {
    return checkpoint.progress();
  }

  @Override
  public void delivered(List<Delivery> deliveries) {
    queue.add(deliveries);
    handleNext();
  }

  private void handleNext() {
    List<Delivery> next =
        environment.feed().isOneByOne()
            ? queue.takeOne()
            : queue.takeNext(environment.parked()::mayHold);
    hasNewEvents = true;
    if (next.get(0) instanceof Delivery.Given given) {
      reached = Instant.ofEpochMilli(given.event().event().timestamp());
    }
    current = new EventAttempts(environment, next, progress().generation(), this);
    startEvents();
  }

  private void startEvents() {
    if (current != null && !checkpoint.isFull()) {
      current.start();
    }
  }

  @Override
  public void passed(EventAttempts passed) {
    current = null;
    InstanceProgress progress = progress();
    if (passed.generation().equals(progress.generation())) {
      for (Delivery delivery : passed.deliveries()) {
        progress =
            environment.handler().storesOffset()
                ? progress.at(progress.generation(), delivery.offset())
                : progress.after(delivery);
        questions.passed(delivery, passed.isParked());
      }
    }
    if (!queue.isEmpty()) {
      checkpoint.update(progress.in(State.RUNNING));
      handleNext();
      return;
    }
    if (passed.deliveries().get(0) instanceof Delivery.Unreadable) {
      feed.close(); // It ends with such an event.
    }
    checkpoint.update(feed.next() ? progress.in(State.RUNNING) : progress);
    enterTarget();
  }

  @Override
  public void mustSplit(EventAttempts events) {
    queue.split(events.deliveries());
    handleNext();
  }

  @Override
  public void attemptFailed(int attempts, String error) {
    environment.host().failed();
    checkpoint.update(progress().retrying(attempts, error));
  }

  @Override
  public void offsetMoved() {
    environment.warn("continues at another offset, which somebody has stored");
    current = null;
    queue.clear();
    feed.close();
    enterTarget();
  }

  @Override
  public void dropped() {
    current = null;
    enterTarget();
  }

  @Override
  public void feedFailed(int failures, Throwable failure) {
    environment.warnOfRetry("read the feed", failure);
    stopEvents();
    attemptFailed(failures, FailureText.of(failure));
  }

  @Override
  public void canReopen() {
    enterTarget();
  }

  @Override
  public void stored() {
    startEvents();
  }

  @Override
  public void ended() {
    onEnd.run();
  }
}

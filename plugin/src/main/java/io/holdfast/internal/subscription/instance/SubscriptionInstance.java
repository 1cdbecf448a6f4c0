// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.instance;

import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.subscription.AwaitedEvents;
import io.holdfast.internal.subscription.HandledAnswer;
import io.holdfast.internal.subscription.Retry;
import io.holdfast.internal.subscription.store.SubscriptionStore.Progress;
import io.holdfast.internal.subscription.store.SubscriptionStore.Subscription;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An instance of a durable subscription. It takes over the instance's row, and begins at the offset
 * that is stored there. From then on, no earlier owner can store an offset: an owner that was
 * replaced notices this at its next write, and stops.
 */
final class SubscriptionInstance implements Retry.Operation<SubscriptionInstance.Taken> {
  /**
   * @param progress the last progress of the earlier owners
   */
  record Taken(Subscription subscription, Optional<Progress> progress) {}

  private static final Logger LOG = LoggerFactory.getLogger(SubscriptionInstance.class);

  private final InstanceEnvironment environment;
  private final Runnable onEnd;
  private final Consumer<Subscription> onRescaled;
  private final HandledQuestions questions;
  private final Retry<Taken> taking;
  private @Nullable EventProcessor processor;
  private @Nullable Handover handover;

  /** The definition because of which the processor is stopping. */
  private @Nullable Subscription rescaling;

  private boolean isStopping;

  /** The definition that the processor follows. */
  private @Nullable Subscription known;

  /** How often the definition of the subscription was read. */
  private int reads;

  /** The number of the latest read whose answer was followed. */
  private int followed;

  /**
   * Starts an instance.
   *
   * @param onEnd is called when the instance has stopped, because of {@link #stop} or because it
   *     was replaced
   * @param onRescaled is called instead, with the new definition, when the number of instances has
   *     changed
   */
  SubscriptionInstance(
      InstanceEnvironment environment, Runnable onEnd, Consumer<Subscription> onRescaled) {
    this.environment = environment;
    this.onEnd = onEnd;
    this.onRescaled = onRescaled;
    this.questions = new HandledQuestions(environment);
    this.taking = environment.retry(this);
  }

  @Override
  public CompletionStage<Taken> attempt() {
    InstanceStore store = environment.store();
    return store
        .take()
        .thenCompose(
            progress -> store.read().thenApply(subscription -> new Taken(subscription, progress)));
  }

  @Override
  public void succeeded(Taken taken) {
    if (taking.isStopped()) {
      onEnd.run();
    } else if (endsSlices(taken.subscription())) {
      handOver(taken.subscription(), taken.progress());
    } else {
      FeedOffset offset = taken.subscription().offsetOf(environment.instance(), taken.progress());
      processor =
          new EventProcessor(
              environment, questions, taken.subscription(), offset, this::processorEnded);
      known = taken.subscription();
      pollLater(processor);
    }
  }

  private boolean endsSlices(Subscription definition) {
    return definition.isRescaling() || definition.instances() != environment.instances();
  }

  private void processorEnded() {
    if (isStopping || rescaling == null || processor == null) {
      onEnd.run();
    } else if (handover == null) {
      handOver(rescaling, Optional.of(processor.progress().toStored(environment.loop().now())));
    }
  }

  private void handOver(Subscription definition, Optional<Progress> last) {
    if (definition.instances() == environment.instances()) {
      handover =
          new Handover(
              environment, definition, last, next -> next.ifPresentOrElse(onRescaled, onEnd));
    } else {
      onRescaled.accept(definition);
    }
  }

  @Override
  public boolean failed(int attempts, Throwable failure) {
    environment.warnOfRetry("start", failure);
    return true;
  }

  @Override
  public void stopped(Throwable failure) {
    onEnd.run();
  }

  /**
   * Asks whether events are handled; see {@link HandledQuestions#ask}. The caller may know of a
   * reset that this instance has not noticed yet.
   */
  void ask(AwaitedEvents events, Duration waitTime, Consumer<HandledAnswer> reply) {
    if (InstanceSlices.instanceOf(events.streamId(), environment.instances())
        != environment.instance()) {
      return; // One of the two knows another number of instances. The caller asks again.
    }
    EventProcessor running = processor;
    if (running == null || events.mayBeIn(running.generation())) {
      questions.ask(events, waitTime, reply);
    } else {
      // If this fails there is no answer, and the caller asks again.
      follow(running, () -> questions.ask(events, waitTime, reply), () -> {});
    }
  }

  private void pollLater(EventProcessor running) {
    environment
        .loop()
        .whenComplete(
            environment.host().nextPoll(),
            (polled, failure) -> poll(running, Optional.ofNullable(known).equals(polled)));
  }

  /**
   * The result of the poll may be older than a read of this instance, so it only tells when to
   * read.
   */
  private void poll(EventProcessor running, boolean isUnchanged) {
    if (handover == null) {
      running.lookWhetherStuck();
      running.lookWhetherMoved();
      if (isUnchanged) {
        pollLater(running);
      } else {
        follow(running, () -> pollLater(running), () -> pollLater(running));
      }
    }
  }

  private void follow(EventProcessor running, Subscription definition) {
    known = definition;
    if (!endsSlices(definition)) {
      running.follow(definition);
    } else if (rescaling == null) {
      rescaling = definition;
      running.stop();
    }
  }

  /** Reads the definition of the subscription, and does what it says. */
  private void follow(EventProcessor running, Runnable next, Runnable failed) {
    int read = ++reads;
    environment
        .loop()
        .whenComplete(
            environment.store().read(),
            (subscription, failure) -> {
              if (failure == null) {
                // The answers may come in another order. An older one would undo a reset.
                if (read > followed) {
                  followed = read;
                  follow(running, subscription);
                }
                next.run();
              } else {
                LOG.debug("Subscription '{}': {}", environment.subscription(), failure.toString());
                failed.run();
              }
            });
  }

  /**
   * Stops the instance. A write and a call of the handler that are in progress complete first: if
   * taking over completed later, it could take the instance from its next owner.
   */
  void stop() {
    if (isStopping) {
      return;
    }
    isStopping = true;
    if (handover != null) {
      handover.stop();
    } else if (processor != null) {
      processor.stop();
    } else if (!taking.stop()) {
      onEnd.run();
    }
  }

  /** Empty until the instance is taken over. */
  Optional<EventProcessor> processor() {
    return Optional.ofNullable(processor);
  }

  /** Stops reading immediately. */
  void close() {
    if (processor != null) {
      processor.close();
    }
  }
}

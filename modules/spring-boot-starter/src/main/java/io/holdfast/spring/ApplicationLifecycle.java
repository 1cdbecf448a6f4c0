// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;

/**
 * Starts the subscriptions before the web server, and ends the actor system after it: the last
 * requests still need the event store. All other beans exist until the actor system has ended,
 * because handlers of events use them.
 *
 * <p>Pekko's shutdown begins with Spring's, so that no event is parked from then on. Then they take
 * turns, and each waits for the future of the step before:
 *
 * <ol>
 *   <li>Spring stops the web server: {@link #requestsDone}.
 *   <li>Pekko stops the subscriptions: {@link #subscriptionsDone}.
 *   <li>Spring stops its executors: {@link #tasksDone}.
 *   <li>Pekko hands the streams over, and ends.
 * </ol>
 *
 * <p>{@link SubscriptionsEnd} calls {@link #beginShutdown} before step 1, and {@link
 * #stopSubscriptions} after it. If the actor system ends by itself, this class reports the
 * application as broken.
 */
final class ApplicationLifecycle implements SmartLifecycle {
  /** Below the phases of the web server and of Spring's executors, whose last tasks may append. */
  static final int PHASE = ExecutorConfigurationSupport.DEFAULT_PHASE - 1024;

  private static final Logger LOG = LoggerFactory.getLogger(ApplicationLifecycle.class);

  private final ApplicationContext context;

  /** For the callbacks that run when the actor system has no threads any more. */
  private final Executor afterEnd = new SimpleAsyncTaskExecutor("holdfast-end-");

  private final ActorSystem<?> system;
  private final DurableSubscriptions subscriptions;
  private final CompletableFuture<Done> shutdownBegun = new CompletableFuture<>();
  private final CompletableFuture<Done> requestsDone = new CompletableFuture<>();
  private final CompletableFuture<Done> subscriptionsDone = new CompletableFuture<>();
  private final CompletableFuture<Done> tasksDone = new CompletableFuture<>();
  private volatile boolean closing;
  private volatile boolean running;

  ApplicationLifecycle(
      ApplicationContext context, ActorSystem<?> system, DurableSubscriptions subscriptions) {
    this.context = context;
    this.system = system;
    this.subscriptions = subscriptions;
  }

  @Override
  public void start() {
    running = true;
    interleaveShutdowns();
    subscriptions.start(shutdownBegun);
    system
        .getWhenTerminated()
        .whenCompleteAsync((done, failure) -> reportUnexpectedEnd(), afterEnd);
  }

  /** Makes Pekko wait for steps 1 and 3. Step 2 is done with the system's end at the latest. */
  private void interleaveShutdowns() {
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseBeforeServiceUnbind(),
            "wait-for-spring",
            () -> {
              shutdownBegun.complete(Done.getInstance());
              return awaitSpring(requestsDone);
            });
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseBeforeClusterShutdown(),
            "wait-for-spring",
            () -> {
              subscriptionsDone.complete(Done.getInstance());
              return awaitSpring(tasksDone);
            });
    system
        .getWhenTerminated()
        .whenCompleteAsync(
            (done, failure) -> subscriptionsDone.complete(Done.getInstance()), afterEnd);
  }

  /**
   * Lets Pekko's shutdown wait for a step of Spring. The end of the JVM begins both at the same
   * time. Pekko must take part from the beginning: without its own hook, it would close the
   * connections to the other nodes at once, and hand over no stream.
   */
  private CompletionStage<Done> awaitSpring(CompletionStage<Done> step) {
    boolean endsJvm =
        CoordinatedShutdown.get(system)
            .getShutdownReason()
            .equals(Optional.of(CoordinatedShutdown.jvmExitReason()));
    return endsJvm || closing ? step : CompletableFuture.completedFuture(Done.getInstance());
  }

  /** Begins Pekko's shutdown, which then waits for the web server. */
  void beginShutdown() {
    if (running) {
      closing = true;
      CoordinatedShutdown.get(system).run(CoordinatedShutdown.actorSystemTerminateReason());
    }
  }

  /** Lets Pekko's shutdown go on. Completes when it has stopped the subscriptions. */
  CompletionStage<Done> stopSubscriptions() {
    beginShutdown();
    requestsDone.complete(Done.getInstance());
    // Before the start or after the stop, there is nothing to wait for.
    return running ? subscriptionsDone : requestsDone;
  }

  /** An actor system cannot be started again, so only a new process helps. */
  private void reportUnexpectedEnd() {
    if (running && !closing) {
      LOG.error(
          "The actor system has ended, but not the application: the cluster may have removed this"
              + " node. Every request to the event store fails until the application is restarted."
              + " Its liveness state is now BROKEN");
      AvailabilityChangeEvent.publish(context, LivenessState.BROKEN);
    }
  }

  @Override
  public void stop(Runnable stopped) {
    awaitTasks();
    stop();
    system.getWhenTerminated().whenCompleteAsync((done, failure) -> stopped.run(), afterEnd);
  }

  /**
   * Ends executors that wait for their tasks. Spring does that later, when there is no event store
   * any more.
   */
  private void awaitTasks() {
    singletons(ExecutorConfigurationSupport.class).stream()
        .filter(ExecutorConfigurationSupport::isRunning)
        .forEach(ExecutorConfigurationSupport::shutdown);
    singletons(SimpleAsyncTaskExecutor.class).forEach(SimpleAsyncTaskExecutor::close);
  }

  private <T> Collection<T> singletons(Class<T> type) {
    return context
        .getBeansOfType(type, /* includeNonSingletons= */ false, /* allowEagerInit= */ false)
        .values();
  }

  @Override
  public void stop() {
    running = false;
    requestsDone.complete(Done.getInstance());
    tasksDone.complete(Done.getInstance());
    system.terminate();
  }

  @Override
  public boolean isRunning() {
    return running;
  }

  /**
   * Spring 7 pauses the contexts of other tests, and calls this method. Earlier versions do not
   * have it. An actor system cannot begin again.
   */
  public boolean isPauseable() {
    return false;
  }

  @Override
  public int getPhase() {
    return PHASE;
  }
}

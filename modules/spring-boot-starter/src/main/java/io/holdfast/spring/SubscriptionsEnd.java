// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;

/**
 * Stops all subscriptions of the actor system after the web server, whose requests may wait for
 * them, and before Spring's executors, which their handlers may use.
 *
 * <p>This takes two steps. When the context begins to close, this class begins Pekko's shutdown, so
 * that no event is parked any more. That shutdown waits until Spring has stopped the web server and
 * calls {@link #stop(Runnable)}. Only then does it stop the subscriptions.
 */
final class SubscriptionsEnd
    implements SmartLifecycle, ApplicationListener<ContextClosedEvent>, Ordered {
  private final ApplicationContext context;
  private final ApplicationLifecycle application;
  private volatile boolean running;

  SubscriptionsEnd(ApplicationContext context, ApplicationLifecycle application) {
    this.context = context;
    this.application = application;
  }

  @Override
  public void onApplicationEvent(ContextClosedEvent event) {
    if (event.getApplicationContext().equals(context)) {
      application.beginShutdown();
    }
  }

  /** Gets the {@link ContextClosedEvent} first: some executors refuse tasks once they get it. */
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  @Override
  public void start() {
    running = true;
  }

  @Override
  public void stop(Runnable stopped) {
    running = false;
    application.stopSubscriptions().whenComplete((done, failure) -> stopped.run());
  }

  @Override
  public void stop() {
    stop(() -> {});
  }

  @Override
  public boolean isRunning() {
    return running;
  }

  /**
   * Spring 7 asks this before it pauses the context of a test. An actor system cannot begin again.
   * Earlier versions of Spring have no such method to override.
   */
  public boolean isPauseable() {
    return false;
  }

  /** Higher phases stop first. This one lies between the web server's and the executors'. */
  @Override
  public int getPhase() {
    return ExecutorConfigurationSupport.DEFAULT_PHASE + 1024;
  }
}

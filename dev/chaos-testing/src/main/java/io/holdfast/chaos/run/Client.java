// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Outcome;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A client of the workload: has one operation in flight at a time, and records it. Each has a
 * thread of its own.
 */
abstract class Client {
  /** How long it waits for an answer: longer than an application tries. */
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  /**
   * The first backoff after a refusal for now. Each further one is twice as long: what starts again
   * needs the CPU more than requests that nobody can answer.
   */
  private static final int PAUSE_MILLIS = 100;

  private static final int LONGEST_PAUSE_MILLIS = 1_600;

  private final String name;
  private final Workload workload;
  private final Random random;
  private int pauseMillis = PAUSE_MILLIS;
  private volatile boolean stopped;

  Client(String name, Workload workload, Random random) {
    this.name = name;
    this.workload = workload;
    this.random = random;
  }

  final String name() {
    return name;
  }

  final Random random() {
    return random;
  }

  /** One of those of use; waits for it. */
  final AppProcess anyApplication() throws InterruptedException {
    while (true) {
      Optional<AppProcess> found = workload.applications().any(random);
      if (found.isPresent()) {
        return found.get();
      }
      pause();
    }
  }

  /** Does the next operations. */
  abstract void step() throws InterruptedException;

  /** Lets the client end after the operation that is in flight. */
  final void stop() {
    stopped = true;
  }

  /** Takes steps until it is stopped, and rests after each for about this time. */
  final void run(Duration rest) {
    try {
      while (!stopped) {
        Pace.Place place = workload.pace().enter();
        long began = System.nanoTime();
        try {
          step();
        } finally {
          workload.pace().leave(place, System.nanoTime() - began);
        }
        Thread.sleep(ThreadLocalRandom.current().nextLong(2 * rest.toMillis() + 1));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Asks one application, and records the request and the answer. */
  final Outcome perform(AppProcess application, Operation operation) throws InterruptedException {
    Outcome outcome = perform(workload, name, application, operation);
    if (outcome instanceof Outcome.Unavailable) {
      pause();
    } else {
      pauseMillis = PAUSE_MILLIS;
    }
    return outcome;
  }

  /** The same for a client of that name, without a backoff. */
  static Outcome perform(
      Workload workload, String client, AppProcess application, Operation operation)
      throws InterruptedException {
    try {
      return begin(workload, client, application, operation).get();
    } catch (ExecutionException e) {
      throw new IllegalStateException("the answer to %s was not recorded".formatted(operation), e);
    }
  }

  /** The same without waiting. */
  static CompletableFuture<Outcome> begin(
      Workload workload, String client, AppProcess application, Operation operation) {
    long number = workload.history().invoke(client, operation);
    return ask(application, operation)
        .thenApply(outcome -> {
          workload.history().complete(number, outcome);
          workload.tally().count(operation, outcome);
          return outcome;
        });
  }

  private void pause() throws InterruptedException {
    Thread.sleep(pauseMillis);
    pauseMillis = Math.min(2 * pauseMillis, LONGEST_PAUSE_MILLIS);
  }

  /** Asks without a record. The future always completes, and never fails. */
  static CompletableFuture<Outcome> ask(AppProcess application, Operation operation) {
    return application
        .perform(operation)
        .orTimeout(PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(failure ->
            withoutAnswer(
                operation,
                failure instanceof TimeoutException
                    ? "no answer from " + application.name()
                    : failure.toString()));
  }

  private static Outcome withoutAnswer(Operation operation, String reason) {
    return changesNothing(operation)
        ? new Outcome.Unavailable(reason)
        : new Outcome.Unknown(reason);
  }

  private static boolean changesNothing(Operation operation) {
    return operation instanceof Operation.Read
        || operation instanceof Operation.GetVersion
        || operation instanceof Operation.Exists
        || operation instanceof Operation.GetInfo
        || operation instanceof Operation.Recover
        || operation instanceof Operation.Find
        || operation instanceof Operation.GetState
        || operation instanceof Operation.Query
        || operation instanceof Operation.GetBalance
        || operation instanceof Operation.ReadLedger
        || operation instanceof Operation.AwaitHandled
        || operation instanceof Operation.AwaitCaughtUp;
  }
}

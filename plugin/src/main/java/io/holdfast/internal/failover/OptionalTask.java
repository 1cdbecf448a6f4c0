// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.failover;

import io.holdfast.internal.async.Stages;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.CoordinatedShutdown;

/**
 * A task of the shutdown that only spares callers a wait or a retry. Its phase goes on without it
 * shortly before the timeout. With {@code recover = off}, that timeout would abort the shutdown,
 * and skip the application's later tasks.
 */
public final class OptionalTask {
  private static final long MARGIN_MILLIS = 1_000;

  private OptionalTask() {}

  public static void add(
      ActorSystem system, String phase, String name, Supplier<CompletionStage<Done>> task) {
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
    long timeoutMillis = shutdown.timeout(phase).toMillis();
    Duration limit = Duration.ofMillis(Math.max(timeoutMillis / 2, timeoutMillis - MARGIN_MILLIS));
    shutdown.addTask(
        phase,
        name,
        () -> {
          CompletableFuture<Done> ended = Stages.unwrapped(task.get());
          return Stages.unlessDone(
              ended, limit, () -> ended.complete(Done.getInstance()), system.dispatcher());
        });
  }
}

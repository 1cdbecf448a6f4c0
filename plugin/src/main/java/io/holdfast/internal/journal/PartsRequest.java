// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.pekko.PluginActors;
import io.holdfast.internal.settings.Section;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.Scheduler;

/**
 * Asks a journal's actor in the same actor system for its {@link JournalParts}. So cleanups and the
 * snapshot store can use operations that Pekko's journal protocol lacks.
 */
public record PartsRequest(CompletableFuture<JournalParts> result)
    implements NoSerializationVerificationNeeded {

  /**
   * The parts of a store's journal, which starts if it does not run. Fails when the actor system
   * ends.
   */
  public static CompletionStage<JournalParts> ask(ActorSystem system, String store) {
    String journal = store + ".journal";
    Duration limit =
        Section.of(system.settings().config(), journal)
            .positiveTime("circuit-breaker.call-timeout");
    CompletableFuture<JournalParts> result = new CompletableFuture<>();
    Scheduler.TaskRunOnClose giveUp =
        () ->
            result.completeExceptionally(
                new StorageException(
                    "%s has not answered within %s s, or its actor system has ended"
                        .formatted(journal, limit.toSeconds()),
                    StorageException.Effect.NONE));
    try {
      Cancellable timer = system.scheduler().scheduleOnce(limit, giveUp, system.dispatcher());
      PluginActors.journal(system, journal).tell(new PartsRequest(result), ActorRef.noSender());
      return result.whenComplete((parts, failure) -> timer.cancel());
    } catch (IllegalStateException ended) {
      return CompletableFuture.failedFuture(
          new StorageException(
              "this actor system is shutting down", StorageException.Effect.NONE, ended));
    }
  }
}

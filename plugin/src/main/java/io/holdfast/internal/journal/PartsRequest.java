// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import io.holdfast.internal.Stages;
import io.holdfast.internal.StorageException;
import io.holdfast.internal.pekko.PluginActors;
import io.holdfast.internal.settings.Section;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;

/** Asks a journal of the same actor system for its parts. */
public record PartsRequest(CompletableFuture<JournalParts> result)
    implements NoSerializationVerificationNeeded {

  /** The parts of a store's journal, which starts if it does not run. */
  public static CompletionStage<JournalParts> ask(ActorSystem system, String store) {
    String journal = store + ".journal";
    Duration limit =
        Section.of(system.settings().config(), journal)
            .positiveTime("circuit-breaker.call-timeout");
    CompletableFuture<JournalParts> result = new CompletableFuture<>();
    PluginActors.journal(system, journal).tell(new PartsRequest(result), ActorRef.noSender());
    return Stages.within(
        limit,
        result,
        late ->
            new StorageException(
                "%s has not answered for %s s; has the actor system ended?"
                    .formatted(journal, limit.toSeconds()),
                StorageException.Effect.NONE,
                late));
  }
}

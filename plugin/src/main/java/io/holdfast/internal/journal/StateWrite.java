// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.writerlog.LogEntry;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;

/**
 * Asks the journal to log a write of a durable state, and then to make it. For the same actor
 * system only, because it is not serializable.
 *
 * @param result gets the result of {@code write}: empty if stored, else the conflicting revision
 */
public record StateWrite(
    LogEntry entry,
    Supplier<CompletionStage<OptionalLong>> write,
    CompletableFuture<OptionalLong> result)
    implements NoSerializationVerificationNeeded {
  /** Runs the write on the journal's current writer. */
  public void run(CurrentWriter writer) {
    writer
        .use(current -> current.writeState(entry, write))
        .whenComplete((conflict, failure) -> Stages.complete(result, conflict, failure));
  }
}

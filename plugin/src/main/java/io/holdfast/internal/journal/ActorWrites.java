// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.table.PersistenceIds;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.journal.EventWrites.EventRange;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.TimedOperation;
import io.holdfast.internal.pekko.WriteRequest;
import io.holdfast.internal.serialization.ErrorsAsExceptions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.persistence.AtomicWrite;

/**
 * Executes the writes and deletions that persistent actors send to the journal. A write passes the
 * circuit breaker of {@link WriteRequests} and the event adapters, is serialized into a {@link
 * WritePlan}, and is stored by {@link EventWrites}.
 */
public record ActorWrites(
    CurrentWriter writer,
    EventWrites writes,
    ActorDeletions deletions,
    WriteRequests requests,
    EventMapper mapper,
    JournalSettings settings,
    Duration callTimeout,
    Measurements measurements) {
  public CompletionStage<Void> deleteTo(String persistenceId, long toSequenceNr) {
    return Stopwatch.start(measurements, TimedOperation.DELETION)
        .stopAfter(
            writer.change(
                w -> deletions.delete(w, PersistenceIds.checked(persistenceId), toSequenceNr)));
  }

  /** Runs the event adapters ({@code adapt}), writes the events, and answers the request. */
  public void execute(WriteRequest request, Supplier<List<AtomicWrite>> adapt) {
    requests.execute(
        request,
        () -> {
          List<AtomicWrite> adapted;
          try {
            adapted = ErrorsAsExceptions.call(adapt::get);
          } catch (Exception thrown) { // by an event adapter
            return reject(request, thrown);
          }
          return adapted.isEmpty() ? CompletableFuture.completedFuture(List.of()) : write(adapted);
        });
  }

  /** A rejection is a write, too: {@link WritePlan} fills the sequence numbers that it used. */
  private CompletionStage<List<Optional<Exception>>> reject(
      WriteRequest request, Exception reason) {
    List<AtomicWrite> all = request.writes();
    return write(all, CompletableFuture.completedFuture(WritePlan.rejected(all, reason, settings)));
  }

  /** Writes events that are adapted, and returns the rejections. */
  public CompletionStage<List<Optional<Exception>>> write(List<AtomicWrite> messages) {
    return write(messages, plan(messages));
  }

  private CompletionStage<List<Optional<Exception>>> write(
      List<AtomicWrite> messages, CompletableFuture<WritePlan> plan) {
    AtomicWrite first = messages.get(0);
    AtomicWrite last = messages.get(messages.size() - 1);
    return writes
        .write(
            new EventRange(
                first.persistenceId(), first.lowestSequenceNr(), last.highestSequenceNr()),
            plan)
        .thenApply(WritePlan::rejections);
  }

  /**
   * Only a few serializers are asynchronous. Only their writes need a timer, which is expensive.
   */
  private CompletableFuture<WritePlan> plan(List<AtomicWrite> messages) {
    CompletableFuture<WritePlan> plan = WritePlan.of(messages, mapper, settings);
    return plan.isDone()
        ? plan
        : Stages.within(
            callTimeout,
            plan,
            late ->
                new StorageException(
                    "an event's serializer has not answered for %s s (circuit-breaker.call-timeout)"
                        .formatted(callTimeout.toSeconds()),
                    StorageException.Effect.NONE,
                    late));
  }
}

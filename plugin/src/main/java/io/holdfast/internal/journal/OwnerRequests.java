// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import io.holdfast.internal.SizeBound;
import io.holdfast.internal.Stages;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.events.KeptDeletions;
import io.holdfast.internal.fence.Batch;
import io.holdfast.internal.fence.Decision;
import io.holdfast.internal.fence.RecoveredStream;
import io.holdfast.internal.fence.Writer;
import io.holdfast.internal.journal.EventWrites.EventRange;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.TimedOperation;
import io.holdfast.serialization.RecordedEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorRef;

/**
 * Executes, for the journal, the {@link OwnerRequest}s of the event store's actors. Thread-safe.
 * {@code use} and {@code change} lend the node's present writer; a shutdown waits for a change.
 */
public final class OwnerRequests {
  private final CassandraStorage storage;
  private final JournalSettings settings;
  private final CurrentWriter writer;
  private final EventWrites writes;
  private final WriteRequests circuitBreaker;
  private final Measurements measurements;

  public OwnerRequests(
      CassandraStorage storage,
      JournalSettings settings,
      CurrentWriter writer,
      EventWrites writes,
      WriteRequests circuitBreaker,
      Measurements measurements) {
    this.storage = storage;
    this.settings = settings;
    this.writer = writer;
    this.writes = writes;
    this.circuitBreaker = circuitBreaker;
    this.measurements = measurements;
  }

  /** Executes a request, and answers it when it has ended. */
  public void execute(OwnerRequest request) {
    dispatchOrFail(request)
        .exceptionally(e -> new OwnerAnswer.Failed(request.correlation(), Stages.unwrap(e)))
        .thenAccept(answer -> request.replyTo().tell(answer, ActorRef.noSender()));
  }

  private CompletionStage<OwnerAnswer> dispatchOrFail(OwnerRequest request) {
    try {
      return dispatch(request);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private CompletionStage<OwnerAnswer> dispatch(OwnerRequest request) {
    String persistenceId = request.persistenceId();
    if (request instanceof OwnerRequest.Append append) {
      return append(append);
    } else if (request instanceof OwnerRequest.TakePart part) { // An old schema version forbids it.
      return storage.allowTransactions().thenCompose(allowed -> takePart(part));
    } else if (request instanceof OwnerRequest.Confirm) {
      return writer
          .use(w -> w.confirm(persistenceId))
          .thenApply(done -> new OwnerAnswer.Confirmed(request.correlation()));
    } else if (request instanceof OwnerRequest.Look) {
      return look(request);
    } else if (request instanceof OwnerRequest.Change change) {
      return Stopwatch.start(measurements, TimedOperation.DELETION)
          .stopAfter(
              writer.change(
                  w -> w.change(persistenceId, stream -> withKeptDeletions(change, stream))))
          .thenApply(stream -> stateOf(request, stream));
    }
    // Only OwnerRequest.Recover is left.
    return Stopwatch.start(measurements, TimedOperation.RECOVERY)
        .stopAfter(writer.use(w -> w.recover(persistenceId)))
        .thenApply(stream -> stateOf(request, stream));
  }

  private CompletionStage<OwnerAnswer> look(OwnerRequest request) {
    return Stopwatch.start(measurements, TimedOperation.RECOVERY)
        .stopAfter(writer.use(w -> w.read(request.persistenceId())))
        .thenApply(
            found -> {
              OwnerAnswer.State state = stateOf(request, found.state());
              // Seen tells the actor that the read has not made this node the owner.
              return found.isRecovered() ? state : new OwnerAnswer.Seen(state);
            });
  }

  /** Deleted events whose rows are kept for the feed count as deleted here. */
  private static OwnerAnswer.State stateOf(OwnerRequest request, RecoveredStream stream) {
    RecoveredStream now = KeptDeletions.applyTo(stream);
    return new OwnerAnswer.State(
        request.correlation(),
        now.highestSequenceNr(),
        now.deletedTo(),
        now.properties(),
        now.epoch(),
        now.sizes());
  }

  /** Only persistent actors keep deleted events for the feed. So a change removes any such rows. */
  private static CompletionStage<Writer.Change> withKeptDeletions(
      OwnerRequest.Change change, RecoveredStream stream) {
    return CompletableFuture.completedFuture(
        new Writer.Change(
            KeptDeletions.deletedTo(change.deleteTo(), stream.properties()), change.properties()));
  }

  private CompletionStage<OwnerAnswer> append(OwnerRequest.Append request) {
    String persistenceId = request.persistenceId();
    long last = request.highestSequenceNr() + request.events().size();
    WritePlan plan = plan(persistenceId, request.highestSequenceNr(), request.events());
    EventRange range = new EventRange(persistenceId, request.highestSequenceNr() + 1, last);
    return circuitBreaker
        .guarded(() -> writes.write(range, CompletableFuture.completedFuture(plan)))
        .thenApply(
            written ->
                written.rejections().isEmpty() // Otherwise it has the reason of the only write.
                    ? appended(request, plan)
                    : new OwnerAnswer.Rejected(
                        request.correlation(), written.rejections().get(0).orElseThrow()));
  }

  private static OwnerAnswer appended(OwnerRequest request, WritePlan plan) {
    SizeBound sizes = SizeBound.NONE;
    for (Batch<EventRow> batch : plan.batches()) {
      sizes = sizes.then(EventRow.sizesOf(batch));
    }
    return new OwnerAnswer.Appended(request.correlation(), sizes);
  }

  private WritePlan plan(String persistenceId, long highestSequenceNr, List<RecordedEvent> events) {
    List<EventRow> rows = new ArrayList<>(events.size());
    for (RecordedEvent event : events) {
      rows.add(EventMapper.toRow(persistenceId, highestSequenceNr + rows.size() + 1, event));
    }
    return WritePlan.of(rows, settings);
  }

  /**
   * Runs a stream's part of a transaction. It bypasses the circuit breaker, because it waits for
   * other streams, whose failures say nothing about Cassandra.
   */
  private CompletionStage<OwnerAnswer> takePart(OwnerRequest.TakePart part) {
    UUID transaction = part.transaction();
    String id = part.persistenceId();
    Supplier<CompletionStage<Decision>> awaitDecision = // first reports "prepared"
        () -> part.prepared().get().thenApply(commit -> commit ? Decision.COMMIT : Decision.ABORT);
    if (part.events().isEmpty()) { // The stream only keeps its version until the decision.
      return writer
          .change(w -> w.check(id, part.highestSequenceNr(), transaction, awaitDecision))
          .thenApply(decided -> new OwnerAnswer.Confirmed(part.correlation()));
    }
    WritePlan plan = plan(id, part.highestSequenceNr(), part.events());
    if (!plan.rejections().isEmpty()) {
      return CompletableFuture.completedFuture(
          new OwnerAnswer.Rejected(part.correlation(), plan.rejections().get(0).orElseThrow()));
    }
    Batch<EventRow> batch = plan.batches().get(0).asPartOf(transaction);
    return writer
        .change(w -> w.prepare(batch, awaitDecision))
        .thenRun(() -> storage.signalWrite(id)) // Wakes readers, which find the part only now.
        .thenApply(committed -> appended(part, plan));
  }
}

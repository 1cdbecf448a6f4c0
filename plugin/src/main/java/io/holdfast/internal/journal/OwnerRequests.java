// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.events.KeptDeletions;
import io.holdfast.internal.fence.Author;
import io.holdfast.internal.fence.Batch;
import io.holdfast.internal.fence.Decision;
import io.holdfast.internal.fence.Preview;
import io.holdfast.internal.fence.RecoveredStream;
import io.holdfast.internal.fence.Writer;
import io.holdfast.internal.journal.EventWrites.EventRange;
import io.holdfast.internal.memory.SizeBound;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.TimedOperation;
import io.holdfast.serialization.RecordedEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorRef;

/**
 * Executes the requests that the event store's stream actors send to the journal: recover, read the
 * state, confirm the ownership, append, change, and participate in a transaction. It translates
 * each {@link OwnerRequest} to a call of the node's {@link Writer}, and the result to an {@link
 * OwnerAnswer}. Thread-safe.
 *
 * <p>Requests that write go through {@link CurrentWriter#change}, so that a shutdown waits for
 * them.
 */
public final class OwnerRequests {
  private final CassandraStorage storage;
  private final JournalSettings settings;
  private final CurrentWriter current;
  private final EventWrites writes;
  private final WriteRequests circuitBreaker;
  private final Measurements measurements;

  public OwnerRequests(
      CassandraStorage storage,
      JournalSettings settings,
      CurrentWriter current,
      EventWrites writes,
      WriteRequests circuitBreaker,
      Measurements measurements) {
    this.storage = storage;
    this.settings = settings;
    this.current = current;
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
    return switch (request) {
      case OwnerRequest.Append append -> append(append);
      case OwnerRequest.TakePart part -> takePart(part);
      case OwnerRequest.Confirm _ -> // Fails if the stream was taken over.
          current
              .use(writer -> writer.confirm(persistenceId))
              .thenApply(done -> new OwnerAnswer.Confirmed(request.correlation()));
      case OwnerRequest.ReadState readState -> readState(readState);
      case OwnerRequest.Change change ->
          Stopwatch.start(measurements, TimedOperation.DELETION)
              .stopAfter(current.change(owner -> apply(change, owner)))
              .thenApply(stream -> stateOf(request, stream));
      case OwnerRequest.Recover _ -> // Makes this node the owner.
          Stopwatch.start(measurements, TimedOperation.RECOVERY)
              .stopAfter(current.use(writer -> writer.recover(persistenceId)))
              .thenCompose(stream -> owned(request, stream));
    };
  }

  private CompletionStage<OwnerAnswer> owned(OwnerRequest request, RecoveredStream stream) {
    OwnerAnswer.State state = stateOf(request, stream);
    return new Authorship(storage)
        .excludes(Author.EVENT_STORE, request.persistenceId(), stream)
        .thenApply(isExcluded -> isExcluded ? new OwnerAnswer.OfActor(state) : state);
  }

  /** Reads the stream's state, if possible without taking the stream from its owner. */
  private CompletionStage<OwnerAnswer> readState(OwnerRequest.ReadState request) {
    OwnerRequest.PreviewListener listener = request.preview();
    Preview preview =
        new Preview(state -> listener.show(stateOf(request, state)), listener::confirm);
    return Stopwatch.start(measurements, TimedOperation.RECOVERY)
        .stopAfter(current.use(writer -> writer.read(request.persistenceId(), preview)))
        .thenCompose(found ->
            found.isRecovered()
                ? owned(request, found.state())
                : CompletableFuture.completedFuture(
                    new OwnerAnswer.Seen(stateOf(request, found.state()))));
  }

  /** Deleted events whose rows are kept for the feed count as deleted here. */
  private static OwnerAnswer.State stateOf(OwnerRequest request, RecoveredStream stream) {
    RecoveredStream now = KeptDeletions.applyTo(stream);
    return new OwnerAnswer.State(
        request.correlation(),
        now.highestSequenceNr(),
        now.deletedTo(),
        now.properties(),
        now.truncation(),
        now.epoch(),
        now.sizes());
  }

  /**
   * Applies a change, which also removes deleted events that a persistent actor kept for the feed.
   */
  private static CompletionStage<RecoveredStream> apply(
      OwnerRequest.Change change, Writer<EventRow> owner) {
    return owner.change(
        change.persistenceId(),
        stream -> {
          long to = KeptDeletions.deletedTo(change.deleteTo(), stream.properties());
          return CompletableFuture.completedFuture(
              new Writer.Change(to, change.properties(), Optional.of(change.truncation())));
        });
  }

  private CompletionStage<OwnerAnswer> append(OwnerRequest.Append request) {
    String persistenceId = request.persistenceId();
    long last = request.highestSequenceNr() + request.events().size();
    WritePlan plan = plan(persistenceId, request.highestSequenceNr(), request.events());
    EventRange range = new EventRange(persistenceId, request.highestSequenceNr() + 1, last);
    return circuitBreaker
        .guarded(() -> writes.write(range, CompletableFuture.completedFuture(plan)))
        .thenApply(written -> answerOf(request, plan));
  }

  private static OwnerAnswer answerOf(OwnerRequest request, WritePlan plan) {
    if (!plan.rejections().isEmpty()) {
      Exception reason = plan.rejections().get(0).orElseThrow(); // The plan has only one write.
      return new OwnerAnswer.Rejected(request.correlation(), reason);
    }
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
   * Runs the stream's side of a transaction. It bypasses the circuit breaker, because it waits for
   * other streams, whose failures say nothing about Cassandra.
   */
  private CompletionStage<OwnerAnswer> takePart(OwnerRequest.TakePart part) {
    UUID transaction = part.transaction();
    String id = part.persistenceId();
    // Called once the stream is prepared. It tells the actor, which returns the decision.
    Supplier<CompletionStage<Decision>> awaitDecision =
        () -> part.prepared().get().thenApply(commit -> commit ? Decision.COMMIT : Decision.ABORT);
    if (part.events().isEmpty()) { // The stream only keeps its version until the decision.
      return current
          .change(writer -> writer.check(id, part.highestSequenceNr(), transaction, awaitDecision))
          .thenApply(decided -> new OwnerAnswer.Confirmed(part.correlation()));
    }
    WritePlan plan = plan(id, part.highestSequenceNr(), part.events());
    if (!plan.rejections().isEmpty()) {
      return CompletableFuture.completedFuture(answerOf(part, plan));
    }
    Batch<EventRow> batch = plan.batches().get(0).asPartOf(transaction);
    return current
        .change(writer -> writer.prepare(batch, awaitDecision))
        .thenRun(() -> storage.signalWrite(id)) // Wakes readers: the events are visible only now.
        .thenApply(committed -> answerOf(part, plan));
  }
}

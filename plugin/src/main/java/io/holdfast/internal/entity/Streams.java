// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.protocol.AppendAll;
import io.holdfast.eventstore.protocol.StreamChange;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.attempt.Call;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.query.StoredStreams;
import io.holdfast.internal.serialization.SerializedSnapshot;
import io.holdfast.internal.serialization.SubjectKeyStore;
import io.holdfast.serialization.EventData;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * The storage interface below {@link io.holdfast.eventstore.EventStore}: operations on streams
 * whose events are already serialized. {@link ShardedStreams} implements it for a cluster, and the
 * test kit implements it in memory. Thread-safe.
 *
 * <p>Each write method makes one attempt. A refusal is a normal reply. A failed stage means that no
 * reply came, so the outcome is unknown. The caller retries with the same {@link Call}, which
 * ensures that at most one attempt takes effect.
 */
public interface Streams {
  /** The reply assumed for a stream that did not answer in a transaction, which is then aborted. */
  StreamReply.Unavailable UNANSWERED_PART =
      new StreamReply.Unavailable("it gave no answer in time");

  /**
   * See {@link io.holdfast.eventstore.protocol.StreamCommand.AppendBatch}. The stream checks the
   * events with {@link StreamLimits#checkEvents}.
   *
   * @param freshIds whether the ids were generated just now, for this call only
   */
  CompletionStage<StreamReply.ToAppend> append(
      String streamId,
      List<EventData> events,
      ExpectedVersion expectedVersion,
      boolean freshIds,
      Call call);

  /**
   * Appends to several streams, all or none.
   *
   * @param parts as in {@link AppendAll}
   * @param transaction an id that no other call has. The stored events have it
   * @param freshIds as for {@link #append}, for the ids of all events
   * @return the answers of {@link AppendAll.Reply}
   */
  CompletionStage<Map<String, StreamReply.ToAppend>> appendAll(
      List<AppendAll.Part> parts, UUID transaction, boolean freshIds, Call call);

  /** See {@link io.holdfast.eventstore.protocol.StreamCommand.Change}. */
  CompletionStage<StreamReply.ToChange> change(
      String streamId, StreamChange change, ExpectedVersion expectedVersion, Call call);

  /** See {@link io.holdfast.eventstore.protocol.StreamCommand.GetInfo}. */
  CompletionStage<StreamReply.ToGetInfo> info(String streamId, ReadConsistency consistency);

  /**
   * Like {@link #info}, but also returns a bound for the size of the stream's rows, if known.
   *
   * @param onPreview may get the probable answer early, at most once, so that reading can start
   */
  default CompletionStage<SizedQuery.Answer> sizedInfo(
      String streamId,
      ReadConsistency consistency,
      Duration timeout,
      @Nullable Consumer<SizedQuery.Answer> onPreview) {
    return info(streamId, consistency).thenApply(SizedQuery.Answer::of);
  }

  /**
   * Takes or releases the stream's {@link AdvisoryLock}, with which competing command services take
   * turns. The lock holds up no append.
   *
   * @param owner a random number that identifies the caller
   * @param wanted true to wait for the lock, false only to release it
   * @return a version that the stream has reached. Never fails: without an answer, the caller goes
   *     on as if it had the lock
   */
  default CompletionStage<Long> lock(
      String streamId, long owner, boolean wanted, Duration timeout) {
    return CompletableFuture.completedFuture(0L);
  }

  /** The node's limit on concurrent calls. Callers apply it; the methods above do not. */
  default CallQueue calls() {
    return CallQueue.unlimited();
  }

  /**
   * A counter that grows when this node learns that stored events may have been lost and given up.
   * A state that was cached under a lower value may include such events. The stage never fails, and
   * is usually complete already.
   */
  default CompletionStage<Long> era() {
    return CompletableFuture.completedFuture(0L);
  }

  /** Fails like a read of one of the selected streams, if nodes refuse it, as after a loss. */
  default CompletionStage<Void> requireServed(Predicate<String> isSelected) {
    return CompletableFuture.completedFuture(null);
  }

  /** Reads events directly from storage, without asking the stream's actor. */
  StoredStreams stored();

  /** The snapshot with that key, if there is one. */
  CompletionStage<Optional<SerializedSnapshot>> readSnapshot(SerializedSnapshot.Key key);

  /**
   * Saves a snapshot, unless one with the same key and a higher version is stored, or one of its
   * events is deleted.
   */
  CompletionStage<Void> saveSnapshot(SerializedSnapshot snapshot);

  /** The encryption keys, one per subject (a person or other party). */
  SubjectKeyStore subjectKeys();

  /**
   * Runs a call that may block.
   *
   * @return fails with the exception that the call throws, and if the actor system has ended
   */
  <T> CompletionStage<T> blocking(Callable<T> call);

  /** Completes when requests no longer have to wait for this node to join its cluster. */
  CompletionStage<Void> reachable();

  /**
   * Completes when appends from this node can succeed.
   *
   * @return fails if they cannot succeed now. The {@link io.holdfast.internal.errors.FailureKind}
   *     says whether waiting can help
   */
  CompletionStage<Void> ready();

  /** The reason why {@link #ready} waits although Cassandra answers; empty if it does not. */
  default Optional<StorageException> unfinishedStart() {
    return Optional.empty();
  }

  /** A number that grows while the start creates tables. */
  default long schemaChanges() {
    return 0;
  }

  /** Whether the node has shut down, so that no request will be answered again. */
  boolean hasEnded();

  /** The actor system in which the subscriptions to these streams run. */
  ActorSystem<?> system();
}

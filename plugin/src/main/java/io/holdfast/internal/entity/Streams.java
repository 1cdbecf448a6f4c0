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
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Access to streams in their serialized form, on which an {@link io.holdfast.eventstore.EventStore}
 * is built. If a stage fails, no answer came, and the outcome is unknown. A write that is retried
 * gets the same {@link Call} each time. Thread-safe.
 */
public interface Streams {
  /** Stands for the missing answer to a part of a transaction, which is then never committed. */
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
   * Like {@link #info}, and with the size of the stream's rows if that is known.
   *
   * @param onPreview may get the probable answer, at most once
   */
  default CompletionStage<SizedQuery.Answer> sizedInfo(
      String streamId,
      ReadConsistency consistency,
      Duration timeout,
      @Nullable Consumer<SizedQuery.Answer> onPreview) {
    return info(streamId, consistency).thenApply(SizedQuery.Answer::of);
  }

  /**
   * See {@link AdvisoryLock.Request}.
   *
   * @return a version that the stream has reached. Never fails: without an answer, the caller goes
   *     on as if it had the lock
   */
  default CompletionStage<Long> lock(
      String streamId, long owner, boolean wanted, Duration timeout) {
    return CompletableFuture.completedFuture(0L);
  }

  /** Limits the calls of this node. The methods above send single attempts, and do not pass it. */
  default CallQueue calls() {
    return CallQueue.unlimited();
  }

  /**
   * A number that grows when this node learns that events may have been given up. A state that was
   * folded under a lower number may include them. Never fails, and is usually complete.
   */
  default CompletionStage<Long> era() {
    return CompletableFuture.completedFuture(0L);
  }

  /** The events, which are read on this node. */
  StoredStreams stored();

  /** The snapshot with that key, if there is one. */
  CompletionStage<Optional<SerializedSnapshot>> readSnapshot(SerializedSnapshot.Key key);

  /**
   * Saves a snapshot, unless one with the same key and a higher version is stored, or one of its
   * events is deleted.
   */
  CompletionStage<Void> saveSnapshot(SerializedSnapshot snapshot);

  /** The keys of subjects. */
  SubjectKeyStore subjectKeys();

  /**
   * Runs a call that may block.
   *
   * @return fails with the exception that the call throws, and if the actor system has ended
   */
  <T> CompletionStage<T> blocking(Callable<T> call);

  /**
   * Completes when requests are sent, or refused, at once. Requests that are made earlier wait on
   * this node.
   */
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

  /** Whether requests will never be answered again. */
  boolean hasEnded();

  /** The actor system in which the subscriptions to these streams run. */
  ActorSystem<?> system();
}

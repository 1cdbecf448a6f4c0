// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.protocol.AppendAll;
import io.holdfast.eventstore.protocol.StreamChange;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.attempt.Call;
import io.holdfast.internal.query.StoredStreams;
import io.holdfast.internal.query.StreamReader;
import io.holdfast.internal.serialization.SerializedSnapshot;
import io.holdfast.internal.serialization.SubjectKeyStore;
import io.holdfast.serialization.EventData;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The journals of persistent actors, as streams that can only be read. It asks only Cassandra,
 * because a stream entity would take the id over from its actor.
 */
public final class ActorStreams implements Streams {
  public static final String READ_ONLY =
      "ActorEvents can only be read; send the persistent actor a command instead";

  private final SystemEnd end = new SystemEnd();
  private final StreamReader reader;

  /** See {@link StreamReader#ofActors}. */
  public ActorStreams(
      ActorSystem<?> system, String store, BiFunction<Object, String, List<?>> adapter) {
    this.reader = StreamReader.ofActors(system.classicSystem(), store, end, adapter);
    end.await(system, () -> {}); // Does not block: it fails open reads when the system ends.
  }

  @Override
  public StoredStreams stored() {
    return reader;
  }

  @Override
  public CompletionStage<StreamReply.ToGetInfo> info(String streamId, ReadConsistency consistency) {
    return reader
        .storedRange(streamId)
        .thenApply(
            range -> {
              long deletedTo = range.fromVersion() - 1;
              return new StreamReply.Info(
                  range.toVersion(),
                  deletedTo,
                  /* closed= */ false,
                  StreamMetadata.none(),
                  /* metadataRevision= */ 0);
            });
  }

  @Override
  public CompletionStage<StreamReply.ToAppend> append(
      String id, List<EventData> events, ExpectedVersion expected, boolean freshIds, Call call) {
    return completedFuture(new StreamReply.Rejected(READ_ONLY));
  }

  @Override
  public CompletionStage<Map<String, StreamReply.ToAppend>> appendAll(
      List<AppendAll.Part> parts, UUID transaction, boolean freshIds, Call call) {
    StreamReply.ToAppend refusal = new StreamReply.Rejected(READ_ONLY);
    return completedFuture(
        parts.stream().collect(Collectors.toMap(AppendAll.Part::streamId, part -> refusal)));
  }

  @Override
  public CompletionStage<StreamReply.ToChange> change(
      String streamId, StreamChange change, ExpectedVersion expected, Call call) {
    return completedFuture(new StreamReply.Rejected(READ_ONLY));
  }

  @Override
  public CompletionStage<Optional<SerializedSnapshot>> readSnapshot(SerializedSnapshot.Key key) {
    return completedFuture(Optional.empty());
  }

  @Override
  public CompletionStage<Void> saveSnapshot(SerializedSnapshot snapshot) {
    return failedFuture(new UnsupportedOperationException(READ_ONLY));
  }

  @Override
  public SubjectKeyStore subjectKeys() {
    throw new UnsupportedOperationException("persistent actors have no subjects");
  }

  @Override
  public <T> CompletionStage<T> blocking(Callable<T> call) {
    return failedFuture(new UnsupportedOperationException("persistent actors have no master key"));
  }

  @Override
  public CompletionStage<Void> reachable() {
    return completedFuture(null);
  }

  @Override
  public CompletionStage<Void> ready() {
    return reader.find(FeedOffset.now()).thenAccept(offset -> {}); // Shows that the feed answers.
  }

  @Override
  public boolean hasEnded() {
    return end.hasCome();
  }
}

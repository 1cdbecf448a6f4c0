// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.protocol.AppendAll;
import io.holdfast.eventstore.protocol.StreamChange;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.async.Stages;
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
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/** Streams that can only be read. It asks only Cassandra, so it needs no cluster. */
public class ReadOnlyStreams implements Streams {
  private final SystemEnd end = new SystemEnd();
  private final ActorSystem<?> system;
  private final StreamReader reader;
  private final String whyReadOnly;
  private final Executor blocking;

  /** The streams of an event store. */
  public ReadOnlyStreams(ActorSystem<?> system, String store) {
    this(
        system,
        end -> new StreamReader(system, store, end),
        "this store was opened only for reading");
  }

  ReadOnlyStreams(
      ActorSystem<?> system, Function<StreamReader.End, StreamReader> readers, String whyReadOnly) {
    this.system = system;
    this.reader = readers.apply(end);
    this.whyReadOnly = whyReadOnly;
    this.blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
    end.await(system, () -> {}); // Does not block: it fails open reads when the system ends.
  }

  /** See {@link StreamReader#ofAll}. */
  public static Streams ofAll(ActorSystem<?> system, String store) {
    return new ReadOnlyStreams(
        system, end -> StreamReader.ofAll(system, store, end), "the console only reads streams");
  }

  @Override
  public StoredStreams stored() {
    return reader;
  }

  @Override
  public CompletionStage<StreamReply.ToGetInfo> info(String streamId, ReadConsistency consistency) {
    return reader
        .extent(streamId)
        .thenApply(stream ->
            StreamProperties.of(stream.properties())
                .info(stream.version(), stream.deletedTo(), stream.truncation()));
  }

  @Override
  public CompletionStage<StreamReply.ToAppend> append(
      String id, List<EventData> events, ExpectedVersion expected, boolean freshIds, Call call) {
    return completedFuture(new StreamReply.Rejected(whyReadOnly));
  }

  @Override
  public CompletionStage<Map<String, StreamReply.ToAppend>> appendAll(
      List<AppendAll.Part> parts, UUID transaction, boolean freshIds, Call call) {
    StreamReply.ToAppend refusal = new StreamReply.Rejected(whyReadOnly);
    return completedFuture(
        parts.stream().collect(Collectors.toMap(AppendAll.Part::streamId, part -> refusal)));
  }

  @Override
  public CompletionStage<StreamReply.ToChange> change(
      String streamId, StreamChange change, ExpectedVersion expected, Call call) {
    return completedFuture(new StreamReply.Rejected(whyReadOnly));
  }

  @Override
  public CompletionStage<Optional<SerializedSnapshot>> readSnapshot(SerializedSnapshot.Key key) {
    return completedFuture(Optional.empty());
  }

  @Override
  public CompletionStage<Void> saveSnapshot(SerializedSnapshot snapshot) {
    return failedFuture(new UnsupportedOperationException(whyReadOnly));
  }

  @Override
  public SubjectKeyStore subjectKeys() {
    return reader.subjectKeys();
  }

  @Override
  public <T> CompletionStage<T> blocking(Callable<T> call) {
    return end.guard(Stages.call(blocking, call));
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
  public ActorSystem<?> system() {
    return system;
  }

  @Override
  public boolean hasEnded() {
    return end.hasCome();
  }
}

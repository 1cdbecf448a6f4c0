// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import static io.holdfast.internal.eventstore.calls.Refusals.checked;
import static io.holdfast.internal.eventstore.calls.Refusals.notStored;
import static io.holdfast.internal.eventstore.calls.Refusals.readFailure;
import static io.holdfast.internal.eventstore.calls.Refusals.reject;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.internal.entity.StreamLimits;
import io.holdfast.internal.entity.Streams;
import io.holdfast.internal.eventstore.codec.EventCodec;
import io.holdfast.internal.eventstore.encryption.SubjectEncryption;
import io.holdfast.internal.serialization.ErrorsAsExceptions;
import io.holdfast.internal.serialization.SerializedSnapshot;
import io.holdfast.internal.serialization.StrictWrites;
import io.holdfast.internal.serialization.SubjectPayloads;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.TypedPayload;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves and reads snapshots of streams. Their states are serialized like payloads. {@link
 * SnapshotFields} finds states of which an earlier build may have lost a field, and such states are
 * ignored. {@code reject} throws if a check of the input has found a problem, and {@code checked}
 * turns that into a failed stage. Thread-safe.
 */
record Snapshots(Streams streams, EventCodec codec, StreamLimits limits) {
  private static final Logger LOG = LoggerFactory.getLogger(Snapshots.class);

  CompletionStage<Void> save(StreamSnapshot<?> snapshot) {
    String streamId = snapshot.streamId();
    return checked(() -> {
      reject(streamId, limits.checkStreamId(streamId));
      return serialize(codec.encryption() == null ? snapshot : SnapshotSubjects.onSave(snapshot))
          .thenCompose(data -> {
            reject(streamId, limits.checkSnapshot(data));
            return streams.saveSnapshot(data);
          })
          .exceptionally(failure -> {
            String summary =
                "the snapshot '%s' of stream '%s' could not be saved"
                    .formatted(snapshot.name(), streamId);
            throw notStored(streamId, summary, failure);
          });
    });
  }

  private CompletionStage<SerializedSnapshot> serialize(StreamSnapshot<?> snapshot) {
    return orRejected(
        snapshot,
        () -> {
          Object state = snapshot.state();
          String type = codec.serializer().typeOf(state).orElseThrow(() -> notRegistered(state));
          return serializerWithKey(snapshot, new TypedPayload(type, state))
              .thenApply(
                  serializer -> orRejected(snapshot, () -> toStored(snapshot, type, serializer)));
        });
  }

  private static IllegalArgumentException notRegistered(Object state) {
    return new IllegalArgumentException(
        "%s is not registered with the serializer; register the class"
            .formatted(state.getClass().getName()));
  }

  private CompletionStage<EventSerializer> serializerWithKey(
      StreamSnapshot<?> snapshot, TypedPayload state) {
    SubjectEncryption encryption = codec.encryption();
    if (encryption != null) {
      return encryption.toWrite(state, snapshot.subject());
    } else if (snapshot.subject() != null) {
      throw new IllegalArgumentException(
          "it has the subject '%s', and this store encrypts nothing for subjects"
              .formatted(snapshot.subject()));
    }
    return completedFuture(codec.serializer());
  }

  private static SerializedSnapshot toStored(
      StreamSnapshot<?> snapshot, String type, EventSerializer serializer) {
    return new SerializedSnapshot(
        new SerializedSnapshot.Key(
            snapshot.streamId(),
            snapshot.firstVersion(),
            snapshot.name(),
            snapshot.schemaVersion()),
        snapshot.version(),
        type,
        SnapshotFields.flagged(serializer, type, serializer.serialize(type, snapshot.state())));
  }

  /** Calls the serializer, and tells it to fail rather than lose a field. A failure rejects. */
  private static <T> T orRejected(StreamSnapshot<?> snapshot, Callable<T> call) {
    try {
      return ErrorsAsExceptions.call(() -> StrictWrites.during(call));
    } catch (Exception e) { // a serializer may throw any exception
      throw new RejectedException(
          snapshot.streamId(),
          "the snapshot '%s' of stream '%s' was not taken: %s"
              .formatted(snapshot.name(), snapshot.streamId(), e.getMessage()),
          e);
    }
  }

  CompletionStage<Optional<StreamSnapshot<?>>> read(
      StreamInfo stream, String name, int schemaVersion) {
    String streamId = stream.streamId();
    return checked(() -> {
      reject(streamId, limits.checkStreamId(streamId));
      if (!stream.exists()) {
        return completedFuture(Optional.empty());
      }
      var key = new SerializedSnapshot.Key(streamId, stream.firstVersion(), name, schemaVersion);
      return streams
          .readSnapshot(key)
          .thenCompose(
              found -> found.map(this::readWithKey).orElse(completedFuture(Optional.empty())))
          .thenApply(found -> {
            found.ifPresent(stored -> SnapshotSubjects.onRead(stream, stored));
            return found;
          })
          .exceptionally(failure -> {
            throw readFailure(streamId, failure);
          });
    });
  }

  private CompletionStage<Optional<StreamSnapshot<?>>> readWithKey(SerializedSnapshot data) {
    SubjectEncryption encryption = codec.encryption();
    return encryption == null
        ? completedFuture(deserialize(data, codec.serializer()))
        : encryption
            .toRead(List.of(data.state()))
            .thenApply(serializer -> deserialize(data, serializer));
  }

  /** Empty if the state cannot be read. It is only a copy, and is replaced by the next one. */
  private Optional<StreamSnapshot<?>> deserialize(
      SerializedSnapshot data, EventSerializer withKeys) {
    SerializedSnapshot.Key key = data.key();
    String reason;
    try {
      List<TypedPayload> read =
          ErrorsAsExceptions.call(
              () -> withKeys.deserialize(data.type(), SnapshotFields.unflagged(data.state())));
      if (read.size() != 1) {
        reason = "it is read as %s objects".formatted(read.size());
      } else if (read.get(0).payload() instanceof ErasedPayload erased) {
        reason = "its subject '%s' was erased".formatted(erased.subject());
      } else {
        SnapshotFields.requireWhole(codec.serializer(), withKeys, data, read.get(0));
        return Optional.of(
            new StreamSnapshot<>(
                key.streamId(),
                key.name(),
                key.schemaVersion(),
                key.firstVersion(),
                data.version(),
                read.get(0).payload(),
                SubjectPayloads.subjectOf(data.state())));
      }
    } catch (Exception e) { // a serializer may throw any exception
      reason = String.valueOf(e.getMessage());
    }
    LOG.info(
        "The snapshot '{}' of stream '{}' at version {} is ignored, since it cannot be read: {}",
        key.name(),
        key.streamId(),
        data.version(),
        reason);
    return Optional.empty();
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.internal.async.Stages;
import io.holdfast.serialization.SerializationException;
import java.io.NotSerializableException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.dispatch.ExecutionContexts;
import org.apache.pekko.serialization.AsyncSerializer;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.Serialization$;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Function0;
import scala.Option;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;

/**
 * Converts objects to bytes and back with the actor system's serializers. An exception from a
 * serializer fails the future. Thread-safe.
 *
 * <p>The returned future is complete already, unless the serializer is an {@link AsyncSerializer}.
 * In that case it completes on a thread of that serializer.
 */
public final class ObjectSerialization {
  private static final ExecutionContext CALLING_THREAD =
      ExecutionContexts.fromExecutor(Runnable::run);

  /** A serializer that never answers would block later operations, or hold memory for reads. */
  private static final Duration ASYNC_TIMEOUT = Duration.ofMinutes(1);

  private static final Logger LOG = LoggerFactory.getLogger(ObjectSerialization.class);
  private static final long WARNING_PAUSE_NANOS = Duration.ofMinutes(1).toNanos();

  /** The id of Pekko's serializer for the origins and version vectors of replicated events. */
  private static final int REPLICATION_SERIALIZER = 40;

  /** A chain of causes may be a cycle. */
  private static final int MAX_CAUSES = 32;

  private final AtomicLong nextWarning = new AtomicLong(System.nanoTime());
  private final Serialization serialization;
  private final Duration limit;

  public ObjectSerialization(ActorSystem system) {
    this(system, ASYNC_TIMEOUT);
  }

  ObjectSerialization(ActorSystem system, Duration limit) {
    this.serialization = SerializationExtension.get(system);
    this.limit = limit;
  }

  public CompletableFuture<SerializedObject> serialize(Object object) {
    return catching(() -> {
      Serializer serializer = serialization.findSerializerFor(object);
      return serializer instanceof AsyncSerializer async
          ? callAsync(() -> async.toBinaryAsync(object))
              .thenApply(bytes -> serialized(serializer, object, bytes))
          : completedFuture(serialized(serializer, object, serialization.serialize(object).get()));
    });
  }

  private static <T> CompletableFuture<T> catching(Callable<CompletableFuture<T>> call) {
    try {
      return ErrorsAsExceptions.call(call);
    } catch (Exception e) { // a serializer may throw any exception
      return failedFuture(e);
    }
  }

  private static SerializedObject serialized(Serializer serializer, Object object, byte[] bytes) {
    return new SerializedObject(
        serializer.identifier(),
        Utf8Strings.checked(
            "the serializer's manifest", Serializers.manifestFor(serializer, object)),
        ByteString.fromArrayUnsafe(bytes));
  }

  public CompletableFuture<Object> deserialize(SerializedObject object) {
    byte[] bytes = object.bytes().toArrayUnsafe();
    return catching(() -> {
      Option<Serializer> serializer =
          serialization.serializerByIdentity().get(object.serializerId());
      return serializer.nonEmpty() && serializer.get() instanceof AsyncSerializer async
          ? callAsync(() -> async.fromBinaryAsync(bytes, object.manifest()))
          : completedFuture(
              serialization.deserialize(bytes, object.serializerId(), object.manifest()).get());
    });
  }

  /**
   * The metadata of an event or a snapshot; empty if there is none, or if this build does not know
   * its class, manifest or serializer. Any other failure may be temporary, and fails the future.
   * The metadata of a replica is never left out: it would then apply events twice.
   */
  public CompletableFuture<Optional<Object>> metadata(
      @Nullable SerializedObject metadata, String persistenceId, long sequenceNr) {
    if (metadata == null) {
      return completedFuture(Optional.empty());
    }
    return deserialize(metadata)
        .thenApply(Optional::ofNullable)
        .exceptionally(failure -> {
          Throwable cause = Stages.unwrap(failure);
          requireDispensable(metadata, cause);
          if (mayWarn()) {
            LOG.warn(
                "The metadata of '{}' at {} (serializer {}, manifest '{}') cannot be read, and is left out: {}. This is logged once a minute",
                persistenceId,
                sequenceNr,
                metadata.serializerId(),
                metadata.manifest(),
                cause.toString());
          }
          return Optional.empty();
        });
  }

  private static void requireDispensable(SerializedObject metadata, Throwable failure) {
    boolean isOfReplica = metadata.serializerId() == REPLICATION_SERIALIZER;
    if (isOfReplica || !isUnknownType(failure)) {
      throw new SerializationException(
          "serializer %s has failed at its metadata (manifest '%s'): %s. %s"
              .formatted(
                  metadata.serializerId(),
                  metadata.manifest(),
                  failure,
                  isOfReplica
                      ? "Use the version of Pekko that wrote it, because replicated event sourcing needs it"
                      : "To leave the metadata out, let the serializer throw a NotSerializableException"),
          failure);
    }
  }

  private static boolean isUnknownType(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .limit(MAX_CAUSES)
        .anyMatch(cause ->
            cause instanceof NotSerializableException || cause instanceof ClassNotFoundException);
  }

  private boolean mayWarn() {
    long now = System.nanoTime();
    long next = nextWarning.get();
    return now - next >= 0 && nextWarning.compareAndSet(next, now + WARNING_PAUSE_NANOS);
  }

  private <T> CompletableFuture<T> callAsync(Function0<Future<T>> call) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Serialization$.MODULE$
        .withTransportInformation(serialization.system(), call)
        .onComplete(
            done ->
                done.isSuccess()
                    ? result.complete(done.get())
                    : result.completeExceptionally(unboxed(done.failed().get())),
            CALLING_THREAD);
    return result.isDone()
        ? result
        : Stages.within(
            limit,
            result,
            late ->
                new SerializationException(
                    "its serializer has not answered for %s s".formatted(limit.toSeconds()), late));
  }

  /** Scala's futures wrap errors in an exception without any information. */
  private static Throwable unboxed(Throwable failure) {
    return failure instanceof ExecutionException && failure.getCause() instanceof Error error
        ? new SerializationException(error.toString(), error)
        : failure;
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import io.holdfast.serialization.SerializedPayload;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/**
 * The subjects of a store that {@linkplain EventStoreBuilder#encryption encrypts} payloads: the
 * people or other entities whose data the payloads contain. Each subject has its own key, which is
 * stored in the keyspace, encrypted with the master key. Thread-safe.
 */
public interface Subjects {
  /**
   * Erases a subject: destroys the key, so that the subject's payloads can never be read again.
   * They are read as {@link ErasedPayload} from then on, or in their {@linkplain
   * EventStoreBuilder#redaction redacted form}. Streams and versions stay as they are. Durable
   * subscriptions run their {@link io.holdfast.eventstore.subscription.ErasureHandler}s.
   *
   * <p>When the stage completes, the erasure is stored. This store honours it immediately, and
   * those of other nodes within {@code holdfast.event-store.key-cache-time} (30 s by default).
   * There, a {@link io.holdfast.eventstore.decider.CommandService} may remember a state for another
   * 30 s. Backups still have the key.
   *
   * <p>An erased subject gets no new key: from then on, appends of its payloads are rejected,
   * unless they equal their redacted form. On other nodes, such an append may succeed until they
   * honour the erasure. Its payload is erased, too. Erasing a subject again changes nothing.
   *
   * @return whether the subject ever had a key. If not, no payload was encrypted for it, and
   *     perhaps its id is wrong. Fails with {@link UnknownOutcomeException} if the key may still be
   *     there, or subscriptions may not learn of the erasure: then erase the subject again
   */
  CompletionStage<Boolean> erase(String subject);

  /**
   * Reads all events of a subject, as for a subject access request. It decrypts no other event, but
   * scans all streams, so its running time grows with the size of the store.
   *
   * <p>The source emits each stored event that was acknowledged before it was run, once and in
   * stream order. If the subject is erased, so are the payloads.
   *
   * @return fails like {@link EventStore#readAll}, and with a {@link RejectedException} if the id
   *     is invalid
   */
  default Source<StreamDomainEvent<?>, NotUsed> events(String subject) {
    return Source.failed(
        new UnsupportedOperationException(
            "%s cannot read the events of a subject; pass events(subject) on to the store's subjects()"
                .formatted(getClass().getName())));
  }

  /**
   * The {@linkplain EventStoreBuilder#redaction redacted form} that an append would store with a
   * payload. Use it to keep a copy of an event that must outlive an erasure. Makes no request.
   *
   * @return as {@link EventStore#serializer} writes it; empty if the payload has no subject, or no
   *     redacted form
   * @throws RuntimeException if the serializer or one of the application's functions fails
   */
  default Optional<SerializedPayload> redactedForm(String type, Object payload) {
    return Optional.empty();
  }

  /**
   * Re-encrypts all keys with the current master key, after which the previous one is no longer
   * needed. May run while the store is in use. After a failure, some keys may still be encrypted
   * with the previous master key, so call this method again. {@link EventStore#withTimeout} does
   * not limit it.
   *
   * <p>Stores that have only the previous master key cannot create keys from then on. Takes at
   * least two seconds, to leave time for the keys that such stores have already sent to Cassandra.
   *
   * @return the number of keys. Fails with {@link UnknownOutcomeException} if the master key cannot
   *     decrypt some of them; the message names subjects
   */
  CompletionStage<Long> reencryptKeys();
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.MasterKey;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.BiFunction;

/** Configures and starts an {@link EventStore}; see {@link EventStore#builder}. Not thread-safe. */
public interface EventStoreBuilder {
  /**
   * Selects a store other than {@code holdfast} in the same actor system. Its configuration is at
   * another path, has all sections that {@code holdfast} has, and has its own keyspace.
   *
   * <pre>{@code
   * tenant2 = ${holdfast} { cassandra.keyspace = tenant2 }
   * }</pre>
   *
   * @param path the path of the sections, such as {@code tenant2}. All nodes must use the same path
   * @throws IllegalStateException if the builder is for a store with its own streams, such as the
   *     in-memory store
   */
  EventStoreBuilder config(String path);

  /** Replaces the serializer of payloads. The default is JSON without registered types. */
  EventStoreBuilder serializer(EventSerializer serializer);

  /**
   * Encrypts the payloads of subjects, such as people, with one key per subject. Holdfast generates
   * these keys and keeps them in the keyspace, encrypted with the master key. {@link
   * Subjects#erase} destroys the key of a subject, and so makes its payloads unreadable.
   *
   * <p>Without this setting, a store encrypts nothing, and cannot read such payloads. Roll it out
   * to all nodes first, with a function that returns nothing. Payloads that are not encrypted
   * remain readable. Needs {@code com.google.crypto.tink:tink} on the class path.
   *
   * @param masterKey must be able to decrypt what the master keys of all other nodes have encrypted
   * @param subjectOf the id of the subject to whom a payload belongs, given the event's logical
   *     type name and the payload; empty to store the payload unencrypted. It must be the same when
   *     an append is retried. It is stored in plaintext, and has the same limits as a stream id.
   *     The function also gets the states of snapshots that have no subject yet. It must be
   *     thread-safe and must not block. An exception rejects the append
   */
  EventStoreBuilder encryption(
      MasterKey masterKey, BiFunction<String, Object, Optional<String>> subjectOf);

  /**
   * Lets events outlive their personal data. The redacted form of a payload is stored unencrypted,
   * alongside its ciphertext. After the erasure, all readers get that form as an ordinary event,
   * which is {@linkplain StreamDomainEvent#isRedacted flagged}. Events that are already stored stay
   * as they are. Needs {@link #encryption}.
   *
   * @param redact gets the logical type name and the payload of each event that has a subject. It
   *     returns a new object of the same event type without the personal data, or nothing to erase
   *     the whole payload. It must be thread-safe and must not block. An exception rejects the
   *     append
   */
  default EventStoreBuilder redaction(BiFunction<String, Object, Optional<?>> redact) {
    throw new UnsupportedOperationException(getClass().getName() + " does not pass redaction on");
  }

  /** Replaces the generator of ids for events that have none. The default is random UUIDs. */
  EventStoreBuilder idGenerator(IdGenerator idGenerator);

  /**
   * Replaces the clock. The default is the system's clock. The clock sets the timestamps of events,
   * and decides which events are too old to be kept. Timestamps are set by the node that hosts the
   * stream, for appends from any node. All stores that share the streams of an actor system
   * therefore use the same clock: a store without its own clock uses the clock of the first store.
   */
  EventStoreBuilder clock(InstantSource clock);

  /**
   * Starts to host streams on this node, and returns the store. This method does not wait for
   * Cassandra or the cluster; the store's operations do.
   *
   * @throws IllegalArgumentException if a setting is out of range, or if the clock fails
   * @throws IllegalStateException if the actor system is not configured for a cluster, already
   *     hosts the streams with another clock or other settings, or has opened the keyspace as
   *     another store
   * @throws UnavailableException if the actor system is shutting down
   */
  EventStore start();
}

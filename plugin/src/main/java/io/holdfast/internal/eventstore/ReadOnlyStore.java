// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.IdGenerator;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.entity.EventStoreSettings;
import io.holdfast.internal.entity.ReadOnlyStreams;
import io.holdfast.internal.eventstore.codec.EventCodec;
import io.holdfast.internal.eventstore.encryption.SubjectEncryption;
import io.holdfast.serialization.EventSerializer;
import java.time.InstantSource;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * The store of the console. It reads all streams of a keyspace, including those of persistent
 * actors, and asks no actor.
 */
public final class ReadOnlyStore {
  private ReadOnlyStore() {}

  /**
   * Opens the store whose sections have the path {@code config}.
   *
   * @param serializer gets each payload, after the decryption with a subject's key
   * @param keysOf lends the keys of its subjects; {@code null} to leave payloads encrypted
   */
  public static EventStore of(
      ActorSystem<?> system,
      String config,
      EventSerializer serializer,
      @Nullable EventStore keysOf) {
    EventStoreSettings settings = EventStoreSettings.ofActors(system.settings().config(), config);
    SubjectEncryption lent = keysOf == null ? null : codecOf(keysOf).encryption();
    SubjectEncryption decryption =
        lent == null
            ? null
            : new SubjectEncryption(
                serializer,
                /* subjectOf= */ (type, payload) -> Optional.empty(),
                /* redaction= */ (type, payload) -> Optional.empty(),
                lent.keys(),
                settings.limits());
    return new StreamEventStore(
        config,
        ReadOnlyStreams.ofAll(system, config),
        new EventCodec(serializer, IdGenerator.randomUuid(), decryption),
        Clocks.of(InstantSource.system(), system.executionContext()),
        /* measurements= */ null,
        settings);
  }

  /**
   * Reads the streams of {@code readOnly} with the serializer and the keys of a service's store.
   */
  public static EventStore decodingLike(EventStore readOnly, EventStore service) {
    StreamEventStore source = (StreamEventStore) readOnly;
    return new StreamEventStore(
        source.config(),
        source.backend(),
        codecOf(service),
        Clocks.system(),
        /* measurements= */ null,
        source.settings());
  }

  /** The serializer of the store behind any wrappers. */
  public static EventSerializer serializerOf(EventStore store) {
    return codecOf(store).serializer();
  }

  private static EventCodec codecOf(EventStore store) {
    return Delegates.ownStore(store).codec();
  }
}

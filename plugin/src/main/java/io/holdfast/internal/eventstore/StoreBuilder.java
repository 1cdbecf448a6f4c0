// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.EventStoreBuilder;
import io.holdfast.eventstore.IdGenerator;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.entity.ActorStreams;
import io.holdfast.internal.entity.EventStoreSettings;
import io.holdfast.internal.entity.MessageReaders;
import io.holdfast.internal.entity.ReadOnlyStreams;
import io.holdfast.internal.entity.ShardedStreams;
import io.holdfast.internal.entity.StreamHost;
import io.holdfast.internal.entity.Streams;
import io.holdfast.internal.eventstore.codec.ActorPayloads;
import io.holdfast.internal.eventstore.codec.EventCodec;
import io.holdfast.internal.eventstore.codec.MessageChecks;
import io.holdfast.internal.eventstore.encryption.SubjectEncryption;
import io.holdfast.internal.eventstore.encryption.SubjectKeys;
import io.holdfast.internal.eventstore.encryption.WithholdingSerializer;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.pekko.PekkoVersion;
import io.holdfast.internal.settings.Section;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.MasterKey;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** Builds event stores over sharded streams, a test kit's, or actors' events. Not thread-safe. */
public final class StoreBuilder implements EventStoreBuilder {
  /**
   * The streams, and clocks whose wall clock sets their timestamps. Only sharded streams take
   * messages.
   */
  private record Hosted(Streams streams, Clocks clocks, @Nullable MessageReaders messages) {
    Hosted(Streams streams, Clocks clocks) {
      this(streams, clocks, null);
    }
  }

  @FunctionalInterface
  private interface Host {
    Hosted start(EventStoreSettings settings, @Nullable InstantSource clock);
  }

  private final Function<String, EventStoreSettings> settingsAt;
  private final Host host;

  /** {@code null} for a store in memory. */
  private final @Nullable ActorSystem<?> system;

  private String configPath = Section.DEFAULT_STORE;
  private EventSerializer serializer = JsonEventSerializer.of();
  private IdGenerator idGenerator = IdGenerator.randomUuid();
  private @Nullable InstantSource clock;
  private @Nullable MasterKey masterKey;
  private @Nullable BiFunction<String, Object, Optional<?>> redaction;
  private BiFunction<String, Object, Optional<String>> subjectOf =
      (type, payload) -> Optional.empty();

  private StoreBuilder(
      Function<String, EventStoreSettings> settingsAt, Host host, @Nullable ActorSystem<?> system) {
    this.settingsAt = settingsAt;
    this.host = host;
    this.system = system;
  }

  /** See {@link EventStore#builder}. */
  public static StoreBuilder of(ActorSystem<?> system) {
    requireNonNull(system, "system");
    PekkoVersion.check();
    return new StoreBuilder(
        path -> EventStoreSettings.of(system.settings().config(), path),
        (settings, clock) -> sharded(system, settings, clock),
        system);
  }

  private static Hosted sharded(
      ActorSystem<?> system, EventStoreSettings settings, @Nullable InstantSource clock) {
    StreamHost sharding = StreamHost.start(system, settings, clock);
    return new Hosted(
        new ShardedStreams(sharding, settings, InstantSource.system()),
        Clocks.of(sharding.clock(), system.executionContext()),
        sharding.messageReaders());
  }

  /** Builds an event store that only reads. The actor system needs no cluster. */
  public static StoreBuilder readOnly(ActorSystem<?> system) {
    return new StoreBuilder(
        path -> EventStoreSettings.ofActors(system.settings().config(), path),
        (parsed, clock) ->
            new Hosted(
                new ReadOnlyStreams(system, parsed.store()),
                Clocks.of(
                    clock == null ? InstantSource.system() : clock, system.executionContext())),
        system);
  }

  /** Builds an event store over a test kit's streams, which get the builder's clock. */
  public static StoreBuilder over(
      EventStoreSettings settings, Function<InstantSource, Streams> streams) {
    requireNonNull(settings, "settings");
    requireNonNull(streams, "streams");
    return new StoreBuilder(
        path -> settings,
        (parsed, given) -> {
          InstantSource clock = given == null ? InstantSource.system() : given;
          return new Hosted(streams.apply(clock), Clocks.of(clock));
        },
        /* system= */ null);
  }

  /** See {@link io.holdfast.eventstore.ActorEvents}. */
  public static EventStore ofActors(
      ActorSystem<?> system, String config, BiFunction<Object, String, List<?>> adapter) {
    EventStoreSettings parsed = EventStoreSettings.ofActors(system.settings().config(), config);
    return new StreamEventStore(
        config,
        new ActorStreams(system, config, adapter),
        new EventCodec(new ActorPayloads(), IdGenerator.randomUuid()),
        Clocks.of(InstantSource.system(), system.executionContext()),
        /* measurements= */ null,
        parsed);
  }

  @Override
  public StoreBuilder config(String path) {
    requireNonNull(path, "path");
    if (system == null) {
      throw new IllegalStateException(
          "config(\"%s\"): a store in memory has no keyspace; each that is started is another one"
              .formatted(path));
    }
    this.configPath = path;
    return this;
  }

  @Override
  public StoreBuilder serializer(EventSerializer serializer) {
    this.serializer = requireNonNull(serializer, "serializer");
    return this;
  }

  @Override
  public StoreBuilder idGenerator(IdGenerator idGenerator) {
    this.idGenerator = requireNonNull(idGenerator, "idGenerator");
    return this;
  }

  @Override
  public StoreBuilder clock(InstantSource clock) {
    this.clock = requireNonNull(clock, "clock");
    return this;
  }

  @Override
  public StoreBuilder encryption(
      MasterKey masterKey, BiFunction<String, Object, Optional<String>> subjectOf) {
    this.masterKey = requireNonNull(masterKey, "masterKey");
    this.subjectOf = requireNonNull(subjectOf, "subjectOf");
    return this;
  }

  @Override
  public StoreBuilder redaction(BiFunction<String, Object, Optional<?>> redact) {
    this.redaction = requireNonNull(redact, "redact");
    return this;
  }

  /** A clock that tells no time, such as a mock, would fail each stream when it is used. */
  private static void check(InstantSource clock) {
    try {
      var _ = clock.millis();
    } catch (RuntimeException e) {
      throw new IllegalArgumentException(
          "clock %s: has no time in milliseconds since 1970: %s".formatted(clock, e.getMessage()),
          e);
    }
  }

  @Override
  public EventStore start() {
    if (redaction != null && masterKey == null) {
      throw new IllegalStateException(
          "redaction is set, but nothing is encrypted, so nothing could be erased: also call encryption");
    }
    if (clock != null) {
      check(clock);
    }
    EventStoreSettings parsed = settingsAt.apply(configPath);
    Hosted hosted = host.start(parsed, clock);
    EventCodec codec = codec(hosted.streams(), parsed);
    MessageReaders messages = hosted.messages();
    if (messages != null) {
      messages.add(codec.serializer(), new MessageChecks(codec.serializer()));
    }
    return new StreamEventStore(
        system == null ? "" : configPath,
        hosted.streams(),
        codec,
        hosted.clocks(),
        system == null ? null : Measurements.get(system),
        parsed);
  }

  private EventCodec codec(Streams streams, EventStoreSettings parsed) {
    if (masterKey == null) {
      return new EventCodec(serializer, idGenerator);
    }
    // Keeps personal data out of the messages of the serializer's failures.
    WithholdingSerializer withholding = new WithholdingSerializer(serializer, subjectOf);
    SubjectKeys keys = new SubjectKeys(streams, masterKey, parsed.keyCacheTime());
    return new EventCodec(
        withholding,
        idGenerator,
        new SubjectEncryption(
            withholding,
            withholding::subjectOfNew,
            redaction == null ? (type, payload) -> Optional.empty() : redaction,
            keys,
            parsed.limits()));
  }
}

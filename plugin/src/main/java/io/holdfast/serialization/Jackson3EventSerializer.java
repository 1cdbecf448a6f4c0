// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.serialization.jackson3.Jackson3Binding;
import io.holdfast.internal.serialization.jackson3.Jackson3Trees;
import io.holdfast.internal.serialization.json.Jackson;
import io.holdfast.internal.serialization.json.JacksonVersions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.json.JsonMapper;

/**
 * Writes JSON with Jackson 3, the version that Spring Boot 4 uses. Needs {@code
 * tools.jackson.core:jackson-databind} 3.1 or later on the class path.
 *
 * <p>Registration, upcasters and the stored JSON are those of {@link JsonEventSerializer}, so
 * upcasters get Jackson 2 trees. Events of types that are not registered are read as Jackson 3
 * trees. Thread-safe.
 */
public final class Jackson3EventSerializer implements EventSerializer {
  private final JsonEventSerializer json;

  private Jackson3EventSerializer(JsonEventSerializer json) {
    this.json = json;
  }

  /**
   * A {@linkplain #lossless lossless} serializer for payloads of these types; see {@link
   * Builder#register(Class)}.
   */
  public static Jackson3EventSerializer of(Class<?>... types) {
    return lossless().buildWith(types);
  }

  /**
   * Configures a serializer that rejects each payload of a registered class that differs from a
   * copy that is read from its JSON; see {@link JsonEventSerializer#lossless()}. It compares fields
   * only in snapshots, and in classes whose {@code equals} cannot compare copies.
   *
   * @throws IllegalStateException if Jackson 3 is not on the class path
   */
  public static Builder lossless() {
    if (!Jackson.THREE.isPresent()) {
      throw new IllegalStateException(
          "Jackson 3 is not on the class path; add tools.jackson.core:jackson-databind");
    }
    return new Builder();
  }

  @Override
  public Optional<String> typeOf(Object payload) {
    return json.typeOf(payload);
  }

  @Override
  public SerializedPayload serialize(String type, Object payload) {
    return json.serialize(type, payload);
  }

  @Override
  public List<EventContent> contents(String type, SerializedPayload payload) {
    return json.contents(type, payload);
  }

  @Override
  public List<TypedPayload> deserialize(String type, SerializedPayload payload) {
    return json.deserialize(type, payload);
  }

  @Override
  public List<TypeChange> typeChanges() {
    return json.typeChanges();
  }

  @Override
  public Map<String, Class<?>> payloadClasses() {
    return json.payloadClasses();
  }

  @Override
  public boolean mayReadAs(String type, Class<?> payloadClass) {
    return json.mayReadAs(type, payloadClass);
  }

  @Override
  public Map<String, Integer> knownTypes() {
    return json.knownTypes();
  }

  @Override
  public boolean drops(String type, int schemaVersion) {
    return json.drops(type, schemaVersion);
  }

  /** Configures a {@link Jackson3EventSerializer}. Not thread-safe. */
  public static final class Builder {
    private final JsonEventSerializer.Builder common = JsonEventSerializer.lossless();
    private final List<JacksonModule> modules = new ArrayList<>();
    private @Nullable JsonMapper mapper;

    private Builder() {}

    /**
     * Declares that events and snapshots of this class, or of its subtypes, may differ from their
     * copies, for example because a value is masked.
     */
    public Builder allowLoss(Class<?> type) {
      common.allowLoss(type);
      return this;
    }

    /**
     * Replaces the mapper. Only the default mapper writes the same JSON as {@link
     * JsonEventSerializer}.
     */
    public Builder mapper(JsonMapper mapper) {
      this.mapper = requireNonNull(mapper, "mapper");
      return this;
    }

    /** Adds a module. Those for Kotlin and Scala are added if they are on the class path. */
    public Builder module(JacksonModule module) {
      modules.add(requireNonNull(module, "module"));
      return this;
    }

    /** See {@link JsonEventSerializer.Builder#register(Class)}. */
    public Builder register(Class<?> type) {
      common.register(type);
      return this;
    }

    /** See {@link JsonEventSerializer.Builder#register(String, Class)}. */
    public Builder register(String name, Class<?> type) {
      common.register(name, type);
      return this;
    }

    /** See {@link JsonEventSerializer.Builder#register(String, Class, int)}. */
    public Builder register(String name, Class<?> type, int schemaVersion) {
      common.register(name, type, schemaVersion);
      return this;
    }

    /** See {@link JsonEventSerializer.Builder#upcaster(String, int, Set, Upcaster)}. */
    public Builder upcaster(
        String type, int schemaVersion, Set<String> produces, Upcaster upcaster) {
      common.upcaster(type, schemaVersion, produces, upcaster);
      return this;
    }

    /** See {@link JsonEventSerializer.Builder#drop(String, int)}. */
    public Builder drop(String type, int schemaVersion) {
      common.drop(type, schemaVersion);
      return this;
    }

    private Jackson3EventSerializer buildWith(Class<?>[] types) {
      Stream.of(requireNonNull(types, "types")).forEach(this::register);
      return build();
    }

    /**
     * Creates the serializer. It rejects each payload that it could not read.
     *
     * @throws IllegalArgumentException if an earlier schema version has no upcaster, or if a class
     *     lacks a module or has annotations that only Jackson 2 knows
     */
    public Jackson3EventSerializer build() {
      // Jackson 2 serves the upcasters, and Jackson 3 the registered classes.
      Jackson2Binding trees =
          new Jackson2Binding(DefaultMapper.create().registerModule(Jackson3Trees.module()));
      try {
        Jackson3Binding objects = new Jackson3Binding(mapper, modules, trees);
        return new Jackson3EventSerializer(
            common.build(trees, objects, /* check= */ objects::prepare));
      } catch (NoSuchMethodError | NoSuchFieldError wrongVersion) {
        throw JacksonVersions.explain(wrongVersion);
      }
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.internal.criteria.ClassTypes;
import io.holdfast.internal.serialization.ErrorsAsExceptions;
import io.holdfast.internal.serialization.StoredJson;
import io.holdfast.internal.serialization.jackson3.Jackson3Trees;
import io.holdfast.internal.serialization.json.ForeignAnnotations;
import io.holdfast.internal.serialization.json.Jackson;
import io.holdfast.internal.serialization.json.JsonBinding;
import io.holdfast.internal.serialization.json.Language;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The default serializer, which writes JSON with Jackson 2. Payloads are classes, records, records
 * of a sealed interface, or {@link JsonNode}. Events of types that are not registered are read as
 * {@link JsonNode}, or as {@code byte[]} if they are not JSON.
 *
 * <pre>{@code
 * sealed interface OrderEvent permits OrderPlaced, OrderShipped {}
 * EventSerializer serializer = JsonEventSerializer.of(OrderEvent.class);
 * }</pre>
 *
 * <p>If a type changes so that its old JSON could not be read any more, it needs a new schema
 * version, and an {@link Upcaster} from the previous version. The version is stored with each
 * event, as a parameter of its content type.
 *
 * <p>Only logical type names are stored, never class names, so that classes can be renamed and
 * moved. Thread-safe.
 */
public final class JsonEventSerializer implements EventSerializer {
  private static final Logger LOG = LoggerFactory.getLogger(JsonEventSerializer.class);

  /**
   * The maximum nesting of arrays and objects that are read as objects of a class. Jackson reads
   * these recursively; with the default stack of 1 MiB it can read at least 440 levels. It reads
   * trees in a loop.
   */
  private static final int MAX_OBJECT_NESTING = 200;

  /** Checks JSON, and reads the trees for upcasters. */
  private final Jackson2Binding trees;

  private final JsonBinding objects; // Converts payload objects, with Jackson 2 or 3.
  private final Map<String, Class<?>> classes;
  private final Map<Class<?>, String> names;
  private final Map<String, Integer> schemaVersions;
  private final Upcasters upcasters;
  private final JsonLossCheck lossCheck;

  /** Why objects of a class are not written, by the name of their type. */
  private final Map<String, String> refusals;

  private JsonEventSerializer(
      Builder builder,
      Jackson2Binding trees,
      JsonBinding objects,
      JsonLossCheck lossCheck,
      Map<String, String> refusals) {
    this.trees = trees;
    this.objects = objects;
    this.classes = Map.copyOf(builder.classes);
    this.names = Map.copyOf(builder.names);
    this.schemaVersions = Map.copyOf(builder.schemaVersions);
    this.upcasters = builder.upcasters;
    this.lossCheck = lossCheck;
    this.refusals = Map.copyOf(refusals);
    if (!classes.isEmpty()) {
      upcasters.warnOfUnknownResults(classes.keySet());
    }
  }

  /**
   * A {@linkplain #lossless lossless} serializer for payloads of these types. Each is registered as
   * {@link Builder#register(Class)} does: under its simple name, and if it is sealed, with its
   * subtypes. Without types, every payload is read as {@link JsonNode}.
   */
  public static JsonEventSerializer of(Class<?>... types) {
    return lossless().buildWith(types);
  }

  /**
   * Configures a serializer that rejects each payload of a registered class that would lose a
   * value. It compares the payload with a copy that is read from its JSON. The payload's {@code
   * equals} decides; if even two copies are not equal, the fields do. An event's {@code Double},
   * {@code Float} or {@code BigDecimal} may come back as another {@code Number} of the same value,
   * and a number in a tree as another kind of node. For an intended loss, use {@link
   * Builder#allowLoss}.
   *
   * <p>It also rejects a payload that would lose a field that Jackson does not write, unless the
   * field is transient or ignored, and it refuses classes with annotations that only Jackson 3
   * knows; see {@link Builder#allowJackson3Annotations}.
   */
  public static Builder lossless() {
    return new Builder();
  }

  @Override
  public List<TypeChange> typeChanges() {
    return upcasters.typeChanges();
  }

  @Override
  public Map<String, Class<?>> payloadClasses() {
    return classes;
  }

  @Override
  public boolean mayReadAs(String type, Class<?> payloadClass) {
    return ClassTypes.overlap(classes.getOrDefault(type, objects.treeType()), payloadClass)
        || (payloadClass == byte[].class && !classes.containsKey(type));
  }

  @Override
  public Map<String, Integer> knownTypes() {
    return classes.keySet().stream()
        .collect(Collectors.toUnmodifiableMap(type -> type, this::currentVersion));
  }

  private int currentVersion(String type) {
    return schemaVersions.getOrDefault(type, 1);
  }

  @Override
  public boolean drops(String type, int schemaVersion) {
    return upcasters.drop(type, schemaVersion, this::isReadAsItsClass);
  }

  private boolean isReadAsItsClass(String type) {
    return classes.containsKey(type) && !hasUpcaster(type, currentVersion(type));
  }

  private boolean hasUpcaster(String type, int schemaVersion) {
    return upcasters.take(type, schemaVersion);
  }

  @Override
  public Optional<String> typeOf(Object payload) {
    return Optional.ofNullable(names.get(classOf(payload)));
  }

  /** The class under which a payload is registered. An enum's constant may have its own class. */
  static Class<?> classOf(Object payload) {
    return payload instanceof Enum<?> constant ? constant.getDeclaringClass() : payload.getClass();
  }

  /**
   * Converts the payload to JSON that can be read again.
   *
   * <p>The check reads a copy from the JSON, and writes that copy again. It skips the second step
   * if an event with the same type and JSON structure has passed before, unless the class has
   * polymorphic types that are not sealed, custom string forms or factory methods.
   *
   * <p>The serializer also rejects invalid raw JSON, duplicate names, a {@code NaN} that would
   * become a string, {@code Duration.ofSeconds(Long.MIN_VALUE)}, and a registered class under
   * another type name, unless an upcaster converts that type. If you append a map or tree under a
   * registered name, it must be readable as that name's class.
   *
   * @throws SerializationException if Jackson cannot write the payload, could not read the JSON, or
   *     would read it as something else; if a string is not valid Unicode; or if the payload's
   *     class and the type do not belong together
   */
  @Override
  public SerializedPayload serialize(String type, Object payload) {
    String registeredAs = names.get(classOf(payload));
    if (registeredAs != null) {
      requireWritableAs(type, payload, registeredAs);
    }
    boolean hasClass = registeredAs != null || classes.containsKey(type); // or is read as a tree
    byte[] bytes = write(objects, type, payload, hasClass);
    // The shape is the JSON's structure without its values. Slow checks run once for each shape.
    long shape = checkJson(type, payload, bytes, hasClass).hash();
    var json = SerializedPayload.json(currentVersion(type), ByteString.fromArrayUnsafe(bytes));
    if (registeredAs != null) {
      checkCopy(type, payload, json, shape);
    } else if (hasClass) {
      deserialize(type, json); // Another class, or a tree, must fit the registered class.
    }
    return json;
  }

  private void requireWritableAs(String type, Object payload, String registeredAs) {
    if (refusals.containsKey(registeredAs)) {
      throw SerializationException.withSummary(refusals.get(registeredAs));
    } else if (!registeredAs.equals(type) && !hasUpcaster(type, currentVersion(type))) {
      throw SerializationException.withSummary(
          "the payload is a %s, which is registered as '%s', and the event has type '%s', under which it would not be read as one; leave the type out"
              .formatted(payload.getClass().getName(), registeredAs, type));
    }
  }

  /** Compares the payload with a copy from its JSON, unless an upcaster changes it on purpose. */
  private void checkCopy(String type, Object payload, SerializedPayload json, long shape) {
    if (hasUpcaster(type, currentVersion(type))) {
      lossCheck.oncePerShape(type, shape, () -> deserialize(type, json)); // It must be readable.
      return;
    }
    Supplier<Object> readCopy = () -> deserialize(type, json).get(0).payload();
    var written = new JsonLossCheck.Written(type, payload, json.bytes(), shape, readCopy);
    lossCheck.check(
        written, objects.treeType(), copy -> write(objects, type, copy, /* hasClass= */ true));
  }

  private static byte[] write(JsonBinding binding, String type, Object payload, boolean hasClass) {
    try {
      return ErrorsAsExceptions.call(() -> binding.write(payload, hasClass));
    } catch (Exception e) { // any exception of the payload's classes
      throw SerializationException.withSummary(
          "payload of event type '%s' (%s) cannot be written as JSON"
              .formatted(type, payload.getClass().getName()),
          reason(e),
          e);
    }
  }

  private StoredJson.Shape checkJson(String type, Object payload, byte[] bytes, boolean hasClass) {
    try (JsonParser written = trees.parser(bytes)) {
      StoredJson.Shape shape = StoredJson.check(written);
      if (hasClass && shape.levels() > MAX_OBJECT_NESTING) {
        throw SerializationException.withSummary(
            "it is nested %s levels deep, above the limit of %s for objects; make it flatter, for example a list with references"
                .formatted(shape.levels(), MAX_OBJECT_NESTING));
      }
      return shape;
    } catch (IOException | NumberFormatException | SerializationException e) {
      throw SerializationException.withSummary(
          "payload of event type '%s' (%s) gives JSON that could not be read again"
              .formatted(type, payload.getClass().getName()),
          reason(e),
          e);
    }
  }

  /**
   * Reads an event, and converts it to the current schema version with the upcasters.
   *
   * @throws SerializationException if the type is registered and the payload is not JSON, if the
   *     payload does not fit its class, if a value would change or a field seems renamed, if an
   *     upcaster fails, or if the schema version is higher than the registered one. In the last
   *     case, a newer program wrote the event
   */
  @Override
  public List<TypedPayload> deserialize(String type, SerializedPayload payload) {
    if (isReadAsBytes(type, payload)) {
      return RawBytes.read(type, payload);
    }
    int schemaVersion = schemaVersionOf(type, payload);
    if (!hasUpcaster(type, schemaVersion)) {
      byte[] bytes = payload.bytes().toArrayUnsafe();
      return List.of(bind(type, schemaVersion, target -> objects.read(bytes, target)));
    }
    return upcast(type, payload).stream().map(this::bindUpcast).toList();
  }

  private boolean isReadAsBytes(String type, SerializedPayload payload) {
    return RawBytes.fit(payload)
        && !classes.containsKey(type)
        && typeChanges().stream().noneMatch(change -> change.type().equals(type));
  }

  /** Uses no registered class, so it also returns the events that only a newer program can read. */
  @Override
  public List<EventContent> contents(String type, SerializedPayload payload) {
    return !isReadAsBytes(type, payload) && hasUpcaster(type, schemaVersionOf(type, payload))
        ? upcast(type, payload).stream().map(this::contentOf).toList()
        : List.of(new EventContent(type, payload, /* confidential= */ false));
  }

  private EventContent contentOf(JsonEvent event) {
    byte[] bytes = write(trees, event.type(), event.payload(), /* hasClass= */ true);
    var json = SerializedPayload.json(event.schemaVersion(), ByteString.fromArrayUnsafe(bytes));
    return new EventContent(event.type(), json, /* confidential= */ false);
  }

  private static int schemaVersionOf(String type, SerializedPayload payload) {
    if (!payload.isJson()) {
      throw SerializationException.withSummary(
          "event type '%s' has content type '%s'; this serializer reads '%s' only"
              .formatted(type, payload.contentType(), SerializedPayload.JSON));
    }
    return payload.schemaVersion();
  }

  private List<JsonEvent> upcast(String type, SerializedPayload payload) {
    byte[] bytes = payload.bytes().toArrayUnsafe();
    JsonNode tree = (JsonNode) read(type, JsonNode.class, target -> trees.read(bytes, target));
    return upcasters.upcast(new JsonEvent(type, payload.schemaVersion(), tree));
  }

  private TypedPayload bindUpcast(JsonEvent event) {
    JsonReader fromTree = target -> objects.convert(event.payload(), target);
    return bind(event.type(), event.schemaVersion(), fromTree);
  }

  private TypedPayload bind(String type, int schemaVersion, JsonReader reader) {
    Class<?> target = classes.get(type);
    if (target == null) {
      return new TypedPayload(type, read(type, objects.treeType(), reader));
    }
    int known = currentVersion(type);
    if (schemaVersion > known) {
      throw SerializationException.withSummary(
          "event type '%s' has schema version %s, and version %s is registered: a newer program wrote it; update this one"
              .formatted(type, schemaVersion, known));
    }
    return new TypedPayload(type, read(type, target, reader));
  }

  private Object read(String type, Class<?> target, JsonReader reader) {
    try {
      return ErrorsAsExceptions.call(() -> reader.read(target));
    } catch (Exception e) { // any exception of the payload's classes
      throw SerializationException.withSummary(
          "event type '%s' cannot be read as %s".formatted(type, target.getName()), reason(e), e);
    }
  }

  /** The message of a failure, without Jackson's description of the location in the bytes. */
  private static @Nullable String reason(Exception failure) {
    return failure instanceof JsonProcessingException json
        ? json.getOriginalMessage()
        : failure.getMessage();
  }

  private interface JsonReader {
    Object read(Class<?> target) throws IOException;
  }

  /** Configures a {@link JsonEventSerializer}. Not thread-safe. */
  public static final class Builder {
    private ObjectMapper mapper = DefaultMapper.create();
    private final List<Module> modules = new ArrayList<>();
    private final Map<String, Class<?>> classes = new HashMap<>();
    private final Map<Class<?>, String> names = new HashMap<>();
    private final Map<String, Integer> schemaVersions = new HashMap<>();
    private Upcasters upcasters = Upcasters.none();

    private final Set<Class<?>> lossy = new HashSet<>();
    private boolean allowsJackson3Annotations;
    private boolean detectsModules = true;

    private Builder() {}

    /**
     * Declares that events and snapshots of this class, or of its subtypes, need not equal their
     * copies, for example because a value is masked. Fields that Jackson does not write are still
     * checked; such a field counts as kept if its public accessor returns the same value.
     */
    public Builder allowLoss(Class<?> type) {
      lossy.add(requireNonNull(type, "type"));
      return this;
    }

    /**
     * Accepts classes with annotations that only Jackson 3 knows, and logs one warning per class.
     * These annotations have no effect, so a value that one of them masks is written in plaintext.
     * Use this option if stored events were written without their effect. Otherwise use {@link
     * Jackson3EventSerializer}.
     */
    public Builder allowJackson3Annotations() {
      allowsJackson3Annotations = true;
      return this;
    }

    /** Uses Jackson's modules for Kotlin and Scala only if they are given to {@link #module}. */
    public Builder withoutDetectedModules() {
      detectsModules = false;
      return this;
    }

    /**
     * Replaces the mapper. The default mapper writes times as ISO-8601 strings with their offset
     * and zone, and keeps every digit of decimal numbers. It ignores unknown properties when it
     * reads. {@link #module} adds to it. With every mapper that can be copied, hash maps and sets
     * are written in an order that is the same on all nodes.
     */
    public Builder mapper(ObjectMapper mapper) {
      this.mapper = requireNonNull(mapper, "mapper");
      return withoutDetectedModules();
    }

    /**
     * Adds a Jackson module to the mapper. The default mapper has those for Kotlin and Scala
     * already, if they are on the class path.
     */
    public Builder module(Module module) {
      modules.add(requireNonNull(module, "module"));
      return this;
    }

    /**
     * Registers a class under its simple name. For a sealed type, registers all concrete subtypes,
     * each under its own simple name.
     *
     * @throws IllegalArgumentException if the type is abstract and not sealed, or if another class
     *     already has the name
     */
    public Builder register(Class<?> type) {
      requireNonNull(type, "type");
      if (type.isEnum()) { // It is sealed if a constant has a body.
        return register(type.getSimpleName(), type);
      }
      Class<?>[] permitted = type.getPermittedSubclasses();
      if (permitted != null) {
        for (Class<?> subtype : permitted) {
          register(subtype);
        }
      }
      if (!Modifier.isAbstract(type.getModifiers())) {
        return register(type.getSimpleName(), type);
      }
      if (permitted == null) {
        throw new IllegalArgumentException(
            type.getName()
                + " is abstract and not sealed; register its concrete classes"
                + (Language.of(type).isPresent()
                    ? ". The JVM sees no sealed trait of Scala, and a sealed type of Kotlin only with jvmTarget 17 or later"
                    : ""));
      }
      return this;
    }

    /**
     * Registers a class under a logical type name.
     *
     * @throws IllegalArgumentException if the name already belongs to another class, or if the
     *     class already has another name
     */
    public Builder register(String name, Class<?> type) {
      requireNonNull(name, "name");
      requireNonNull(type, "type");
      Class<?> otherType = classes.putIfAbsent(name, type);
      if (otherType != null && otherType != type) {
        throw new IllegalArgumentException(
            "type name '%s' is registered for %s already; give %s another name"
                .formatted(name, otherType.getName(), type.getName()));
      }
      String otherName = names.putIfAbsent(type, name);
      if (otherName != null && !otherName.equals(name)) {
        throw new IllegalArgumentException(
            "%s is registered as '%s' already".formatted(type.getName(), otherName));
      }
      return this;
    }

    /**
     * Registers a class under a logical type name, with the current schema version of its JSON. New
     * events of the type are written with this version. Versions begin at 1, which is also the
     * version of types that are registered without one. Each earlier version needs an {@linkplain
     * #upcaster(String, int, Set, Upcaster) upcaster}.
     *
     * @throws IllegalArgumentException as for {@link #register(String, Class)}, if the version is
     *     below 1, or if the type was registered with another version
     */
    public Builder register(String name, Class<?> type, int schemaVersion) {
      if (schemaVersion < 1) {
        throw new IllegalArgumentException(
            "schema version %s of event type '%s' is below 1; versions begin at 1"
                .formatted(schemaVersion, name));
      }
      register(name, type);
      Integer otherVersion = schemaVersions.putIfAbsent(name, schemaVersion);
      if (otherVersion != null && otherVersion != schemaVersion) {
        throw new IllegalArgumentException(
            "event type '%s' is registered with schema version %s already, and now with %s"
                .formatted(name, otherVersion, schemaVersion));
      }
      return this;
    }

    /**
     * Registers an upcaster for the events of one type that are stored with one schema version. The
     * type does not need to have a class any more.
     *
     * <p>The upcaster declares which other types it produces. Filters, queries and conditions then
     * read its events only if they ask for one of these types. An event for which it returns an
     * undeclared type cannot be read.
     *
     * @param produces empty if the upcaster keeps a type that has a class, or drops the event. To
     *     keep a type without a class, name it here; otherwise its erased events count as dropped
     * @throws IllegalArgumentException if the type and version already have an upcaster
     */
    public Builder upcaster(
        String type, int schemaVersion, Set<String> produces, Upcaster upcaster) {
      TypeChange change = new TypeChange(type, schemaVersion, produces);
      upcasters = upcasters.with(change, requireNonNull(upcaster, "upcaster"));
      return this;
    }

    /**
     * Hides the events of one type and schema version from readers, even after their subject is
     * erased.
     *
     * @throws IllegalArgumentException if the type and version already have an upcaster
     */
    public Builder drop(String type, int schemaVersion) {
      return upcaster(type, schemaVersion, Set.of(), Upcasters.Drop.ALL);
    }

    /**
     * Creates the serializer. If a class can be read but would lose values when it is written, this
     * logs a warning, and the serializer refuses to write its objects.
     *
     * <p>Such a class has a constructor parameter without a getter, a component whose class is
     * concrete and sealed but lacks {@code @JsonTypeInfo}, or a map key whose class has neither
     * {@code @JsonValue} nor its own {@code toString()}.
     *
     * @throws IllegalArgumentException if a type has a schema version above 1, and an earlier
     *     version has no upcaster; or if the mapper can write a class but could not read it. The
     *     message says what is missing
     */
    public JsonEventSerializer build() {
      schemaVersions.forEach(this::checkEarlierVersions);
      ForeignAnnotations foreign =
          allowsJackson3Annotations
              ? ForeignAnnotations.warning(Jackson.TWO, LOG)
              : ForeignAnnotations.refusing(Jackson.TWO);
      ObjectMapper complete = mapperWithModules(foreign);
      HiddenFields hiddenFields = HiddenFields.of(complete);
      Set<String> alwaysChecked = new HashSet<>();
      Map<String, String> refusals = new HashMap<>();
      classes.forEach((type, payloadClass) -> {
        foreign.check(payloadClass, complete.findMixInClassFor(payloadClass));
        RoundTripCheck trip = new RoundTripCheck(complete);
        trip.check(type, payloadClass); // Throws if it could be written but not read.
        if (trip.hasOpenTypes()) { // Reading may fail for some values, as with a factory.
          alwaysChecked.add(type); // even if the event's shape has passed before
        }
        trip.loss().ifPresent(loss -> refusals.put(type, refusal(type, payloadClass, loss)));
      });
      refusals.values().forEach(refusal -> LOG.warn("{}", refusal));
      Jackson2Binding binding = new Jackson2Binding(complete); // for both trees and objects
      JsonLossCheck lossCheck = new JsonLossCheck(lossy, alwaysChecked, hiddenFields);
      return new JsonEventSerializer(this, binding, binding, lossCheck, refusals);
    }

    private JsonEventSerializer buildWith(Class<?>[] types) {
      for (Class<?> type : requireNonNull(types, "types")) {
        register(type);
      }
      return build();
    }

    /** Creates a serializer whose objects another version of Jackson converts. */
    JsonEventSerializer build(
        Jackson2Binding trees, JsonBinding objects, Consumer<Class<?>> check) {
      schemaVersions.forEach(this::checkEarlierVersions);
      classes.values().forEach(check);
      Set<String> alwaysChecked = classes.keySet();
      JsonLossCheck lossCheck = new JsonLossCheck(lossy, alwaysChecked, /* hiddenFields= */ null);
      return new JsonEventSerializer(this, trees, objects, lossCheck, /* refusals= */ Map.of());
    }

    /** The application's modules come late, so that their serializers win. */
    private ObjectMapper mapperWithModules(ForeignAnnotations foreign) {
      ObjectMapper complete = SortedContents.in(mapper);
      boolean hasDetectedKotlin = false;
      if (detectsModules) {
        hasDetectedKotlin = LanguageModules.add(complete, Language.KOTLIN, modules);
        LanguageModules.add(complete, Language.SCALA, modules);
      }
      if (Jackson.THREE.isPresent()) {
        complete.registerModule(Jackson3Trees.module());
      }
      LanguageModules.ignoreLazyFields(complete);
      return complete
          .registerModule(new Jackson2Values())
          .registerModules(modules)
          .registerModule(new Jackson2Rules(foreign, hasDetectedKotlin));
    }

    private static String refusal(String type, Class<?> payloadClass, String loss) {
      return "events of type '%s' (%s) are read but not written, because they would lose something: %s"
          .formatted(type, payloadClass.getName(), loss);
    }

    private void checkEarlierVersions(String type, int current) {
      for (int earlier = 1; earlier < current; earlier++) {
        if (!upcasters.take(type, earlier)) {
          throw new IllegalArgumentException(
              "event type '%s' is at schema version %s, and events of version %s have no upcaster; register one"
                  .formatted(type, current, earlier));
        }
      }
    }
  }
}

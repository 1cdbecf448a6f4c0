// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBuilder;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import com.fasterxml.jackson.databind.deser.std.StdValueInstantiator;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.AnnotatedWithParams;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import io.holdfast.internal.serialization.jackson3.Jackson3Names;
import io.holdfast.internal.serialization.json.Constructors;
import io.holdfast.internal.serialization.json.ForeignAnnotations;
import io.holdfast.internal.serialization.json.Jackson;
import io.holdfast.internal.serialization.json.Language;
import io.holdfast.internal.serialization.json.OtherNames;
import io.holdfast.internal.serialization.json.RenamedFields;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Gives Jackson 2 the rules that it shares with Jackson 3: which constructor creates an object
 * ({@link Constructors}), under which other names a property may be stored ({@link OtherNames}),
 * and which annotations of Jackson 3 cause a warning or failure ({@link ForeignAnnotations}).
 * Jackson calls the hooks when it first meets a class; a hook that returns null leaves the decision
 * to Jackson. Reads also skip computed getters, accept a scalar for one parameter, and keep a
 * Kotlin object a singleton.
 */
final class Jackson2Rules extends SimpleModule {
  private static final long serialVersionUID = 1L;

  private final ForeignAnnotations foreign;
  private final boolean hasDetectedKotlin;
  private final OtherNames otherNames = new OtherNames();

  /**
   * @param hasDetectedKotlin whether the mapper has Kotlin's module although the application has
   *     not asked for it. Events may then have been stored without it
   */
  Jackson2Rules(ForeignAnnotations foreign, boolean hasDetectedKotlin) {
    this.foreign = foreign;
    this.hasDetectedKotlin = hasDetectedKotlin;
  }

  @Override
  public void setupModule(SetupContext context) {
    context.insertAnnotationIntrospector(new ImpliedAnnotations(context.getOwner()));
    context.addBeanSerializerModifier(new Writing());
    context.addBeanDeserializerModifier(new Reading());
    context.addDeserializationProblemHandler(new UnknownFields());
  }

  private static final class UnknownFields extends DeserializationProblemHandler {
    private final Map<Class<?>, RenamedFields.Fields> byClass = new ConcurrentHashMap<>();

    @Override
    public boolean handleUnknownProperty(
        DeserializationContext context,
        JsonParser parser,
        JsonDeserializer<?> deserializer,
        Object beanOrClass,
        String name) {
      if (deserializer instanceof BeanDeserializerBase bean
          && !parser.hasToken(JsonToken.VALUE_NULL)) {
        RenamedFields.recordUnknown(
            byClass.computeIfAbsent(bean.handledType(), _ -> fields(bean, context)), name);
      }
      return false; // Jackson goes on as it is configured.
    }

    private static RenamedFields.Fields fields(
        BeanDeserializerBase bean, DeserializationContext context) {
      Map<String, List<String>> read = new TreeMap<>();
      bean.properties()
          .forEachRemaining(property ->
              read.put(
                  property.getName(),
                  property.findAliases(context.getConfig()).stream()
                      .map(PropertyName::getSimpleName)
                      .toList()));
      Set<String> written =
          context.getConfig().introspect(bean.getValueType()).findProperties().stream()
              .filter(BeanPropertyDefinition::hasGetter)
              .map(BeanPropertyDefinition::getName)
              .collect(Collectors.toSet());
      return new RenamedFields.Fields(bean.handledType(), read, written);
    }
  }

  private final class ImpliedAnnotations extends NopAnnotationIntrospector {
    private final ObjectMapper mapper;

    ImpliedAnnotations(ObjectMapper mapper) {
      this.mapper = mapper;
    }

    /** The compiled name of a parameter, unless a mix-in configures the class. */
    @Override
    public @Nullable String findImplicitPropertyName(AnnotatedMember member) {
      return member instanceof AnnotatedParameter parameter
              && mapper.findMixInClassFor(member.getDeclaringClass()) == null
          ? Constructors.parameterName(parameter.getMember(), parameter.getIndex())
          : null;
    }

    @Override
    public JsonCreator.@Nullable Mode findCreatorAnnotation(
        MapperConfig<?> config, Annotated creator) {
      // Without Kotlin's module, Jackson prefers a constructor without parameters. Stored events
      // must be read alike with the module, so disable a constructor that yields to such a one.
      return hasDetectedKotlin
              && !creator.hasAnnotation(JsonCreator.class)
              && Constructors.yields(creator.getAnnotated())
          ? JsonCreator.Mode.DISABLED
          : null;
    }

    /** The declared aliases, and those that {@link Reading#addOtherNames} has recorded. */
    @Override
    public @Nullable List<PropertyName> findPropertyAliases(Annotated member) {
      return otherNames.aliases(
          member, member.getAnnotation(JsonAlias.class), PropertyName::construct);
    }
  }

  private final class Writing extends BeanSerializerModifier {
    @Override
    public JsonSerializer<?> modifySerializer(
        SerializationConfig config, BeanDescription bean, JsonSerializer<?> serializer) {
      foreign.check(bean.getBeanClass(), config.findMixInClassFor(bean.getBeanClass()));
      return serializer;
    }
  }

  private final class Reading extends BeanDeserializerModifier {
    @Override
    public JsonDeserializer<?> modifyDeserializer(
        DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> deserializer) {
      return KotlinObjects.around(deserializer, bean.getBeanClass()); // Keeps singletons single.
    }

    @Override
    public BeanDeserializerBuilder updateBuilder(
        DeserializationConfig config, BeanDescription bean, BeanDeserializerBuilder builder) {
      foreign.check(bean.getBeanClass(), config.findMixInClassFor(bean.getBeanClass()));
      addOtherNames(bean);
      skipComputed(bean, builder);
      if (builder.getValueInstantiator() instanceof StdValueInstantiator creators) {
        keepScalarForm(creators);
      }
      return builder;
    }

    /** Also accepts the names that a property gets without Kotlin's module, or from Jackson 3. */
    private void addOtherNames(BeanDescription bean) {
      Class<?> type = bean.getBeanClass();
      Map<String, String> plainNameByGetter =
          hasDetectedKotlin && Language.KOTLIN.has(type)
              ? OtherNames.withoutModules(type)
              : Map.of();
      Optional<UnaryOperator<String>> jackson3 =
          Jackson.THREE.isPresent() ? Jackson3Names.of(bean.getClassInfo()) : Optional.empty();
      if (plainNameByGetter.isEmpty() && jackson3.isEmpty()) {
        return;
      }
      List<String> ownNames =
          bean.findProperties().stream().map(BeanPropertyDefinition::getName).toList();
      for (BeanPropertyDefinition property : bean.findProperties()) {
        if (property.hasGetter()) {
          String nameWithoutKotlin = plainNameByGetter.get(property.getGetter().getName());
          otherNames.add(property.getMutator(), nameWithoutKotlin, /* taken= */ ownNames);
        }
        if (jackson3.isPresent() && !property.isExplicitlyNamed()) {
          String nameInJackson3 = jackson3.get().apply(property.getInternalName());
          otherNames.add(property.getMutator(), nameInJackson3, /* taken= */ ownNames);
        }
      }
    }

    /** A constructor with one named parameter still takes a plain string or number, too. */
    private void keepScalarForm(StdValueInstantiator creators) {
      AnnotatedWithParams creator = creators.getWithArgsCreator();
      if (creator == null
          || creator.getParameterCount() != 1
          || Constructors.parameterName(creator.getMember(), 0) == null) {
        return;
      }
      switch (creator.getRawParameterType(0).getSimpleName()) {
        case "String", "CharSequence" -> creators.configureFromStringCreator(creator);
        case "int", "Integer" -> creators.configureFromIntCreator(creator);
        case "long", "Long" -> creators.configureFromLongCreator(creator);
        case "double", "Double" -> creators.configureFromDoubleCreator(creator);
        case "boolean", "Boolean" -> creators.configureFromBooleanCreator(creator);
        case "BigInteger" -> creators.configureFromBigIntegerCreator(creator);
        case "BigDecimal" -> creators.configureFromBigDecimalCreator(creator);
        default -> {}
      }
    }

    /** Ignores the JSON of computed getters, or Jackson would fill the collections they return. */
    private void skipComputed(BeanDescription bean, BeanDeserializerBuilder builder) {
      Class<?> type = bean.getBeanClass();
      List<String> stored =
          bean.findProperties().stream()
              .filter(property -> property.couldDeserialize() && property.couldSerialize())
              .map(BeanPropertyDefinition::getInternalName)
              .toList();
      boolean takesArguments = builder.getValueInstantiator().canCreateFromObjectWith();
      // If the stored properties cover all fields, any other getter computes its value.
      if ((takesArguments || Language.KOTLIN.has(type)) && Constructors.areAllData(type, stored)) {
        for (BeanPropertyDefinition property : bean.findProperties()) {
          if (!property.couldDeserialize()
              && builder.removeProperty(property.getFullName()) != null) {
            builder.addIgnorable(property.getName());
          }
        }
      }
    }
  }
}

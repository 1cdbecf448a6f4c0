// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization.jackson3;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import io.holdfast.internal.serialization.json.Constructors;
import io.holdfast.internal.serialization.json.ForeignAnnotations;
import io.holdfast.internal.serialization.json.Jackson;
import io.holdfast.internal.serialization.json.Language;
import io.holdfast.internal.serialization.json.OtherNames;
import io.holdfast.internal.serialization.json.RenamedFields;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.std.StdValueInstantiator;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedParameter;
import tools.jackson.databind.introspect.AnnotatedWithParams;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.BeanSerializerBuilder;
import tools.jackson.databind.ser.ValueSerializerModifier;

/**
 * Hooks the shared rules into Jackson 3: which constructor creates an object ({@link
 * Constructors}), under which other names a property may be stored ({@link OtherNames}), and which
 * annotations this version would ignore ({@link ForeignAnnotations}). Jackson calls the hooks when
 * it first meets a class; a hook that returns null leaves the decision to Jackson. The hooks also
 * refuse to write a Kotlin or Scala class without its module.
 */
final class Jackson3Rules extends SimpleModule {
  private static final long serialVersionUID = 1L;

  private final ForeignAnnotations foreign = ForeignAnnotations.refusing(Jackson.THREE);
  private final OtherNames otherNames = new OtherNames();
  private final List<Language> languagesWithoutModule;

  Jackson3Rules(List<Language> languagesWithoutModule) {
    this.languagesWithoutModule = languagesWithoutModule;
  }

  @Override
  public void setupModule(SetupContext context) {
    context.insertAnnotationIntrospector(new NamesAndCreators());
    context.addSerializerModifier(new Writing());
    context.addDeserializerModifier(new Reading());
    context.addHandler(new UnknownFields());
  }

  private static final class UnknownFields extends DeserializationProblemHandler {
    private final Map<Class<?>, RenamedFields.Fields> byClass = new ConcurrentHashMap<>();

    @Override
    public boolean handleUnknownProperty(
        DeserializationContext context,
        JsonParser parser,
        ValueDeserializer<?> deserializer,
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
          context.introspectBeanDescription(bean.getValueType()).findProperties().stream()
              .filter(BeanPropertyDefinition::hasGetter)
              .map(BeanPropertyDefinition::getName)
              .collect(Collectors.toSet());
      return new RenamedFields.Fields(bean.handledType(), read, written);
    }
  }

  private void checkAnnotations(MapperConfig<?> config, Class<?> type) {
    foreign.check(type, config.findMixInClassFor(type));
  }

  private void checkModule(Class<?> type) {
    for (Language language : languagesWithoutModule) {
      if (language.has(type)) {
        throw new IllegalArgumentException(type.getName() + ": " + language.missing(Jackson.THREE));
      }
    }
  }

  private final class NamesAndCreators extends NopAnnotationIntrospector {
    /** The compiled name of a parameter, unless a mix-in configures the class. */
    @Override
    public @Nullable String findImplicitPropertyName(
        MapperConfig<?> config, AnnotatedMember member) {
      return member instanceof AnnotatedParameter parameter
              && config.findMixInClassFor(member.getDeclaringClass()) == null
          ? Constructors.parameterName(parameter.getMember(), parameter.getIndex())
          : null;
    }

    /** Disables a Kotlin constructor that must yield to the one without parameters. */
    @Override
    public JsonCreator.@Nullable Mode findCreatorAnnotation(
        MapperConfig<?> config, Annotated creator) {
      return !creator.hasAnnotation(JsonCreator.class)
              && Constructors.yields(creator.getAnnotated())
          ? JsonCreator.Mode.DISABLED
          : null;
    }

    @Override
    public @Nullable List<PropertyName> findPropertyAliases(
        MapperConfig<?> config, Annotated member) {
      return otherNames.aliases(
          member, member.getAnnotation(JsonAlias.class), PropertyName::construct);
    }
  }

  private final class Writing extends ValueSerializerModifier {
    @Override
    public BeanSerializerBuilder updateBuilder(
        SerializationConfig config, BeanDescription.Supplier bean, BeanSerializerBuilder builder) {
      checkModule(bean.getBeanClass());
      return builder;
    }

    @Override
    public ValueSerializer<?> modifySerializer(
        SerializationConfig config, BeanDescription.Supplier bean, ValueSerializer<?> serializer) {
      checkAnnotations(config, bean.getBeanClass());
      return serializer;
    }
  }

  private final class Reading extends ValueDeserializerModifier {
    @Override
    public BeanDeserializerBuilder updateBuilder(
        DeserializationConfig config,
        BeanDescription.Supplier bean,
        BeanDeserializerBuilder builder) {
      Class<?> type = bean.getBeanClass();
      checkAnnotations(config, type);
      List<BeanPropertyDefinition> properties = bean.get().findProperties();
      recordAliases(type, properties);
      skipComputed(type, properties, builder);
      if (builder.getValueInstantiator() instanceof StdValueInstantiator creators) {
        keepScalarForm(creators);
      }
      return builder;
    }

    /** Records the names that Jackson 2 writes, which {@code findPropertyAliases} then returns. */
    private void recordAliases(Class<?> type, List<BeanPropertyDefinition> properties) {
      Map<String, String> namesInJackson2 = OtherNames.withoutModules(type);
      List<String> ownNames = properties.stream().map(BeanPropertyDefinition::getName).toList();
      for (BeanPropertyDefinition property : properties) {
        String accessor =
            property.hasGetter() ? property.getGetter().getName() : property.getInternalName();
        otherNames.add(property.getMutator(), namesInJackson2.get(accessor), ownNames);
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

    /** Skips the JSON of computed getters. Jackson would add it to the collections they return. */
    private void skipComputed(
        Class<?> type, List<BeanPropertyDefinition> properties, BeanDeserializerBuilder builder) {
      List<String> stored =
          properties.stream()
              .filter(property -> property.couldDeserialize() && property.couldSerialize())
              .map(BeanPropertyDefinition::getInternalName)
              .toList();
      boolean hasArgsCreator = builder.getValueInstantiator().canCreateFromObjectWith();
      // If the stored properties cover all fields, any other getter computes its value.
      if ((hasArgsCreator || Language.KOTLIN.has(type)) && Constructors.areAllData(type, stored)) {
        for (BeanPropertyDefinition property : properties) {
          if (!property.couldDeserialize()
              && builder.removeProperty(property.getFullName()) != null) {
            builder.addIgnorable(property.getName());
          }
        }
      }
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.Jackson3EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.ResolvableType;

/**
 * Defines a {@link CommandService} bean for each bean that is an {@link Aggregate}. It also
 * collects their event types, for the default {@link #serializer}.
 */
final class Aggregates implements BeanDefinitionRegistryPostProcessor {
  /** By entity type. */
  private final Map<String, Class<?>> eventTypes = new LinkedHashMap<>();

  @Override
  public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
    ConfigurableListableBeanFactory beans = (ConfigurableListableBeanFactory) registry;
    // No bean may be created this early, not even a factory bean.
    boolean mayCreateBeans = false;
    boolean includeNonSingletons = true;
    String[] names = beans.getBeanNamesForType(Object.class, includeNonSingletons, mayCreateBeans);
    for (String name : names) {
      Aggregate aggregate = beans.findAnnotationOnBean(name, Aggregate.class, mayCreateBeans);
      if (aggregate != null) {
        ResolvableType[] arguments = typeArguments(beans, name);
        Class<?> eventType = arguments[2].toClass();
        addEventType(name, aggregate.entityType(), eventType);
        RootBeanDefinition service =
            new RootBeanDefinition(
                CommandService.class, () -> service(beans, name, aggregate, eventType));
        service.setTargetType(ResolvableType.forClassWithGenerics(CommandService.class, arguments));
        registry.registerBeanDefinition(name + ".commandService", service);
      }
    }
  }

  private void addEventType(String name, String entityType, Class<?> eventType) {
    Class<?> other = eventTypes.putIfAbsent(entityType, eventType);
    if (other != null && other != eventType) {
      throw new IllegalStateException(
          "the @Aggregate '%s' has events of %s, but the streams of the entity type '%s' have events of %s: give it another entityType"
              .formatted(name, eventType.getName(), entityType, other.getName()));
    }
  }

  /** The serializer of an application that has none. */
  EventSerializer serializer(HoldfastProperties.Json json, Stream<StoredTypes> others) {
    Class<?>[] types =
        Stream.concat(eventTypes.values().stream(), others.flatMap(other -> other.types().stream()))
            .toArray(Class<?>[]::new);
    try {
      return switch (json) {
        case JACKSON2 -> JsonEventSerializer.of(types);
        case JACKSON3 -> Jackson3EventSerializer.of(types);
      };
    } catch (IllegalArgumentException e) {
      throw new IllegalStateException(
          "the event types of the aggregates need a bean of type EventSerializer: "
              + e.getMessage(),
          e);
    }
  }

  /** The types of commands, state and events. */
  private static ResolvableType[] typeArguments(
      ConfigurableListableBeanFactory beans, String name) {
    ResolvableType type = beans.getMergedBeanDefinition(name).getResolvableType();
    ResolvableType[] arguments = type.as(StreamDecider.class).getGenerics();
    if (arguments.length == 0 || Stream.of(arguments).anyMatch(one -> one.resolve() == null)) {
      throw new IllegalStateException(
          "the @Aggregate '%s' has the type %s. It must be a StreamDecider that names its types, such as StreamDecider<OrderCommand, Order, OrderEvent>"
              .formatted(name, type));
    }
    return arguments;
  }

  @SuppressWarnings("unchecked") // The event type is that of this decider.
  private static <E> CommandService<?, ?, E> service(
      BeanFactory beans, String name, Aggregate aggregate, Class<E> eventType) {
    StreamDecider<?, ?, E> decider = (StreamDecider<?, ?, E>) beans.getBean(name);
    return CommandService.of(
        new TypedStreams<>(beans.getBean(EventStore.class), aggregate.entityType(), eventType),
        decider);
  }
}

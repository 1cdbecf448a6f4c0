// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Decider;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.serialization.EventSerializer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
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
  private static final Logger LOG = LoggerFactory.getLogger(Aggregates.class);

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
  EventSerializer serializer(Defaults defaults, Stream<StoredTypes> others) {
    Class<?>[] types =
        Stream.concat(eventTypes.values().stream(), others.flatMap(other -> other.types().stream()))
            .toArray(Class<?>[]::new);
    try {
      return defaults.serializer(types);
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
    ResolvableType[] arguments = type.as(Decider.class).getGenerics();
    if (arguments.length == 0 || Stream.of(arguments).anyMatch(one -> one.resolve() == null)) {
      throw new IllegalStateException(
          "the @Aggregate '%s' has the type %s. It must be a Decider that names its types, such as Decider<OrderCommand, Order, OrderEvent>"
              .formatted(name, type));
    }
    return arguments;
  }

  // The event type is that of this decider, which need not be a StreamDecider.
  @SuppressWarnings({"unchecked", "deprecation"})
  private static <E> CommandService<?, ?, E> service(
      BeanFactory beans, String name, Aggregate aggregate, Class<E> eventType) {
    Decider<?, ?, E> decider = (Decider<?, ?, E>) beans.getBean(name);
    if (decider.statePolicy() instanceof StatePolicy.Undeclared) {
      LOG.warn(
          "The @Aggregate '{}' declares no state policy. Implement StreamDecider, and return StatePolicy.immutable() if its state is never changed in place. See docs/guide/modelling.md#states",
          name);
    }
    return CommandService.of(
        new TypedStreams<>(beans.getBean(EventStore.class), aggregate.entityType(), eventType),
        decider);
  }
}

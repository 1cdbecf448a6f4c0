// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Decider;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import java.util.LinkedHashSet;
import java.util.Set;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.ResolvableType;

/** Defines a {@link CommandService} bean for each bean that is an {@link Aggregate}. */
final class Aggregates implements BeanDefinitionRegistryPostProcessor {
  private final Set<Class<?>> eventTypes = new LinkedHashSet<>();

  @Override
  public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
    ConfigurableListableBeanFactory beans = (ConfigurableListableBeanFactory) registry;
    // No bean may be created this early, not even a factory bean.
    for (String name : beans.getBeanNamesForType(Object.class, true, false)) {
      Aggregate aggregate = beans.findAnnotationOnBean(name, Aggregate.class, false);
      if (aggregate != null) {
        ResolvableType[] arguments = typeArguments(beans, name);
        Class<?> eventType = arguments[2].toClass();
        eventTypes.add(eventType);
        RootBeanDefinition service =
            new RootBeanDefinition(
                CommandService.class, () -> service(beans, name, aggregate, eventType));
        service.setTargetType(ResolvableType.forClassWithGenerics(CommandService.class, arguments));
        registry.registerBeanDefinition(name + "CommandService", service);
      }
    }
  }

  /** The serializer of an application that has none. */
  EventSerializer serializer() {
    try {
      return JsonEventSerializer.create(eventTypes.toArray(Class<?>[]::new));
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
    ResolvableType decider = type.as(Decider.class);
    if (decider.resolve() == null || decider.hasUnresolvableGenerics()) {
      throw new IllegalStateException(
          "the @Aggregate '%s' has the type %s. It must be a Decider that names its types, such as Decider<OrderCommand, Order, OrderEvent>"
              .formatted(name, type));
    }
    return decider.getGenerics();
  }

  @SuppressWarnings("unchecked") // The event type is that of this decider.
  private static <E> CommandService<?, ?, E> service(
      BeanFactory beans, String name, Aggregate aggregate, Class<E> eventType) {
    return CommandService.of(
        beans.getBean(EventStore.class).streams(aggregate.entityType(), eventType),
        (Decider<?, ?, E>) beans.getBean(name));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.UniqueKeys;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.WorkflowMetrics;
import io.holdfast.workflows.Workflows;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.InstantSource;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorSystem;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/**
 * Runs the application's beans of type {@link ProcessManager}. Their commands go to its beans of
 * type {@link CommandService}. The starter's own serializer knows the types that they store, and
 * those of {@link UniqueKeys} beans.
 */
@AutoConfiguration(after = HoldfastAutoConfiguration.class)
@ConditionalOnClass(ProcessManager.class)
public final class HoldfastWorkflowsAutoConfiguration {
  /**
   * The types that the store's serializer must know. A {@link UniqueKeys} bean needs that store, so
   * this only looks for its name, without creating it.
   */
  @Bean
  StoredTypes holdfastWorkflowTypes(
      ListableBeanFactory beans, ObjectProvider<ProcessManager<?, ?>> managers) {
    Set<Class<?>> types = new LinkedHashSet<>();
    managers.forEach(manager -> types.addAll(manager.storedTypes()));
    String[] uniqueKeys =
        beans.getBeanNamesForType(
            UniqueKeys.class, /* includeNonSingletons= */ true, /* allowEagerInit= */ false);
    if (uniqueKeys.length > 0) {
      types.add(WorkflowEvent.class);
    }
    return new StoredTypes(types);
  }

  /** It stops with the store's actor system, or with the application if that ends first. */
  @Bean(destroyMethod = "stop")
  @Lazy(false)
  @ConditionalOnBean(ProcessManager.class)
  @ConditionalOnMissingBean
  Workflows workflows(
      ActorSystem<?> system,
      EventStore store,
      List<ProcessManager<?, ?>> managers,
      ObjectProvider<InstantSource> clock,
      ConfigurableListableBeanFactory beans) {
    Workflows.Builder workflows = Workflows.builder(store);
    clock.ifUnique(workflows::clock);
    managers.forEach(workflows::run);
    // A manager stores each command that it sends, so its stored types show the services it needs.
    List<Class<?>> stored =
        managers.stream().<Class<?>>flatMap(manager -> manager.storedTypes().stream()).toList();
    for (String name : beans.getBeanNamesForType(CommandService.class)) {
      // The C of CommandService<C, ?, ?>; null if no definition of the bean names it.
      Class<?> commandType =
          beans.containsBeanDefinition(name)
              ? beans.getMergedBeanDefinition(name).getResolvableType().resolveGeneric(0)
              : null;
      if (commandType != null && stored.stream().anyMatch(commandType::isAssignableFrom)) {
        addService(workflows, commandType, beans.getBean(name));
      }
    }
    return workflows.start();
  }

  @SuppressWarnings("unchecked") // The bean's definition names this type.
  private static <C> void addService(
      Workflows.Builder workflows, Class<C> commandType, Object bean) {
    workflows.service(commandType, (CommandService<C, ?, ?>) bean);
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  @ConditionalOnBean(ProcessManager.class)
  static class Metrics {
    @Bean
    @ConditionalOnMissingBean
    WorkflowMetrics holdfastWorkflowMetrics(Workflows workflows) {
      return WorkflowMetrics.of(workflows);
    }
  }
}

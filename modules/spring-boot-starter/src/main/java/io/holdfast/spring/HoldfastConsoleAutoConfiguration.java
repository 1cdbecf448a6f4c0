// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import io.holdfast.console.HoldfastConsole;
import io.holdfast.eventstore.EventStore;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;

/**
 * Starts the web console if {@code holdfast.console.enabled} is true. Test stores have no console,
 * because their contexts would compete for its port.
 */
@AutoConfiguration(after = HoldfastAutoConfiguration.class)
@Conditional(HoldfastConsoleAutoConfiguration.Enabled.class)
public final class HoldfastConsoleAutoConfiguration {
  @Bean
  @Lazy(false)
  @ConditionalOnMissingBean
  HoldfastConsole holdfastConsole(EventStore store) {
    return HoldfastConsole.start(store);
  }

  static final class Enabled implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      Binder settings = Binder.get(context.getEnvironment());
      if (!settings.bind("holdfast.console.enabled", Boolean.class).orElse(false)) {
        return false;
      } else if (!ClassUtils.isPresent(
          "io.holdfast.console.HoldfastConsole", context.getClassLoader())) {
        throw new IllegalStateException(
            "holdfast.console.enabled is true, but the console is not on the class path; add the dependency io.holdfast:holdfast-console");
      }
      return settings.bind("holdfast.spring.store", StoreType.class).orElse(StoreType.CASSANDRA)
          == StoreType.CASSANDRA;
    }
  }
}

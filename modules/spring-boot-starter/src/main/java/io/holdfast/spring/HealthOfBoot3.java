// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import io.holdfast.eventstore.EventStore;
import org.apache.pekko.actor.typed.ActorSystem;
import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.actuate.health.AbstractHealthIndicator;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The health indicator for Spring Boot 3. {@link HealthOfBoot4} is the same for later versions. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
class HealthOfBoot3 {
  @Bean
  @ConditionalOnEnabledHealthIndicator("holdfast")
  @ConditionalOnMissingBean(name = {"holdfastHealthIndicator", "holdfastHealthContributor"})
  HealthIndicator holdfastHealthIndicator(ActorSystem<?> system, EventStore store) {
    return new Indicator(new NodeHealth(system, store));
  }

  private static final class Indicator extends AbstractHealthIndicator {
    private final NodeHealth node;

    private Indicator(NodeHealth node) {
      super(NodeHealth.UNKNOWN);
      this.node = node;
    }

    @Override
    protected void doHealthCheck(Health.Builder health) throws Exception {
      NodeHealth.Result result = node.check();
      (result.isHealthy() ? health.up() : health.down()).withDetails(result.details());
    }
  }
}

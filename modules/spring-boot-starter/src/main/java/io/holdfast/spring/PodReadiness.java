// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import io.holdfast.kubernetes.KubernetesNode;
import org.apache.pekko.actor.typed.ActorSystem;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationListener;

/**
 * Lets the probe of {@code holdfast-kubernetes} follow Spring's readiness state. A node may be a
 * member long before its web server listens.
 */
final class PodReadiness
    implements BeanPostProcessor, ApplicationListener<AvailabilityChangeEvent<ReadinessState>> {
  private volatile boolean acceptsTraffic;

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (bean instanceof ActorSystem<?> system) {
      KubernetesNode.get(system).readyWhen("the Spring application", () -> acceptsTraffic);
    }
    return bean;
  }

  @Override
  public void onApplicationEvent(AvailabilityChangeEvent<ReadinessState> event) {
    acceptsTraffic = event.getState() == ReadinessState.ACCEPTING_TRAFFIC;
  }
}

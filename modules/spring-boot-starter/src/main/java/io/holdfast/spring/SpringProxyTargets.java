// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ProxyTargets;
import java.util.Optional;
import org.springframework.aop.framework.Advised;

/** Finds the store behind a proxy of Spring. It is public only for the service loader. */
public final class SpringProxyTargets implements ProxyTargets {
  @Override
  public Optional<EventStore> targetOf(EventStore store) {
    if (!(store instanceof Advised proxy)) {
      return Optional.empty();
    }
    try {
      return proxy.getTargetSource().getTarget() instanceof EventStore target
          ? Optional.of(target)
          : Optional.empty();
    } catch (Exception e) {
      throw new IllegalStateException(
          "Spring cannot provide the store behind its proxy; make the store a singleton bean", e);
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.Jackson3EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies {@code holdfast.spring.safe-defaults}. A compiler cannot warn of the starter's older
 * defaults, so this class records where an application relies on them, and logs one line.
 * Thread-safe.
 */
final class Defaults {
  private static final Logger LOG = LoggerFactory.getLogger(Defaults.class);

  /** The policy of a bean that has not chosen one. Only its identity tells it from a chosen one. */
  static final FailurePolicy UNCHOSEN = FailurePolicy.parkEvent();

  private final HoldfastProperties properties;
  private final boolean areSafe;
  private final List<String> risks = new CopyOnWriteArrayList<>();

  Defaults(HoldfastProperties properties) {
    this.properties = properties;
    this.areSafe = Boolean.TRUE.equals(properties.safeDefaults());
  }

  @SuppressWarnings("deprecation") // Applications without the setting keep their serializer.
  EventSerializer serializer(Class<?>[] types) {
    boolean isJackson3 = properties.json() == HoldfastProperties.Json.JACKSON3;
    if (areSafe) {
      return isJackson3 ? Jackson3EventSerializer.of(types) : JsonEventSerializer.of(types);
    }
    if (types.length > 0) {
      risks.add("the serializer stores events even if their JSON loses a value");
    }
    return isJackson3 ? Jackson3EventSerializer.of(types) : JsonEventSerializer.of(types);
  }

  @SuppressWarnings("ReferenceEquality")
  FailurePolicy policyOf(EventSubscription bean) {
    FailurePolicy policy = bean.onFailure();
    if (policy != UNCHOSEN) {
      return policy;
    } else if (areSafe) {
      return FailurePolicy.retryForever();
    }
    risks.add("subscription '%s' lets later events overtake a failed one".formatted(bean.name()));
    return policy;
  }

  /** Call it once, after the other methods. */
  void warnOfRisks() {
    if (properties.safeDefaults() == null && !risks.isEmpty()) {
      LOG.warn(
          "Set holdfast.spring.safe-defaults=true. Without it, {}. See docs/guide/spring-boot.md#safe-defaults",
          String.join(", and ", risks));
    }
  }
}

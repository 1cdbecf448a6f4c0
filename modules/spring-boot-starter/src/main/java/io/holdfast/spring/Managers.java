// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.workflows.Workflows;
import java.util.List;
import org.springframework.context.ApplicationContext;

/**
 * Finds the running process managers. It is loaded only if the application has {@code
 * holdfast-workflows}.
 */
final class Managers {
  private Managers() {}

  static List<DurableSubscription> subscriptions(ApplicationContext context) {
    return context.getBeansOfType(Workflows.class).values().stream()
        .flatMap(workflows -> workflows.names().stream().map(workflows::subscription))
        .toList();
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.jdbc.JdbcReadModel;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * Starts the beans of type {@link JdbcReadModel}. It is loaded only if the application has {@code
 * holdfast-jdbc}.
 */
final class ReadModels {
  private ReadModels() {}

  @SuppressWarnings("deprecation") // A store bean may hide its actor system, or have none.
  static List<DurableSubscription> start(ApplicationContext context, ActorSystem<?> system) {
    boolean hasSpringJdbc =
        ClassUtils.isPresent(
            "org.springframework.jdbc.datasource.DataSourceUtils", context.getClassLoader());
    return context.getBeansOfType(JdbcReadModel.class).values().stream()
        .map(model ->
            hasSpringJdbc
                ? model.startWith(system, SpringTransactions.of(context))
                : model.start(system))
        .map(JdbcReadModel::subscription)
        .toList();
  }
}

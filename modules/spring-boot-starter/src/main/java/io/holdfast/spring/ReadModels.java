// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.jdbc.JdbcReadModel;
import java.util.List;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * Starts the beans of type {@link JdbcReadModel}. It is loaded only if the application has {@code
 * holdfast-jdbc}.
 */
final class ReadModels {
  private ReadModels() {}

  static List<DurableSubscription> start(ApplicationContext context) {
    boolean hasSpringJdbc =
        ClassUtils.isPresent(
            "org.springframework.jdbc.datasource.DataSourceUtils", context.getClassLoader());
    return context.getBeansOfType(JdbcReadModel.class).values().stream()
        .map(model ->
            hasSpringJdbc ? model.startWith(SpringTransactions.of(context)) : model.start())
        .map(JdbcReadModel::subscription)
        .toList();
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.jdbc.ConnectionBinding;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.jdbc.JdbcWork;
import java.sql.Connection;
import java.util.List;
import javax.sql.DataSource;
import org.apache.pekko.actor.typed.ActorSystem;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Starts the beans of type {@link JdbcReadModel}. It is loaded only if the application has {@code
 * holdfast-jdbc}.
 */
final class ReadModels {
  private ReadModels() {}

  static List<DurableSubscription> start(ApplicationContext context, ActorSystem<?> system) {
    boolean hasSpringJdbc =
        ClassUtils.isPresent(
            "org.springframework.jdbc.datasource.ConnectionHolder", context.getClassLoader());
    return context.getBeansOfType(JdbcReadModel.class).values().stream()
        .map(
            model -> hasSpringJdbc ? model.start(system, new SpringBinding()) : model.start(system))
        .map(JdbcReadModel::subscription)
        .toList();
  }

  /** Makes the read model's transaction the current one of Spring for its data source. */
  private static final class SpringBinding implements ConnectionBinding {
    @Override
    public void run(DataSource dataSource, Connection connection, JdbcWork work) throws Exception {
      ConnectionHolder holder = new ConnectionHolder(connection, true);
      holder.requested(); // Otherwise it lets go of the connection after each statement.
      TransactionSynchronizationManager.bindResource(dataSource, holder);
      try {
        work.run(connection);
      } finally {
        TransactionSynchronizationManager.unbindResourceIfPossible(dataSource);
      }
      if (holder.isRollbackOnly()) {
        throw new IllegalStateException(
            "a transactional method in the handler has marked the transaction as rollback-only");
      }
    }
  }
}

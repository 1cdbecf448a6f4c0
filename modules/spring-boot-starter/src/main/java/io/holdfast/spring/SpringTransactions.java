// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import static java.util.Objects.requireNonNull;

import io.holdfast.jdbc.JdbcWork;
import io.holdfast.jdbc.TransactionRunner;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ApplicationContext;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;

/**
 * Runs a read model's transactions with the application's transaction manager for its data source.
 * Without such a bean, it uses Spring's manager for JDBC.
 *
 * <p>{@link #run} begins and ends a transaction. Its participant is the read model, which does its
 * work and then stores its offset, just before the commit. During that work, the read model passes
 * each piece of the application's code to {@link #call}.
 *
 * @param managers in the order of preference
 */
record SpringTransactions(List<PlatformTransactionManager> managers) implements TransactionRunner {
  /** Tells the read model that optimistic locking has failed, so that it tries again at once. */
  private static final String STALE_ROW_SQL_STATE = "40V01";

  private static final boolean HAS_JPA =
      Stream.of("org.springframework.orm.jpa.JpaDialect", "jakarta.persistence.EntityManager")
          .allMatch(name -> ClassUtils.isPresent(name, SpringTransactions.class.getClassLoader()));

  /** Carries a checked exception through Spring. */
  private static final class ParticipantException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ParticipantException(Exception cause) {
      super(null, cause);
    }
  }

  private interface Step {
    void run() throws Exception;
  }

  /** Prefers the manager that {@code @Transactional} uses, and then those that also serve JPA. */
  static TransactionRunner of(ApplicationContext context) {
    ObjectProvider<PlatformTransactionManager> beans =
        context.getBeanProvider(PlatformTransactionManager.class);
    Comparator<PlatformTransactionManager> plainJdbcLast =
        Comparator.comparing(DataSourceTransactionManager.class::isInstance);
    Stream<PlatformTransactionManager> primary = Stream.ofNullable(beans.getIfUnique());
    return new SpringTransactions(
        Stream.concat(primary, beans.orderedStream().sorted(plainJdbcLast)).toList());
  }

  @Override
  public void run(DataSource given, Participant participant) throws SQLException {
    DataSource dataSource = withoutProxy(given);
    PlatformTransactionManager manager =
        managers.stream()
            .filter(candidate -> dataSource.equals(dataSourceOf(candidate)))
            .findFirst()
            .orElseGet(() -> new DataSourceTransactionManager(dataSource));
    try {
      new TransactionTemplate(manager)
          .executeWithoutResult(
              status -> runParticipant(connectionOf(manager, dataSource), participant));
    } catch (OptimisticLockingFailureException lostRace) {
      throw asConflict(lostRace);
    }
  }

  /**
   * Runs a handler's code so that its {@code @Transactional} methods join the open transaction.
   * JPA's manager does not mark its connection as being in a transaction, so a manager for JDBC
   * would commit it. During the call, Spring therefore gets a holder that has this flag.
   */
  @Override
  public void call(DataSource given, Connection connection, JdbcWork code) throws Exception {
    DataSource dataSource = withoutProxy(given);
    ConnectionHolder holder = new ConnectionHolder(connection, /* transactionActive= */ true);
    holder.requested(); // Otherwise it lets go of the connection after each statement.
    Object managersHolder = TransactionSynchronizationManager.unbindResource(dataSource);
    TransactionSynchronizationManager.bindResource(dataSource, holder);
    try {
      code.run(connection);
    } catch (OptimisticLockingFailureException lostRace) {
      throw asConflict(lostRace);
    } finally {
      TransactionSynchronizationManager.unbindResourceIfPossible(dataSource);
      TransactionSynchronizationManager.bindResource(dataSource, managersHolder);
    }
    if (holder.isRollbackOnly()) {
      throw new IllegalStateException(
          "a transactional method in the handler has marked the transaction as rollback-only");
    }
  }

  /** Another transaction has changed a versioned row, or the row is missing. */
  private static SQLException asConflict(OptimisticLockingFailureException lostRace) {
    return new SQLTransactionRollbackException(
        lostRace.getMessage(), STALE_ROW_SQL_STATE, lostRace);
  }

  /** Unwraps a {@code TransactionAwareDataSourceProxy}. A manager does that in its constructor. */
  private static DataSource withoutProxy(DataSource given) {
    return requireNonNull(new DataSourceTransactionManager(given).getDataSource());
  }

  private static @Nullable DataSource dataSourceOf(PlatformTransactionManager manager) {
    if (manager instanceof DataSourceTransactionManager jdbc) {
      return jdbc.getDataSource();
    }
    return HAS_JPA && manager instanceof JpaTransactionManager jpa ? jpa.getDataSource() : null;
  }

  private static Connection connectionOf(PlatformTransactionManager manager, DataSource source) {
    if (!TransactionSynchronizationManager.hasResource(source)) {
      throw new IllegalStateException(
          "%s does not share its JDBC connection. Give it the JpaDialect of your JPA provider"
              .formatted(manager.getClass().getName()));
    }
    return DataSourceUtils.getConnection(source);
  }

  private static void runParticipant(Connection connection, Participant participant) {
    TransactionSynchronizationManager.registerSynchronization(
        new TransactionSynchronization() {
          @Override
          public void afterCompletion(int status) {
            participant.afterCompletion();
          }
        });
    unchecked(() -> participant.work(connection));
    // Registered after the work, so that the offset is stored after the handler's own callbacks.
    TransactionSynchronizationManager.registerSynchronization(
        new TransactionSynchronization() {
          @Override
          public void beforeCommit(boolean readOnly) {
            unchecked(participant::beforeCommit);
          }
        });
  }

  private static void unchecked(Step step) {
    try {
      step.run();
    } catch (Exception e) {
      throw new ParticipantException(e);
    }
  }
}

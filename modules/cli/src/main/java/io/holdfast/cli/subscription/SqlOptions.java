// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.jdbc.JdbcLedgerRows;
import io.holdfast.internal.subscription.handler.LedgerRows;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Driver;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The SQL database of a read model. The tool has no drivers of its own. */
final class SqlOptions {
  private static final String PASSWORD = "HOLDFAST_JDBC_PASSWORD";

  /** A database that is gone has no rows. */
  static final LedgerRows GONE =
      new LedgerRows() {
        @Override
        public CompletionStage<Boolean> has(String name) {
          return completedFuture(false);
        }

        @Override
        public CompletionStage<Void> delete(Held subscription) {
          return completedFuture(null);
        }

        @Override
        public CompletionStage<Void> rename(Held subscription, String to) {
          return completedFuture(null);
        }
      };

  @Option(
      names = "--jdbc-url",
      paramLabel = "URL",
      description =
          "The database of a read model in SQL, with its user. The password may be in the variable "
              + PASSWORD
              + ".")
  private @Nullable String url;

  @Option(
      names = "--jdbc-driver",
      paramLabel = "JAR",
      description = "The file with the JDBC driver of that database.")
  private @Nullable Path jar;

  boolean isGiven() {
    return url != null;
  }

  /** Runs work with the rows in the database; without any, if none is named. */
  <T> T with(Function<Optional<LedgerRows>, T> work) {
    String address = url;
    if (address == null) {
      return work.apply(Optional.empty());
    } else if (jar != null && !Files.isRegularFile(jar)) {
      throw new IllegalArgumentException("--jdbc-driver: there is no file " + jar);
    }
    Properties login = new Properties();
    Optional.ofNullable(System.getenv(PASSWORD))
        .ifPresent(password -> login.setProperty("password", password));
    try (URLClassLoader loader =
        new URLClassLoader(
            jar == null ? new URL[0] : new URL[] {jar.toUri().toURL()},
            SqlOptions.class.getClassLoader())) {
      Driver driver = driverFor(address, loader);
      return work.apply(Optional.of(new JdbcLedgerRows(() -> driver.connect(address, login))));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The messages leave the URL out, because it may have a password. */
  private static Driver driverFor(String address, ClassLoader loader) {
    try {
      for (Driver driver : ServiceLoader.load(Driver.class, loader)) {
        if (driver.acceptsURL(address)) {
          return driver;
        }
      }
    } catch (SQLException e) {
      throw new IllegalArgumentException("The driver cannot parse --jdbc-url.", e);
    }
    throw new IllegalArgumentException(
        "No driver accepts --jdbc-url. Check the URL, and name the driver's jar with --jdbc-driver.");
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A server of the installed MySQL, on loopback and with its data in a temporary folder. It syncs
 * nothing to the disk, and ends with this JVM at the latest.
 */
public final class MySql implements AutoCloseable {
  /** {@code .ci/run} installs it there. */
  private static final Path INSTALLED =
      Path.of(System.getProperty("user.home"), ".cache/holdfast/mysql/bin");

  private static final String OPTIONS =
      "--no-defaults --skip-name-resolve --skip-log-bin --performance-schema=OFF"
          + " --innodb-flush-method=nosync --innodb-flush-log-at-trx-commit=0"
          + " --innodb-doublewrite=OFF --innodb-file-per-table=OFF --innodb-log-writer-threads=OFF"
          + " --innodb-buffer-pool-size=64M --innodb-redo-log-capacity=32M"
          + " --auto-generate-certs=OFF";

  private final Path folder = Files.createTempDirectory("holdfast-mysql");
  private final Path output = folder.resolve("output");
  private final int port = FreePort.on("127.0.0.1");
  private final String password = UUID.randomUUID().toString();
  private final Thread hook = new Thread(this::remove);
  private final Process server;

  /** Creates the server's files and starts it. */
  public MySql() throws IOException {
    if (start("--initialize").onExit().join().exitValue() != 0) {
      throw new IOException("mysqld --initialize has failed: " + Files.readString(output));
    }
    Path users =
        Files.writeString(
            folder.resolve("users.sql"),
            "CREATE USER test@'127.0.0.1' IDENTIFIED BY '%s';%nGRANT ALL ON *.* TO test@'127.0.0.1';%n"
                .formatted(password));
    server =
        start(
            "--bind-address=127.0.0.1",
            "--port=" + port,
            "--mysqlx=OFF",
            "--socket=" + folder.resolve("socket"),
            "--init-file=" + users);
    Runtime.getRuntime().addShutdownHook(hook);
    await()
        .atMost(Patience.LIMIT)
        .until(
            () -> !server.isAlive() || Files.readString(output).contains("ready for connections"));
    if (!server.isAlive()) {
      throw new IOException("mysqld has failed: " + Files.readString(output));
    }
  }

  /** The condition for {@code @EnabledIf}. Debian has no MySQL, so CI may skip these tests, too. */
  public static boolean canTest() {
    return program().isPresent();
  }

  /** MariaDB installs a link with the same name. */
  private static Optional<Path> program() {
    return Programs.find("mysqld", INSTALLED)
        .filter(found -> !Files.exists(found.resolveSibling("mariadbd")))
        .findFirst();
  }

  /** The JDBC URL of a database, which the first connection creates. */
  public String url(String database) {
    return "jdbc:mysql://127.0.0.1:%s/%s?user=test&password=%s&createDatabaseIfNotExist=true&sslMode=DISABLED&allowPublicKeyRetrieval=true"
        .formatted(port, database, password);
  }

  private Process start(String... options) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(program().orElseThrow(() -> new IOException("MySQL is not installed")).toString());
    command.addAll(List.of(OPTIONS.split(" ")));
    command.add("--datadir=" + folder.resolve("data"));
    if ("root".equals(System.getProperty("user.name"))) {
      command.add("--user=root"); // Otherwise the server refuses to run as root.
    }
    command.addAll(List.of(options));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(output.toFile())
        .start();
  }

  @Override
  public void close() {
    Runtime.getRuntime().removeShutdownHook(hook);
    remove();
  }

  private void remove() {
    server.destroyForcibly().onExit().join();
    Programs.delete(folder);
  }
}

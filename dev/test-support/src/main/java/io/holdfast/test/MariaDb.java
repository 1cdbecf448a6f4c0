// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A server of the installed MariaDB, on loopback and with its data in a temporary folder. It ends
 * with this JVM at the latest.
 */
public final class MariaDb implements AutoCloseable {
  private final Path folder = Files.createTempDirectory("holdfast-mariadb");
  private final Path output = folder.resolve("output");
  private final Path users = folder.resolve("users.sql");
  private final int port = FreePort.on("127.0.0.1");
  private final String password = UUID.randomUUID().toString();
  private final Thread hook = new Thread(this::remove);
  private volatile Process server;

  /** Creates the server's files and starts it, with the character set of Debian's configuration. */
  public MariaDb() throws IOException {
    if (start("mariadb-install-db", "--skip-test-db").onExit().join().exitValue() != 0) {
      throw new IOException("mariadb-install-db has failed: " + Files.readString(output));
    }
    Files.writeString(
        users, "GRANT ALL ON *.* TO test@'127.0.0.1' IDENTIFIED BY '" + password + "';\n");
    server = startServer();
    Runtime.getRuntime().addShutdownHook(hook);
    awaitServer();
  }

  /**
   * Kills the server, and starts it again. In between, it touches the files as a volume's mount
   * may.
   */
  public void restart() throws IOException {
    server.destroyForcibly().onExit().join();
    try (Stream<Path> files = Files.walk(folder.resolve("data"))) {
      for (Path file : files.toList()) {
        Files.setOwner(file, Files.getOwner(file));
      }
    }
    server = startServer();
    awaitServer();
  }

  private Process startServer() throws IOException {
    return start(
        "mariadbd",
        "--bind-address=127.0.0.1",
        "--port=" + port,
        "--socket=" + folder.resolve("socket"),
        "--init-file=" + users,
        "--character-set-server=utf8mb4",
        "--collation-server=utf8mb4_general_ci");
  }

  private void awaitServer() throws IOException {
    await()
        .atMost(Patience.LIMIT)
        .until(
            () -> !server.isAlive() || Files.readString(output).contains("ready for connections"));
    if (!server.isAlive()) {
      throw new IOException("mariadbd has failed: " + Files.readString(output));
    }
  }

  /** The condition for {@code @EnabledIf}; see {@link Programs#canTest}. */
  public static boolean canTest() {
    return Programs.canTest(
        "mariadb-server",
        program("mariadbd").isPresent() && program("mariadb-install-db").isPresent());
  }

  /** Debian keeps the server off the PATH of ordinary users. */
  private static Optional<Path> program(String name) {
    return Programs.find(name, Path.of("/usr/sbin")).findFirst();
  }

  /** The JDBC URL of a database, which the first connection creates. */
  public String url(String database) {
    return "jdbc:mariadb://127.0.0.1:%s/%s?user=test&password=%s&createDatabaseIfNotExist=true&sslMode=disable"
        .formatted(port, database, password);
  }

  /** The script of {@code mariadb-dump} for a database. */
  public String dump(String database) {
    return runClient("mariadb-dump", database, "");
  }

  /** Runs a script with the command-line client. */
  public void load(String database, String script) {
    runClient("mariadb", database, script);
  }

  private String runClient(String name, String database, String input) {
    try {
      Path result = folder.resolve("result");
      ProcessBuilder client =
          new ProcessBuilder(
                  program(name).orElseThrow(() -> new IOException("no " + name)).toString(),
                  "--no-defaults",
                  "--host=127.0.0.1",
                  "--port=" + port,
                  "--user=test",
                  database)
              .redirectInput(Files.writeString(folder.resolve("input"), input).toFile())
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .redirectOutput(result.toFile());
      client.environment().put("MYSQL_PWD", password);
      if (client.start().onExit().join().exitValue() != 0) {
        throw new IOException(name + " has failed");
      }
      return Files.readString(result);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Process start(String name, String... options) throws IOException {
    Path program =
        program(name)
            .orElseThrow(
                () -> new IOException("MariaDB is not installed, or the PATH lacks " + name));
    List<String> command = new ArrayList<>();
    command.add(program.toString());
    command.add("--no-defaults");
    command.add("--datadir=" + folder.resolve("data"));
    command.add("--skip-name-resolve");
    command.add("--innodb-log-file-size=16M");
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

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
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
  private final int port = FreePort.on("127.0.0.1");
  private final String password = UUID.randomUUID().toString();
  private final Thread hook = new Thread(this::remove);
  private final Process server;

  /** Creates the server's files and starts it, with the character set of Debian's configuration. */
  public MariaDb() throws IOException {
    if (start("mariadb-install-db", "--skip-test-db").onExit().join().exitValue() != 0) {
      throw new IOException("mariadb-install-db has failed: " + Files.readString(output));
    }
    Path users =
        Files.writeString(
            folder.resolve("users.sql"),
            "GRANT ALL ON *.* TO test@'127.0.0.1' IDENTIFIED BY '" + password + "';\n");
    server =
        start(
            "mariadbd",
            "--bind-address=127.0.0.1",
            "--port=" + port,
            "--socket=" + folder.resolve("socket"),
            "--init-file=" + users,
            "--character-set-server=utf8mb4",
            "--collation-server=utf8mb4_general_ci");
    Runtime.getRuntime().addShutdownHook(hook);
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
    return Stream.concat(
            Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator)),
            Stream.of("/usr/sbin"))
        .map(bin -> Path.of(bin, name))
        .filter(Files::isExecutable)
        .findFirst();
  }

  /** The JDBC URL of a database, which the first connection creates. */
  public String url(String database) {
    return "jdbc:mariadb://127.0.0.1:%s/%s?user=test&password=%s&createDatabaseIfNotExist=true"
        .formatted(port, database, password);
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
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The installed PgBouncer before a {@link Postgres}, on loopback. It ends with this JVM at the
 * latest.
 */
public final class PgBouncer implements AutoCloseable {
  private final Path folder = Files.createTempDirectory("holdfast-pgbouncer");
  private final int port = FreePort.on("127.0.0.1");
  private final Thread hook = new Thread(this::remove);
  private final Postgres postgres;
  private final Process server;

  /**
   * @param settings the section {@code [pgbouncer]} of its configuration, with the heading
   */
  public PgBouncer(Postgres postgres, String settings) throws IOException {
    this.postgres = postgres;
    Path output = folder.resolve("output");
    Path users =
        Files.writeString(
            folder.resolve("users"), "\"test\" \"%s\"%n".formatted(postgres.password()));
    Path configuration =
        Files.writeString(
            folder.resolve("pgbouncer.ini"),
            """
            [databases]
            * = host=127.0.0.1 port=%s
            %s
            listen_addr = 127.0.0.1
            listen_port = %s
            unix_socket_dir =
            auth_type = plain
            auth_file = %s
            """
                .formatted(postgres.port(), settings, port, users));
    List<String> command = new ArrayList<>(Postgres.asItsUser(folder, users, configuration));
    command.add(
        program().orElseThrow(() -> new IOException("PgBouncer is not installed")).toString());
    command.add(configuration.toString());
    server =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    Runtime.getRuntime().addShutdownHook(hook);
    await()
        .atMost(Patience.LIMIT)
        .until(() -> !server.isAlive() || Files.readString(output).contains("process up"));
    if (!server.isAlive()) {
      throw new IOException("pgbouncer has failed: " + Files.readString(output));
    }
  }

  /** The condition for {@code @EnabledIf}; see {@link Programs#canTest}. */
  public static boolean canTest() {
    return Programs.canTest("pgbouncer", program().isPresent());
  }

  private static Optional<Path> program() {
    return Programs.find("pgbouncer", Path.of("/usr/sbin")).findFirst();
  }

  /** The JDBC URL of a database, with user and password as its parameters. */
  public String url(String database) {
    return "jdbc:postgresql://127.0.0.1:%s/%s?user=test&password=%s"
        .formatted(port, database, postgres.password());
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

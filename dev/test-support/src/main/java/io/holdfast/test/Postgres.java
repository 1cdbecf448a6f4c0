// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A server of the installed PostgreSQL, on loopback and with its data in a temporary folder. It
 * ends with this JVM at the latest.
 */
public final class Postgres implements AutoCloseable {
  /** PostgreSQL refuses to run as root. */
  private static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));

  private final Path programs;
  private final Path folder;
  private final List<String> launcher;
  private final Map<String, String> environment;
  private final int port = FreePort.on("127.0.0.1");
  private final String password = UUID.randomUUID().toString();
  private final Thread hook = new Thread(this::remove);
  private volatile boolean isRunning;
  private volatile boolean hasStandby;

  /** Creates a database and starts it. */
  public Postgres() throws IOException {
    this(Map.of());
  }

  /** The same with more environment variables for its processes. */
  public Postgres(Map<String, String> environment) throws IOException {
    this.environment = Map.copyOf(environment);
    programs =
        programs()
            .orElseThrow(() ->
                new IOException(
                    "PostgreSQL is not installed, or its programs are not on the PATH"));
    folder = Files.createTempDirectory("holdfast-postgres");
    Path secret = Files.writeString(folder.resolve("password"), password);
    launcher = asItsUser(folder, secret);
    Runtime.getRuntime().addShutdownHook(hook);
    run(
        programs.resolve("initdb"),
        "-D data -U test -A md5 --pwfile=password -E UTF8 --no-locale --no-sync");
    Files.writeString(
        folder.resolve("data/postgresql.conf"),
        "listen_addresses = '127.0.0.1'\nunix_socket_directories = ''\nport = " + port,
        StandardOpenOption.APPEND);
    start();
  }

  /** Gives files to the user of PostgreSQL, and returns the words before a command of that user. */
  static List<String> asItsUser(Path... files) throws IOException {
    if (!IS_ROOT) {
      return List.of();
    }
    for (Path file : files) {
      Files.setOwner(
          file,
          file.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("postgres"));
    }
    return List.of("setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups");
  }

  public int port() {
    return port;
  }

  String password() {
    return password;
  }

  public static boolean isInstalled() {
    return programs().isPresent();
  }

  /** The condition for {@code @EnabledIf}; see {@link Programs#canTest}. */
  public static boolean canTest() {
    return Programs.canTest("postgresql", isInstalled());
  }

  /** Debian keeps the server's programs off the PATH. */
  private static Optional<Path> programs() {
    return Stream.concat(
            Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(Path::of),
            Stream.ofNullable(new File("/usr/lib/postgresql").listFiles())
                .flatMap(Stream::of)
                .map(version -> version.toPath().resolve("bin")))
        .filter(bin ->
            Stream.of("initdb", "pg_ctl", "pg_basebackup")
                .map(bin::resolve)
                .allMatch(Files::isExecutable))
        .findFirst();
  }

  /** The JDBC URL, with user and password as its parameters. */
  public String url() {
    return url(port);
  }

  /** The same through a relay on this port. */
  public String url(int port) {
    return "jdbc:postgresql://127.0.0.1:%s/postgres?user=test&password=%s"
        .formatted(port, password);
  }

  /** Starts it again, and returns when it has recovered. */
  public void start() {
    run(programs.resolve("pg_ctl"), "start -D data -l log -w -t " + Patience.LIMIT.toSeconds());
    isRunning = true;
  }

  /** Ends all its processes without a checkpoint. */
  public void crash() {
    run(programs.resolve("pg_ctl"), "stop -D data -m immediate -w");
    isRunning = false;
  }

  /** Copies the files of the running server. Call it once. */
  public void backUp() {
    run(
        programs.resolve("pg_basebackup"),
        "-D backup -U test -h 127.0.0.1 --checkpoint=fast --no-sync -p " + port);
  }

  /**
   * Starts a standby from a {@linkplain #backUp backup}. Commits then wait for its disk, too.
   *
   * @param primaryPort where the standby reaches this server, such as the port of a relay
   */
  public void startSynchronousStandby(int primaryPort) throws IOException {
    backUp();
    Files.writeString(
        folder.resolve("backup/postgresql.conf"),
        "\nport = "
            + FreePort.on("127.0.0.1")
            + "\nprimary_conninfo = "
            + "'host=127.0.0.1 port=%s user=test password=%s'".formatted(primaryPort, password),
        StandardOpenOption.APPEND);
    asItsUser(Files.createFile(folder.resolve("backup/standby.signal")));
    run(
        programs.resolve("pg_ctl"),
        "start -D backup -l standby-log -w -t " + Patience.LIMIT.toSeconds());
    hasStandby = true;
    Files.writeString(
        folder.resolve("data/postgresql.conf"),
        "\nsynchronous_standby_names = '*'",
        StandardOpenOption.APPEND);
    run(programs.resolve("pg_ctl"), "reload -D data");
  }

  /** Replaces the files of the crashed server with those of {@link #backUp}. */
  public void restore() throws IOException {
    Files.move(folder.resolve("data"), folder.resolve("lost"));
    Files.move(folder.resolve("backup"), folder.resolve("data"));
  }

  /** Dumps one schema with {@code pg_dump}. */
  public void dump(String schema) {
    run(
        programs.resolve("pg_dump"),
        "-U test -h 127.0.0.1 -p %s -Fc -f dump -n %s postgres".formatted(port, schema));
  }

  /** Restores the last {@link #dump} into the running server, with {@code pg_restore --clean}. */
  public void restoreDump(int jobs) {
    run(
        programs.resolve("pg_restore"),
        "-U test -h 127.0.0.1 -p %s --clean --jobs %s -d postgres dump".formatted(port, jobs));
  }

  /** Restores the last {@link #dump} as a SQL script, with {@code psql}. */
  public void restoreScript() {
    run(programs.resolve("pg_restore"), "--clean -f script dump");
    run(
        programs.resolve("psql"),
        "-U test -h 127.0.0.1 -p %s -v ON_ERROR_STOP=1 -f script postgres".formatted(port));
  }

  private void run(Path program, String arguments) {
    List<String> command = new ArrayList<>(launcher);
    command.add(program.toString());
    command.addAll(List.of(arguments.split(" ")));
    Path output = folder.resolve("output");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().putAll(environment);
    builder.environment().put("PGPASSWORD", password);
    try {
      if (builder.start().onExit().join().exitValue() != 0) {
        throw new IOException(command + " has failed: " + Files.readString(output));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    Runtime.getRuntime().removeShutdownHook(hook);
    remove();
  }

  private void remove() {
    if (hasStandby) {
      run(programs.resolve("pg_ctl"), "stop -D backup -m immediate -w");
    }
    if (isRunning) {
      crash();
    }
    Programs.delete(folder);
  }
}

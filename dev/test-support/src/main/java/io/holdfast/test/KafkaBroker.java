// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A broker of Apache Kafka in a child JVM, on loopback and with its data in a temporary folder. It
 * ends with this JVM at the latest. Kafka's own {@code KafkaClusterTestKit} would listen on all
 * addresses of the machine. Not thread-safe.
 */
public final class KafkaBroker implements AutoCloseable {
  private static final String HOST = "127.0.0.1";

  private final String classPath;
  private final List<String> options;
  private final Path folder = Files.createTempDirectory("holdfast-kafka");
  private final int port = FreePort.on(HOST);
  private @Nullable ChildJvm process;

  /**
   * Starts it. It creates no topics by itself.
   *
   * @param libraries a class path with {@code kafka-test-common-runtime}
   * @param options of its JVM, with the size of the heap
   */
  public KafkaBroker(String libraries, String... options) throws IOException, URISyntaxException {
    Path self =
        Path.of(KafkaBroker.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    this.classPath = self + File.pathSeparator + libraries;
    this.options = List.of(options);
    int controller = FreePort.on(HOST);
    while (controller == port) {
      controller = FreePort.on(HOST);
    }
    Files.writeString(
        folder.resolve("server.properties"),
        """
        process.roles=broker,controller
        node.id=1
        listeners=PLAINTEXT://%1$s:%2$s,CONTROLLER://%1$s:%3$s
        controller.listener.names=CONTROLLER
        controller.quorum.voters=1@%1$s:%3$s
        log.dirs=%4$s
        auto.create.topics.enable=false
        log.cleaner.dedupe.buffer.size=2097152
        # After a crash, the broker must wait until its former session has ended.
        broker.session.timeout.ms=3000
        broker.heartbeat.interval.ms=300
        initial.broker.registration.timeout.ms=%5$s
        """
            .formatted(HOST, port, controller, folder.resolve("data"), Patience.LIMIT.toMillis()));
    start();
  }

  /** The value for {@code bootstrap.servers}. */
  public String address() {
    return HOST + ":" + port;
  }

  /** Starts it unless it runs, and returns when it accepts connections. */
  public void start() {
    if (process == null) {
      Stream<String> main =
          Stream.of(Main.class.getName(), folder.resolve("server.properties").toString());
      process =
          ChildJvm.start(
              "kafka",
              classPath,
              ProcessBuilder.Redirect.PIPE,
              Stream.concat(options.stream(), main).toList());
      process.readAnswers(line -> System.err.println("kafka: " + line), () -> {});
      process.readErrors(line -> System.err.println("kafka: " + line));
    }
    await().atMost(Patience.LIMIT).until(this::listens);
  }

  private boolean listens() {
    try (Socket socket = new Socket(InetAddress.getAllByName(HOST)[0], port)) {
      return socket.isConnected();
    } catch (IOException refused) {
      return false;
    }
  }

  /** The running process, for example to freeze it. */
  public ChildJvm process() {
    if (process == null) {
      throw new IllegalStateException("the broker is not running");
    }
    return process;
  }

  /** Kills it, and returns when its process has ended. */
  public void crash() {
    ChildJvm running = process;
    if (running != null) {
      running.kill();
      ProcessHandle.of(running.pid()).ifPresent(handle -> handle.onExit().join());
      process = null;
    }
  }

  @Override
  public void close() throws IOException {
    crash();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  /** Formats the folder, and runs the broker until the standard input ends. */
  public static final class Main {
    private Main() {}

    /** The argument is the file of settings. */
    public static void main(String[] arguments) throws ReflectiveOperationException {
      Thread input = new Thread(Main::endWithInput, "input");
      input.setDaemon(true);
      input.start();
      String[] format = {
        "format", "--ignore-formatted", "-t", "aG9sZGZhc3QtdGVzdHMtMQ", "-c", arguments[0]
      };
      Class.forName("kafka.tools.StorageTool")
          .getMethod("execute", String[].class, PrintStream.class)
          .invoke(null, format, System.out);
      Class.forName("kafka.Kafka")
          .getMethod("main", String[].class)
          .invoke(null, (Object) arguments);
    }

    private static void endWithInput() {
      try {
        System.in.transferTo(OutputStream.nullOutputStream());
      } catch (IOException broken) {
        // This counts as the end.
      }
      Runtime.getRuntime().halt(0);
    }
  }
}

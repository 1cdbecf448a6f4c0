// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.test.ChildJvm;
import io.holdfast.test.Patience;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

/** A user's program, which runs in a folder with its classes, and logs from the level INFO. */
final class Program implements AutoCloseable {
  private static final String LOGGING =
      """
      <configuration>
        <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
          <encoder><pattern>%level %logger %message%n</pattern></encoder>
        </appender>
        <root level="INFO"><appender-ref ref="out"/></root>
      </configuration>
      """;

  private final ChildJvm jvm;
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final AtomicBoolean ended = new AtomicBoolean();

  Program(Path folder, String main) throws IOException {
    Path logging = Files.writeString(folder.resolve("logging.xml"), LOGGING);
    jvm =
        ChildJvm.startSmall(
            main,
            folder + File.pathSeparator + System.getProperty("java.class.path"),
            ProcessBuilder.Redirect.PIPE,
            List.of(
                // As in "Getting started". Without them, Java adds nine lines of warnings.
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Duser.dir=" + folder,
                "-Dlogback.configurationFile=" + logging,
                main));
    jvm.readErrors(lines::add);
    jvm.readAnswers(lines::add, () -> ended.set(true));
  }

  /** Returns the output, once the program has ended by itself. */
  static List<String> run(Path folder, String main) throws IOException {
    try (Program program = new Program(folder, main)) {
      return program.awaitEnd();
    }
  }

  ChildJvm jvm() {
    return jvm;
  }

  void awaitLine(String line) {
    await().untilAsserted(() -> assertThat(lines).contains(line));
  }

  List<String> awaitEnd() {
    await()
        .atMost(Patience.WHOLE_JOB)
        .untilAsserted(() -> assertThat(ended).as("ended after %s", lines).isTrue());
    return lines;
  }

  @Override
  public void close() {
    jvm.kill();
  }
}

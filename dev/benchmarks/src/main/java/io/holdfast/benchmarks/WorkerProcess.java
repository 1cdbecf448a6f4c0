// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.test.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A process that runs {@link WorkerMain#serve}. Requests and answers are single lines of JSON. Not
 * thread-safe.
 */
final class WorkerProcess implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(20);
  private static final Duration END_TIMEOUT = Duration.ofSeconds(20);

  /** Follows the last answer. */
  private static final String ENDED = "{\"failure\": \"its process has ended\"}";

  private final ObjectMapper json = new ObjectMapper();
  private final String name;
  private final ChildJvm process;
  private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();

  private WorkerProcess(String name, ChildJvm process) {
    this.name = name;
    this.process = process;
    process.readAnswers(answers::add, () -> answers.add(ENDED));
  }

  /**
   * Starts a process with as much memory as this JVM.
   *
   * @param start the argument of the main class, which gets it as JSON
   * @param jvmOptions further options; {@code %v} in one stands for the name
   */
  static WorkerProcess start(
      String name, String classPath, Class<?> main, Object start, List<String> jvmOptions)
      throws IOException {
    List<String> command = new ArrayList<>();
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(argument -> argument.matches("-Xm[sx].*|-XX:\\+Use.*GC"))
        .forEach(command::add);
    jvmOptions.forEach(option -> command.add(option.replace("%v", name)));
    command.add(main.getName());
    command.add(new ObjectMapper().writeValueAsString(start));
    return new WorkerProcess(
        name, ChildJvm.start(name, classPath, ProcessBuilder.Redirect.INHERIT, command));
  }

  /** Starts a process with 1 GB of heap, options for a quick start, and a detailed log. */
  static WorkerProcess startSmall(
      String name, String classPath, Class<?> main, Object start, Path log) throws IOException {
    List<String> command =
        List.of(
            "-Xmx1g",
            "-Dholdfast.benchmarks.log-level=INFO",
            main.getName(),
            new ObjectMapper().writeValueAsString(start));
    return new WorkerProcess(
        name,
        ChildJvm.startSmall(name, classPath, ProcessBuilder.Redirect.to(log.toFile()), command));
  }

  /** A jar of this program, and the libraries in a folder beside it. */
  static String classPath(Path jar, String libraries) {
    return jar + File.pathSeparator + jar.resolveSibling(libraries) + File.separator + "*";
  }

  /** The jar of this class. The build has put the libraries beside it. */
  static Path self() {
    try {
      return Path.of(
          WorkerProcess.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException("where the benchmarks' jar is, cannot be told", e);
    }
  }

  /**
   * Sends a request and waits for its answer.
   *
   * @param requests the type of all requests, with which the JSON contains the kind of this one
   */
  <R, A> A ask(Class<R> requests, R request, Class<A> answerType) throws Exception {
    process.send(json.writerFor(requests).writeValueAsString(request));
    String answer = answers.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    if (answer == null) {
      throw new IllegalStateException("%s did not answer within %s".formatted(name, TIMEOUT));
    }
    if (answer.equals(ENDED)) {
      answers.add(ENDED); // for the next request
    }
    JsonNode parsed = json.readTree(answer);
    if (parsed.has("failure")) {
      throw new IllegalStateException(
          "%s failed: %s".formatted(name, parsed.get("failure").asText()));
    }
    return json.treeToValue(parsed, answerType);
  }

  ChildJvm process() {
    return process;
  }

  /** Sends SIGTERM, and fails unless the process ends within that time. */
  void stop(Duration limit) throws InterruptedException {
    process.terminate();
    if (!ENDED.equals(answers.poll(limit.toSeconds(), TimeUnit.SECONDS))) {
      throw new IllegalStateException("%s did not stop within %s".formatted(name, limit));
    }
  }

  /** Ends the process with SIGKILL, and waits until it is gone. */
  void kill() {
    process.kill();
    close();
  }

  @Override
  public void close() {
    process.close(END_TIMEOUT);
  }
}

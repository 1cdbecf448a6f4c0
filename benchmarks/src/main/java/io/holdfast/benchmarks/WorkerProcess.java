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
 * A {@link Variant} in its own process, which runs {@link WorkerMain}. Commands and answers are
 * single lines of JSON. Not thread-safe.
 */
final class WorkerProcess implements Subject, TaggedJournal {
  private static final Duration TIMEOUT = Duration.ofMinutes(20);
  private static final Duration END_TIMEOUT = Duration.ofSeconds(20);

  /** Follows the last answer. */
  private static final String ENDED = "{\"failure\": \"its process has ended\"}";

  private final ObjectMapper json = new ObjectMapper();
  private final Variant variant;
  private final ChildJvm process;
  private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();

  private WorkerProcess(Variant variant, ChildJvm process) {
    this.variant = variant;
    this.process = process;
    process.readAnswers(answers::add, () -> answers.add(ENDED));
  }

  /** Starts a process of this build with as much memory as this JVM. */
  static WorkerProcess start(Variant variant, Contact cassandra, String keyspace)
      throws IOException {
    return start(variant, self(), cassandra, keyspace, List.of());
  }

  /**
   * Starts a process with as much memory as this JVM.
   *
   * @param jar of this program, with its libraries beside it; another build's for a baseline
   * @param jvmOptions further options; {@code %v} in one stands for the variant
   */
  static WorkerProcess start(
      Variant variant, Path jar, Contact cassandra, String keyspace, List<String> jvmOptions)
      throws IOException {
    List<String> command = new ArrayList<>();
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(argument -> argument.matches("-Xm[sx].*|-XX:\\+Use.*GC"))
        .forEach(command::add);
    jvmOptions.forEach(option -> command.add(option.replace("%v", variant.toString())));
    command.add(WorkerMain.class.getName());
    command.add(
        new ObjectMapper()
            .writeValueAsString(new WorkerMain.Start(variant.inItsBuild(), cassandra, keyspace)));
    String classPath =
        jar + File.pathSeparator + jar.resolveSibling(variant.libraries()) + File.separator + "*";
    return new WorkerProcess(
        variant,
        ChildJvm.start(variant.toString(), classPath, ProcessBuilder.Redirect.INHERIT, command));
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

  @Override
  public void prepare(Load load) throws Exception {
    ask(new Command.Prepare(load));
  }

  @Override
  public Figures measure(Load load, Duration window) throws Exception {
    return json.treeToValue(ask(new Command.Measure(load, window.toMillis())), Figures.class);
  }

  @Override
  public TaggedJournal taggedJournal() {
    return this;
  }

  @Override
  public Delivery.Result deliver(int backgroundWriters, Duration window) throws Exception {
    return json.treeToValue(
        ask(new Command.Deliver(backgroundWriters, window.toMillis())), Delivery.Result.class);
  }

  @Override
  public void write(int events, int batchEvents) throws Exception {
    ask(new Command.Write(events, batchEvents));
  }

  @Override
  public double catchUp(int events) throws Exception {
    return ask(new Command.CatchUp(events)).asDouble();
  }

  private JsonNode ask(Command command) throws Exception {
    // With the supertype, the JSON contains the kind of command.
    String line = json.writerFor(Command.class).writeValueAsString(command);
    process.send(line);
    String answer = answers.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    if (answer == null) {
      throw new IllegalStateException(
          "%s did not answer '%s' within %s".formatted(variant, line, TIMEOUT));
    }
    if (answer.equals(ENDED)) {
      answers.add(ENDED); // for the next command
    }
    JsonNode parsed = json.readTree(answer);
    if (parsed.has("failure")) {
      throw new IllegalStateException(
          "%s failed at '%s': %s".formatted(variant, line, parsed.get("failure").asText()));
    }
    return parsed;
  }

  @Override
  public void close() {
    process.close(END_TIMEOUT);
  }
}

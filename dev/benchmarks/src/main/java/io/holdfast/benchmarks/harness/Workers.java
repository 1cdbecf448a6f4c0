// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.harness;

import io.holdfast.benchmarks.WorkerMain;
import io.holdfast.test.ChildJvm;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts the worker processes of a benchmark. Closing ends all of them. Not thread-safe. */
public final class Workers implements AutoCloseable {
  private final List<WorkerProcess<?>> started = new ArrayList<>();
  private final List<String> jvmOptions;

  /** Each process gets these options, in which {@code %v} stands for its name. */
  public Workers(List<String> jvmOptions) {
    this.jvmOptions = jvmOptions;
  }

  /**
   * Starts a process with the heap and the garbage collector of this JVM, unless options differ.
   */
  public <T> WorkerProcess<T> start(
      String name, String classPath, Class<T> type, Worker<T> worker, String... moreOptions)
      throws IOException {
    List<String> command = new ArrayList<>();
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(argument -> argument.matches("-Xm[sx].*|-XX:\\+Use.*GC"))
        .forEach(command::add);
    command.addAll(command(name, type, worker, moreOptions));
    return register(
        name, type, ChildJvm.start(name, classPath, ProcessBuilder.Redirect.INHERIT, command));
  }

  /** Starts a process with 1 GB of heap, options for a quick start, and a detailed log. */
  public <T> WorkerProcess<T> startSmall(
      String name, String classPath, Class<T> type, Worker<T> worker, Path log) throws IOException {
    List<String> command =
        command(name, type, worker, "-Xmx1g", "-Dholdfast.benchmarks.log-level=INFO");
    return register(
        name,
        type,
        ChildJvm.startSmall(name, classPath, ProcessBuilder.Redirect.to(log.toFile()), command));
  }

  private List<String> command(String name, Class<?> type, Worker<?> worker, String... moreOptions)
      throws IOException {
    List<String> command = new ArrayList<>();
    jvmOptions.forEach(option -> command.add(option.replace("%v", name)));
    command.addAll(List.of(moreOptions));
    command.add(WorkerMain.class.getName());
    command.add(WorkerCalls.JSON.writeValueAsString(worker));
    command.add(worker.getClass().getName());
    command.add(type.getName());
    return command;
  }

  private <T> WorkerProcess<T> register(String name, Class<T> type, ChildJvm jvm) {
    WorkerProcess<T> process = new WorkerProcess<>(name, type, jvm);
    started.add(process);
    return process;
  }

  /** Ends all processes with SIGKILL, which also reaches a frozen one. */
  public void kill() {
    started.forEach(WorkerProcess::kill);
  }

  @Override
  public void close() {
    started.forEach(WorkerProcess::close);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import static org.awaitility.Awaitility.await;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A JVM in a process of its own, which takes requests and gives answers as lines of text. It ends
 * with this JVM at the latest. Thread-safe.
 */
public final class ChildJvm {
  private static final List<String> SMALL =
      List.of(
          "-Xmx256m",
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-XX:ReservedCodeCacheSize=128m",
          "-XX:MetaspaceSize=128m",
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:-BytecodeVerificationRemote");

  private final String name;
  private final Process process;
  private final PrintStream requests;

  private ChildJvm(String name, Process process) {
    this.name = name;
    this.process = process;
    this.requests = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
  }

  /** Like {@link #start}, with a heap of 256 MB, assertions, and options for a quick start. */
  public static ChildJvm startSmall(
      String name, String classPath, ProcessBuilder.Redirect errors, List<String> arguments) {
    List<String> all = new ArrayList<>(SMALL);
    all.addAll(ViolatedInvariants.childOptions());
    all.addAll(arguments);
    return start(name, classPath, errors, all);
  }

  /**
   * Starts a main class.
   *
   * @param name of the process, for the names of its threads here
   * @param errors where its standard error goes
   * @param arguments of {@code java}: options, the main class and its arguments
   */
  public static ChildJvm start(
      String name, String classPath, ProcessBuilder.Redirect errors, List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-cp", classPath));
    command.addAll(arguments);
    try {
      return new ChildJvm(name, new ProcessBuilder(command).redirectError(errors).start());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public long pid() {
    return process.pid();
  }

  /** Completes when the process has ended. */
  public CompletionStage<Integer> exitCode() {
    return process.onExit().thenApply(Process::exitValue);
  }

  /** Sends a line to its standard input. Has no effect if the process has ended. */
  public void send(String line) {
    synchronized (requests) {
      requests.println(line);
    }
  }

  /** Passes each line of its standard output on, and then runs a last task. Call it once. */
  public void readAnswers(Consumer<String> consumer, Runnable atTheEnd) {
    read("answers", process.inputReader(StandardCharsets.UTF_8), consumer, atTheEnd);
  }

  /** Passes each line of its standard error on, if that is a pipe. Call it once. */
  public void readErrors(Consumer<String> consumer) {
    read("errors", process.errorReader(StandardCharsets.UTF_8), consumer, () -> {});
  }

  private void read(
      String what, BufferedReader lines, Consumer<String> consumer, Runnable atTheEnd) {
    Thread thread =
        new Thread(
            () -> {
              try (lines) {
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                  consumer.accept(line);
                }
              } catch (IOException broken) {
                // This counts as the end.
              } finally {
                atTheEnd.run();
              }
            },
            name + "-" + what);
    thread.setDaemon(true);
    thread.start();
  }

  /** Stops all its threads (SIGSTOP), and returns when none runs any more. */
  public void freeze() {
    signal("STOP");
    Path threads = Path.of("/proc", Long.toString(pid()), "task");
    if (Files.isDirectory(threads)) {
      await().atMost(Patience.LIMIT).until(() -> !process.isAlive() || isStopped(threads));
    }
  }

  /** Lets a frozen process continue (SIGCONT). */
  public void resume() {
    signal("CONT");
  }

  /** Asks it to end in an orderly way (SIGTERM). */
  public void terminate() {
    // Process.destroy also closes the pipes, and a child ends at once with its standard input.
    process.toHandle().destroy();
  }

  /** Ends it immediately (SIGKILL), even if it is frozen. */
  public void kill() {
    process.destroyForcibly();
  }

  /** Closes its standard input, and kills it unless it ends within that time. */
  public void close(Duration limit) {
    requests.close();
    try {
      if (process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
        return;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    kill();
  }

  private static boolean isStopped(Path threads) throws IOException {
    try (Stream<Path> folders = Files.list(threads)) {
      for (Path thread : folders.toList()) {
        String stat = Files.readString(thread.resolve("stat"));
        // The state follows the name, which is in parentheses.
        if (stat.charAt(stat.lastIndexOf(')') + 2) != 'T') {
          return false;
        }
      }
      return true;
    } catch (IOException e) {
      return false; // A thread has ended meanwhile.
    }
  }

  /** Java has no call for signals, and every shell has kill built in. */
  private void signal(String signal) {
    try {
      Process shell =
          new ProcessBuilder("/bin/sh", "-c", "kill -%s %s".formatted(signal, pid()))
              .redirectErrorStream(true)
              .start();
      String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (shell.waitFor() != 0 && process.isAlive()) {
        throw new IllegalStateException("SIG%s to %s: %s".formatted(signal, name, output.strip()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(
          "interrupted while sending SIG%s to %s".formatted(signal, name), e);
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.cluster;

import io.holdfast.sample.common.DemoLog;
import io.holdfast.sample.common.ExitStatus;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A node in its own JVM, which ends with this one. Thread-safe. */
public final class NodeProcess implements AutoCloseable {
  /** A child process prints this and its HTTP address when it is ready. */
  static final String READY = "ready ";

  private static final String HEAP = "-Xmx384m";
  private static final int KEPT_LINES = 20;
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

  private final String name;
  private final Process process;
  private final CompletableFuture<URI> ready = new CompletableFuture<>();
  private final Deque<String> lastLines = new ArrayDeque<>();

  private NodeProcess(String name, Process process) {
    this.name = name;
    this.process = process;
  }

  /**
   * Starts a node with these arguments of {@code ./demo node}.
   *
   * @param name of its log file
   * @param isLongLived whether hot code is to be compiled once more, by the better compiler
   * @param environment variables to add; use them for secrets, because every user can see arguments
   */
  static NodeProcess start(
      String name, boolean isLongLived, List<String> arguments, Map<String, String> environment) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of(
            HEAP,
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=" + (isLongLived ? 4 : 1),
            // The defaults would leave code interpreted, and cost full collections at the start.
            "-XX:ReservedCodeCacheSize=240m",
            "-XX:MetaspaceSize=192m",
            // Nodes start sooner if their classes are not verified.
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote",
            "-XX:+ExitOnOutOfMemoryError",
            "-Dholdfast.demo.log=" + DemoLog.of(name),
            "-cp",
            System.getProperty("java.class.path"),
            NodeMain.class.getName(),
            "--child"));
    command.addAll(arguments);
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().putAll(environment);
    try {
      NodeProcess node = new NodeProcess(name, builder.start());
      node.readOutput();
      return node;
    } catch (IOException e) {
      throw new UncheckedIOException("node '%s' cannot be started".formatted(name), e);
    }
  }

  private void readOutput() {
    Thread reader = new Thread(this::read, name + "-output");
    reader.setDaemon(true);
    reader.start();
  }

  private void read() {
    try (BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        onLine(line);
      }
    } catch (IOException lost) {
      // This counts as the end.
    }
    ready.completeExceptionally(
        new IllegalStateException(
            "node '%s' has ended; its log is %s. It said: %s"
                .formatted(name, DemoLog.of(name), String.join(" | ", lastLines))));
  }

  private void onLine(String line) {
    if (line.startsWith(READY)) {
      ready.complete(URI.create(line.substring(READY.length())));
    } else {
      lastLines.addLast(line);
      if (lastLines.size() > KEPT_LINES) {
        lastLines.removeFirst();
      }
    }
  }

  /**
   * The node's HTTP address, once it is a member of the cluster. Fails if the process ends earlier.
   */
  CompletableFuture<URI> ready() {
    return ready;
  }

  public long pid() {
    return process.pid();
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /** Completes when the process has ended. The text says how, and where its log is. */
  CompletableFuture<String> onExit() {
    return process
        .onExit()
        .thenApply(ended ->
            "%s; its log is %s"
                .formatted(ExitStatus.describe(ended.exitValue()), DemoLog.of(name)));
  }

  /** Asks the node to leave the cluster and to end. */
  void requestStop() {
    process.destroy();
  }

  /** Lets the node leave the cluster and end. Kills the process if this takes too long. */
  @Override
  public void close() {
    requestStop();
    try {
      if (!process.waitFor(STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import io.holdfast.benchmarks.harness.Worker;
import io.holdfast.benchmarks.harness.WorkerCalls;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * The main class of each {@code WorkerProcess}. It reads calls from its standard input. It ends
 * when the input ends, so that it does not outlive the benchmark.
 *
 * <p>{@code compare --baseline} starts this class in other builds, so its name must stay.
 */
public final class WorkerMain {
  private WorkerMain() {}

  /** Takes a {@link Worker} as JSON, the name of its class, and the name of its interface. */
  public static void main(String[] arguments) throws Exception {
    // If the start fails, the threads of an actor system must not keep the process alive.
    Thread.currentThread()
        .setUncaughtExceptionHandler((thread, failure) -> {
          thread.getThreadGroup().uncaughtException(thread, failure);
          Runtime.getRuntime().exit(1);
        });
    BlockingQueue<String> commands = new LinkedBlockingQueue<>();
    Thread reader = new Thread(() -> read(commands), "commands");
    reader.setDaemon(true);
    reader.start();
    Worker<?> worker =
        (Worker<?>) WorkerCalls.JSON.readValue(arguments[0], Class.forName(arguments[1]));
    Class<?> type = Class.forName(arguments[2]);
    Object target = worker.start();
    while (true) {
      System.out.println(WorkerCalls.execute(commands.take(), type, target));
    }
  }

  private static void read(BlockingQueue<String> commands) {
    BufferedReader lines =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        commands.add(line);
      }
    } catch (IOException e) {
      System.err.println("The process cannot read its commands: " + e);
    }
    // Ends the process even if work is in progress, because nobody reads its answers any more.
    Runtime.getRuntime().exit(0);
  }
}

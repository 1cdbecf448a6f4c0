// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * The process of one {@link Variant}. It reads commands from its standard input, one line of JSON
 * each. It ends when the input ends, so that it does not outlive {@link WorkerProcess}.
 */
public final class WorkerMain {
  /**
   * The variant to start.
   *
   * @param keyspace of its tables, if it has any
   */
  record Start(Variant variant, Contact cassandra, String keyspace) {}

  private final Subject subject;

  private WorkerMain(Subject subject) {
    this.subject = subject;
  }

  /** Serves until the standard input ends. */
  public static void main(String[] arguments) throws Exception {
    // If the start fails, the threads of an actor system must not keep the process alive.
    Thread.currentThread()
        .setUncaughtExceptionHandler(
            (thread, failure) -> {
              thread.getThreadGroup().uncaughtException(thread, failure);
              Runtime.getRuntime().exit(1);
            });
    BlockingQueue<String> commands = new LinkedBlockingQueue<>();
    Thread reader = new Thread(() -> read(commands), "commands");
    reader.setDaemon(true);
    reader.start();
    ObjectMapper json = new ObjectMapper();
    Start start = json.readValue(arguments[0], Start.class);
    WorkerMain worker = new WorkerMain(start.variant().start(start.cassandra(), start.keyspace()));
    while (true) {
      Object answer = worker.answer(commands.take(), json);
      System.out.println(json.writeValueAsString(answer));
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
    // Ends the process even if work is under way, because nobody reads its answers any more.
    Runtime.getRuntime().exit(0);
  }

  private Object answer(String line, ObjectMapper json) {
    try {
      Command command = json.readValue(line, Command.class);
      if (command instanceof Command.Prepare prepare) {
        subject.prepare(prepare.load());
        return Map.of();
      } else if (command instanceof Command.Measure measure) {
        return subject.measure(measure.load(), measure.window());
      } else if (command instanceof Command.Deliver deliver) {
        return subject.taggedJournal().deliver(deliver.backgroundWriters(), deliver.window());
      } else if (command instanceof Command.Write write) {
        subject.taggedJournal().write(write.events(), write.batchEvents());
        return Map.of();
      } else {
        return subject.taggedJournal().catchUp(((Command.CatchUp) command).events());
      }
    } catch (Exception e) {
      return Map.of("failure", e.toString());
    }
  }
}

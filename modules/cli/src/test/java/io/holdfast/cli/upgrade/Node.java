// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.test.ChildJvm;
import io.holdfast.test.Patience;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** A process that runs {@link NodeProgram}. */
public final class Node {
  private final ChildJvm jvm;
  private final String address;
  private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();
  private final Queue<String> lines = new ConcurrentLinkedQueue<>();
  private volatile boolean isRunning = true;

  Node(String classPath, Path config, String address) {
    this.address = address;
    this.jvm =
        ChildJvm.startSmall(
            address,
            classPath,
            ProcessBuilder.Redirect.PIPE,
            List.of(
                "-Dconfig.file=" + config,
                "-Dlogback.configurationFile=src/test/resources/upgrade-node-logback.xml",
                NodeProgram.class.getName()));
    jvm.readErrors(line -> System.out.println(address + " " + line));
    jvm.readAnswers(
        line -> (line.startsWith("answer ") ? answers : lines).add(line),
        () -> {
          answers.add("answer the process has ended");
          isRunning = false;
        });
  }

  String address() {
    return address;
  }

  ChildJvm jvm() {
    return jvm;
  }

  boolean isRunning() {
    return isRunning;
  }

  public String ask(String request) throws InterruptedException {
    jvm.send(request);
    return Patience.take(answers).substring("answer ".length());
  }

  /** Makes requests that must succeed. */
  public Node run(String... requests) throws InterruptedException {
    for (String request : requests) {
      assertThat(ask(request)).as("%s at %s", request, address).isEqualTo("done");
    }
    return this;
  }

  /** The rest of each printed line that begins with a word. */
  List<String> reported(String word) {
    String start = word + " ";
    return lines.stream()
        .filter(line -> line.startsWith(start))
        .map(line -> line.substring(start.length()))
        .toList();
  }

  public void stop() throws InterruptedException {
    run("rest", "stop").kill();
  }

  void kill() {
    jvm.kill();
    await().until(() -> !isRunning);
  }
}

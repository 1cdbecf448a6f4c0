// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import io.holdfast.eventstore.Blocking;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.test.ChildJvm;
import io.holdfast.test.Patience;
import io.holdfast.test.Release;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;

/** Runs a main class of these tests as a node of a release, in a JVM of its own. */
final class ReleasedProgram implements AutoCloseable {
  private static final String ANSWER = "> ";
  private static final String CONTACT = "contact-node";

  private final ChildJvm child;
  private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();

  private ReleasedProgram(ChildJvm child) {
    this.child = child;
  }

  /** The body of the main method. The node stops when the program has returned its answer. */
  static void asNode(Function<ActorSystem<?>, String> program) throws IOException {
    asNode((system, requests) -> program.apply(system));
  }

  /**
   * The same for a program that also gets {@linkplain #ask requests}, and may {@link #answer} them.
   */
  static void asNode(BiFunction<ActorSystem<?>, Iterator<String>, String> program)
      throws IOException {
    BufferedReader input =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    Config config = ConfigFactory.load(ConfigFactory.parseString(input.readLine()));
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "test", config);
    Address contact =
        config.hasPath(CONTACT)
            ? AddressFromURIString.parse(config.getString(CONTACT))
            : system.address();
    Cluster.get(system).manager().tell(Join.create(contact));
    String last = program.apply(system, input.lines().iterator());
    Blocking.await(CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.unknownReason()));
    answer(last);
  }

  static void answer(String text) {
    System.out.println(ANSWER + text);
  }

  /** The setting with which the program joins the cluster of a node. */
  static String joining(ActorSystem<?> node) {
    return "%s = \"%s\"".formatted(CONTACT, node.address());
  }

  /** Returns the program's answer, or "ended" if it has given none. */
  static String run(Release release, Config node, Class<?> main, String argument) throws Exception {
    try (ReleasedProgram program = start(release, node, main, argument)) {
      return Patience.take(program.answers);
    }
  }

  String ask(String request) throws InterruptedException {
    child.send(request);
    return Patience.take(answers);
  }

  @Override
  public void close() {
    child.kill();
  }

  static ReleasedProgram start(Release release, Config node, Class<?> main, String argument)
      throws Exception {
    List<String> classPath = new ArrayList<>(List.of(release.classPathWith("workflows")));
    for (Class<?> type : List.of(main, Patience.class)) {
      classPath.add(
          Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString());
    }
    Config config = ConfigFactory.parseString(TestConfig.ORDERLY_END).withFallback(node);
    // The release lacks some classes that this build's defaults name.
    Config own = config;
    Config defaults = ConfigFactory.defaultReference();
    for (var entry : defaults.entrySet()) {
      if (config.hasPath(entry.getKey())
          && config.getValue(entry.getKey()).equals(entry.getValue())) {
        own = own.withoutPath(entry.getKey());
      }
    }
    ChildJvm child =
        ChildJvm.startSmall(
            "release",
            String.join(File.pathSeparator, classPath),
            ProcessBuilder.Redirect.PIPE,
            List.of(main.getName(), argument));
    ReleasedProgram program = new ReleasedProgram(child);
    BlockingQueue<String> answers = program.answers;
    child.readErrors(System.err::println);
    child.readAnswers(
        line ->
            Stream.of(line)
                .filter(it -> it.startsWith(ANSWER))
                .forEach(it -> answers.add(it.substring(ANSWER.length()))),
        () -> answers.add("ended"));
    child.send(own.root().render(ConfigRenderOptions.concise()));
    return program;
  }
}

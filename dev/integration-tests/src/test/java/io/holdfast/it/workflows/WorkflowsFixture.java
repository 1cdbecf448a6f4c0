// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.failedFuture;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.EventStoreBuilder;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestProxies;
import io.holdfast.it.workflows.Doors.Visit;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.MasterKey;
import io.holdfast.test.Patience;
import io.holdfast.testkit.TestClock;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.Workflows;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A node with default settings, and a manager's name for each test. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class WorkflowsFixture {
  sealed interface Signal {}

  record Rang(String who) implements Signal {}

  record Knocked(String house) implements Signal {}

  record Counted(String what) {}

  record Total(int n) {}

  record Wake() {}

  record Whisper(String person, String words) {}

  record Unregistered() {}

  record Enrol(String student) {}

  record Enrolled(String student) {}

  final TestClock clock = TestClock.at(Instant.now());
  private final List<Workflows> started = new ArrayList<>();
  ActorSystem<?> system;
  EventStore store;

  /** The name of this test's manager, and the type of its entities. */
  String name;

  private int tests;
  volatile Consumer<Doors.Command> beforeDecision;

  abstract TestCluster.Node start(UnaryOperator<EventStoreBuilder> builder);

  /** The clock of the store and of its managers. */
  InstantSource time() {
    return clock;
  }

  @BeforeAll
  void startStore(@TempDir Path folder) throws IOException {
    String key = Base64.getEncoder().encodeToString(new byte[32]);
    MasterKey master = MasterKey.ofFile(Files.writeString(folder.resolve("key"), key));
    EventSerializer serializer =
        JsonEventSerializer.of(
            WorkflowEvent.class,
            Signal.class,
            Counted.class,
            Total.class,
            Wake.class,
            Whisper.class,
            Enrol.class,
            Enrolled.class,
            Doors.Command.class,
            Doors.Event.class);
    TestCluster.Node node =
        start(builder ->
            builder
                .serializer(serializer)
                .clock(time())
                .redaction((type, payload) ->
                    payload instanceof Whisper it && it.words().equals("redacted")
                        ? Optional.of(new Whisper(it.person(), "nobody"))
                        : Optional.empty())
                .encryption(
                    master,
                    (type, payload) ->
                        payload instanceof Whisper it
                            ? Optional.of(it.person())
                            : Optional.empty()));
    system = node.system();
    store = node.store();
    get(store.ready());
  }

  @BeforeEach
  void nextName() {
    name = "T" + ++tests;
    beforeDecision = command -> {};
  }

  @AfterEach
  void stopWorkflows() {
    started.forEach(workflows -> get(workflows.stop()));
    started.clear();
  }

  @AfterAll
  void stopSystem() {
    Stages.end(system);
  }

  Workflows.Builder builder(EventStore view) {
    return Workflows.builder(view)
        .clock(time())
        .service(Doors.Command.class, Doors.on(view, command -> beforeDecision.accept(command)));
  }

  Workflows start(Workflows.Builder builder) {
    Workflows workflows = builder.start();
    started.add(workflows);
    return workflows;
  }

  Workflows run(ProcessManager<?, ?> manager) {
    return start(builder(store).run(manager));
  }

  ProcessManager<Void, Void> onRing(ProcessManager.Reaction<Void, Void, Rang> reaction) {
    return ProcessManager.named(name).sends(Visit.class).on(name, Rang.class, reaction);
  }

  void ring(String id, String who) {
    get(store.streams(name, Signal.class).append(id, new Rang(who)));
  }

  static void idle(Workflows workflows) {
    get(workflows.awaitIdle(Patience.LIMIT));
  }

  List<String> visitorsAfter(Workflows workflows, Duration time) {
    idle(workflows);
    clock.advance(time);
    idle(workflows);
    return Doors.visitors(store, name);
  }

  List<Object> stored(String processId) {
    return get(store.streams(name + ".process", Object.class).readWithoutErased(processId))
        .payloads();
  }

  /** Stands between a caller and the methods of the store that return stages. */
  interface Watcher {
    CompletionStage<?> call(List<Object> arguments, Supplier<CompletionStage<?>> real);
  }

  EventStore watched(Watcher watcher) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getName().equals("streams")) {
            return InvocationHandler.invokeDefault(proxy, method, arguments);
          } else if (!method.getReturnType().equals(CompletionStage.class)) {
            return method.invoke(store, arguments);
          }
          return watcher.call(
              arguments == null ? List.of(method.getName()) : List.of(arguments),
              () -> {
                try {
                  return (CompletionStage<?>) method.invoke(store, arguments);
                } catch (ReflectiveOperationException e) {
                  return failedFuture(e);
                }
              });
        };
    return TestProxies.of(store, handler);
  }

  static List<String> warningsDuring(Runnable work) {
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    Logger logger = (Logger) LoggerFactory.getLogger(Workflows.class);
    log.start();
    logger.addAppender(log);
    try {
      work.run();
    } finally {
      logger.detachAppender(log);
    }
    return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }
}

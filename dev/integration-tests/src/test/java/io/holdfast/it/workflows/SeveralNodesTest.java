// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import static io.holdfast.it.fixtures.Stages.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.decider.CommandResult;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.it.workflows.Doors.Lock;
import io.holdfast.it.workflows.Doors.Visit;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.ChildJvm;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.UniqueKeys;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.Workflows;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.apache.pekko.cluster.typed.Join;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Workflows in a real cluster, on the system's clock. */
@Tag("slow")
class SeveralNodesTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  record Rang() {}

  private static final EventSerializer SERIALIZER =
      JsonEventSerializer.of(
          WorkflowEvent.class, Rang.class, Doors.Command.class, Doors.Event.class);
  private static final List<String> HOUSES = IntStream.range(0, 20).mapToObj(i -> "h" + i).toList();

  private static final ProcessManager<Void, Void> BELL =
      ProcessManager.named("Bell")
          .from(FeedOffset.beginning())
          .sends(Visit.class)
          .on(
              "House",
              Rang.class,
              (step, rang) ->
                  step.sendAfter(Duration.ofSeconds(1), step.processId(), new Visit("later"))
                      .send(step.processId(), new Visit("now"))
                      .send("locked", new Visit("refused")))
          .onRefused(Visit.class, (step, no) -> step.send(step.processId(), new Visit("instead")));

  private static Workflows run(EventStore store, Consumer<Doors.Command> before) {
    return Workflows.builder(store).service(Visit.class, Doors.on(store, before)).run(BELL).start();
  }

  @Test
  void oneOfSixteenRacingClaimsWins() {
    try (TestCluster cluster =
        TestCluster.start(
            CASSANDRA, KEYSPACES.empty(), 3, "", builder -> builder.serializer(SERIALIZER))) {
      List<UniqueKeys> keys =
          IntStream.range(0, 3)
              .mapToObj(
                  i -> UniqueKeys.open(cluster.store(i), "Email", "0123456789abcdef", key -> key))
              .toList()
              .stream()
              .map(Stages::get)
              .toList();
      var claims =
          IntStream.range(0, 16)
              .mapToObj(i ->
                  Doors.on(cluster.store(i % 3), command -> {})
                      .command("" + i, new Visit("registered"))
                      .and(keys.get(i % 3).claim("ada@example.com", "" + i))
                      .tryCommit())
              .toList();
      List<Integer> winners =
          IntStream.range(0, 16)
              .filter(i -> get(claims.get(i)) instanceof CommandResult.Accepted)
              .boxed()
              .toList();

      assertThat(winners).hasSize(1);
      assertThat(
              IntStream.range(0, 16)
                  .filter(i -> !Doors.visitors(cluster.store(0), "" + i).isEmpty()))
          .containsExactlyElementsOf(winners);
      keys.forEach(
          node -> assertThat(get(node.ownerOf("ada@example.com"))).contains("" + winners.get(0)));
    }
  }

  @Test
  void anotherNodeFinishesTheWorkOfOneThatIsKilledAtADeadline() throws Exception {
    Config config =
        ConfigFactory.parseString(
                """
                pekko.cluster.downing-provider-class = "" # The test downs the killed node.
                pekko.cluster.failure-detector.acceptable-heartbeat-pause = 5 s
                """)
            .withFallback(
                TestConfig.node(CASSANDRA, KEYSPACES.empty(), TestConfig.defaultTimeouts()));
    BlockingQueue<String> answers = new LinkedBlockingQueue<>();
    ChildJvm child =
        ChildJvm.startSmall(
            "killed",
            System.getProperty("java.class.path"),
            ProcessBuilder.Redirect.PIPE,
            List.of(SeveralNodesTest.class.getName()));
    child.readErrors(System.err::println);
    child.readAnswers(
        line -> Stream.of(line).filter(it -> it.startsWith("> ")).forEach(answers::add), () -> {});
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "houses", config);
    try {
      EventStore store = join(system, system.address().toString());
      get(Doors.on(store, command -> {}).handle("locked", new Lock(true)));
      HOUSES.forEach(house -> get(store.streams("House", Rang.class).append(house, new Rang())));
      child.send(config.root().render(ConfigRenderOptions.concise()));
      child.send(system.address().toString());
      String address = Patience.take(answers).substring(2);
      Workflows survivor = run(store, command -> {});
      child.kill();
      Cluster.get(system).manager().tell(new Down(AddressFromURIString.parse(address)));

      await()
          .ignoreExceptions()
          .until(() -> HOUSES.stream().allMatch(house -> Doors.visitors(store, house).size() >= 3));
      get(survivor.awaitIdle(Patience.LIMIT));
      for (String house : HOUSES) {
        assertThat(Doors.visitors(store, house))
            .containsExactlyInAnyOrder("now", "instead", "later");
      }
    } finally {
      child.kill();
      Stages.end(system);
    }
  }

  private static EventStore join(ActorSystem<?> system, String seed) {
    Cluster.get(system).manager().tell(Join.create(AddressFromURIString.parse(seed)));
    EventStore store = EventStore.builder(system).serializer(SERIALIZER).start();
    // The child runs without JUnit, so it would have Awaitility's own limit of ten seconds.
    await().atMost(Patience.WHOLE_JOB).ignoreExceptions().untilAsserted(() -> get(store.ready()));
    return store;
  }

  /** Finishes only its first five deadlines. Its input has the configuration and the seed. */
  public static void main(String[] arguments) throws IOException {
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(), "houses", ConfigFactory.parseString(input.readLine()));
    AtomicInteger deadlines = new AtomicInteger();
    run(
        join(system, input.readLine()),
        command -> {
          if (command.equals(new Visit("later")) && deadlines.incrementAndGet() > 5) {
            System.out.println("> " + system.address());
            throw new IllegalStateException("this node waits to be killed");
          }
        });
    input.readLine();
    Runtime.getRuntime().halt(0);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.fixtures.Seeds;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.it.fixtures.Wrapper;
import io.holdfast.it.workflows.Doors.Lock;
import io.holdfast.it.workflows.Doors.Visit;
import io.holdfast.it.workflows.GeneratedManager.Opened;
import io.holdfast.it.workflows.GeneratedManager.Stepped;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import io.holdfast.testkit.InMemoryEventStore;
import io.holdfast.testkit.TestClock;
import io.holdfast.workflows.Input;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.WorkflowEvent.ProcessCommandAnswered;
import io.holdfast.workflows.WorkflowEvent.ProcessCommandQueued;
import io.holdfast.workflows.Workflows;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Takes generated managers through pauses, crashes, resets, rescales and rollouts on the store in
 * memory, and compares each process with its {@link ReferenceProcess}, which is never behind. The
 * property: given the same events in the same order, and the same answers, a process handles each
 * input after its messages that were due before that input's time. {@code -Dholdfast.test.seed=…}
 * repeats a program, and {@code -Dholdfast.test.runs=…} makes more.
 */
@Tag("slow")
class GeneratedManagersTest {
  private static final int EPISODES = 12;
  private static final int ACTIVE_PROCESSES = 5;
  private static final int EVENTS_PER_EPISODE = 3;
  private static final int PROCESSES_WITHOUT_OUTAGE = 40;
  private static final String SETTINGS =
      "holdfast.subscription { poll-interval = 50 ms, checkpoint-interval = 50 ms }";

  private enum Trouble {
    PAUSE,
    CRASH,
    RESET,
    RESCALE,
    ROLLOUT
  }

  private final TestClock clock = TestClock.at(Instant.parse("2030-01-01T00:00:00Z"));
  private final ActorSystem<Void> system =
      ActorSystem.create(
          Behaviors.empty(),
          "generated",
          ConfigFactory.parseString(SETTINGS)
              .withFallback(TestConfig.PATIENT)
              .withFallback(ConfigFactory.load()));
  private final EventStore store =
      InMemoryEventStore.builder(system)
          .clock(clock)
          .serializer(
              JsonEventSerializer.of(
                  WorkflowEvent.class,
                  GeneratedManager.Trigger.class,
                  GeneratedManager.Alarm.class,
                  Stepped.class,
                  Visit.class,
                  Doors.Event.class))
          .start();
  private final Map<String, ReferenceProcess> expected = new TreeMap<>();
  private final Set<String> differing = new HashSet<>();
  private final List<String> differences = new ArrayList<>();

  private ProcessManager<Integer, Stepped> build;
  private Workflows workflows;
  private AtomicInteger appendsUntilCrash;

  static LongStream seeds() {
    long first = Seeds.next();
    return LongStream.range(first, first + Integer.getInteger("holdfast.test.runs", 1));
  }

  @AfterEach
  void stop() {
    Stages.end(system);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void eachProcessDoesWhatItsReferenceDoes(long seed) {
    Random random = new Random(seed);
    var builds = Stream.generate(() -> GeneratedManager.build(random)).limit(3).toList();
    get(Doors.on(store, command -> {}).handle(GeneratedManager.LOCKED, new Lock(true)));
    build = builds.get(0);
    start();
    for (int episode = 0; episode < EPISODES; episode++) {
      Trouble trouble =
          episode % 3 == 2
              ? Trouble.ROLLOUT
              : Trouble.values()[random.nextInt(Trouble.values().length)];
      switch (trouble) {
        case PAUSE -> get(subscription().pause());
        case CRASH -> appendsUntilCrash.set(random.nextInt(30));
        case ROLLOUT -> {
          get(workflows.stop());
          build = builds.get(random.nextInt(builds.size()));
        }
        case RESET, RESCALE -> {}
      }
      appendAndLetTimePass(random, episode);
      switch (trouble) {
        case PAUSE -> get(subscription().resume());
        case CRASH -> restartAfterCrash();
        case ROLLOUT -> start();
        case RESET -> get(subscription().reset(FeedOffset.beginning()));
        case RESCALE -> get(subscription().rescale(1 << random.nextInt(3)));
      }
      compare(trouble + " in episode " + episode);
    }
    get(subscription().reset(FeedOffset.beginning()));
    compare("the last reset");
    assertThat(differences).as("seed %s", seed).isEmpty();
  }

  /**
   * A fault that delays events is the same with and without an outage, so the reference cannot show
   * it. Each process gets its second event while it sends a random command, and each command takes
   * some milliseconds.
   */
  @ParameterizedTest
  @MethodSource("seeds")
  void withoutAnOutageAnEventPrecedesTheCommandsOfTwoRoundsLater(long seed) {
    Random random = new Random(seed);
    TypedStreams<Opened> sources = store.streams("Source", Opened.class);
    Map<String, Long> arrivedAt = new ConcurrentHashMap<>();
    AtomicReference<String> current = new AtomicReference<>();
    AtomicInteger commandsUntilEvent = new AtomicInteger();
    get(Doors.on(store, command -> {}).handle(GeneratedManager.LOCKED, new Lock(true)));
    Consumer<Doors.Command> sending =
        command -> {
          clock.advance(Duration.ofMillis(random.nextInt(20)));
          if (commandsUntilEvent.decrementAndGet() == 0) {
            var _ = sources.append(current.get(), new Opened(current.get()));
          }
        };
    Consumer<GeneratedManager.Trigger> arrival =
        event ->
            arrivedAt.put(event.process(), get(store.getStreamVersion(streamOf(event.process()))));
    workflows =
        Workflows.builder(store)
            .clock(clock)
            .service(Visit.class, Doors.on(store, sending))
            .run(GeneratedManager.build(random, /* minDelay= */ Duration.ofDays(1), arrival))
            .start();
    get(workflows.awaitIdle(Patience.LIMIT));

    for (int number = 0; number < PROCESSES_WITHOUT_OUTAGE; number++) {
      current.set("p" + number);
      commandsUntilEvent.set(random.nextInt(1, 4));
      get(sources.append(current.get(), new Opened(current.get())));
      get(workflows.awaitIdle(Patience.LIMIT));
    }

    Map<String, Integer> rounds = new TreeMap<>();
    arrivedAt.forEach(
        (id, version) -> roundsBeforeStep(id, version).ifPresent(it -> rounds.put(id, it)));
    assertThat(rounds)
        .as("seed %s", seed)
        .isNotEmpty()
        .allSatisfy((id, it) -> assertThat(it).isLessThan(2));
  }

  private static String streamOf(String process) {
    return GeneratedManager.NAME + ".process|" + process;
  }

  /**
   * The highest round that was declared before the step of the process's second event; empty
   * without such a step. The commands that were open at the event's arrival are round 0.
   */
  private Optional<Integer> roundsBeforeStep(String process, long arrivedAt) {
    Map<String, Integer> rounds = new HashMap<>();
    int answered = 0;
    for (StreamDomainEvent<?> event : get(store.readStream(streamOf(process))).events()) {
      if (event.version() <= Math.max(1, arrivedAt)) {
        continue;
      }
      if (event.payload() instanceof Stepped) {
        return Optional.of(rounds.values().stream().reduce(0, Math::max));
      } else if (event.payload() instanceof ProcessCommandAnswered answer) {
        answered = rounds.getOrDefault(answer.id(), 0);
      } else if (event.payload() instanceof ProcessCommandQueued it && !it.target().isEmpty()) {
        rounds.put(it.id(), answered + 1);
      }
    }
    return Optional.empty();
  }

  private void start() {
    AtomicInteger left = new AtomicInteger(Integer.MAX_VALUE);
    appendsUntilCrash = left;
    EventStore view =
        Wrapper.SHARING.around(
            store,
            batch -> {
              if (left.decrementAndGet() < 0) {
                throw new UnavailableException(batch.streamId(), "the node has crashed");
              }
            });
    workflows =
        Workflows.builder(view)
            .clock(clock)
            .service(Visit.class, Doors.on(view, command -> {}))
            .run(build)
            .start();
  }

  private void restartAfterCrash() {
    CompletableFuture<Void> idle = workflows.awaitIdle(Patience.LIMIT).toCompletableFuture();
    await().until(() -> appendsUntilCrash.get() < 0 || idle.isDone());
    get(workflows.stop());
    start();
  }

  private DurableSubscription subscription() {
    return workflows.subscription(GeneratedManager.NAME);
  }

  /** The events of a process come from one stream, so that their order is given. */
  private void appendAndLetTimePass(Random random, int episode) {
    int firstSource = random.nextInt(4);
    for (int round = 0; round < EVENTS_PER_EPISODE; round++) {
      for (int number = episode; number < episode + ACTIVE_PROCESSES; number++) {
        String id = "p" + number;
        String source = "s" + (firstSource + number) % 4;
        GeneratedManager.Trigger event = GeneratedManager.event(random, id);
        get(store.streams("Source", GeneratedManager.Trigger.class).append(source, event));
        ReferenceProcess process = expected.computeIfAbsent(id, ReferenceProcess::new);
        Input.Event input = Input.event("Source", source, event);
        build.processIdOf(input).ifPresent(found -> process.take(build, input, clock.instant()));
      }
      // The second lets the chains of a deadline end before the next event.
      clock.advance(Duration.ofMinutes(random.nextInt(1, 60)).plusSeconds(1));
      expected.values().forEach(process -> process.runUntil(build, clock.instant()));
    }
  }

  /** Notes the first difference of each process. */
  private void compare(String after) {
    get(workflows.awaitIdle(Patience.LIMIT));
    expected.forEach((id, process) -> {
      List<String> found = Doors.visitors(store, id);
      int at = Arrays.mismatch(found.toArray(), process.visitors.toArray());
      if (at >= 0 && differing.add(id)) {
        differences.add(
            "after %s, %s has %s in place of %s"
                .formatted(
                    after,
                    id,
                    found.stream().skip(at).limit(2).toList(),
                    process.visitors.stream().skip(at).limit(2).toList()));
      }
    });
  }
}

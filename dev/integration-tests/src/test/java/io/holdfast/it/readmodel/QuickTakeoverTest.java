// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.readmodel;

import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigRenderOptions;
import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.internal.subscription.control.Placements;
import io.holdfast.internal.subscription.control.SubscriptionProbes;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.it.readmodel.Booking.Booked;
import io.holdfast.it.readmodel.TakeoverNode.Fired;
import io.holdfast.test.ChildJvm;
import io.holdfast.test.Patience;
import io.holdfast.test.Postgres;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.workflows.Workflows;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * One of three nodes is killed, frozen or cut off in the middle of a transaction, under a load of
 * 20 appends per second. The cluster never removes it, so only a quick takeover lets the read model
 * on PostgreSQL and the deadlines go on. The test prints how long they have waited.
 */
@Tag("slow")
@Tag("sql")
@EnabledIf("io.holdfast.test.Postgres#canTest")
class QuickTakeoverTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final int STREAMS = 40;
  private static final int APPENDS_PER_SECOND = 20;

  private static final String SETTINGS =
      TestConfig.defaultTimeouts()
          + """
          pekko.cluster.failure-detector.acceptable-heartbeat-pause = 3 s
          pekko.cluster.split-brain-resolver.stable-after = 1 hour
          pekko.remote.artery.advanced.test-mode = on
          pekko.coordinated-shutdown.run-by-actor-system-terminate = off
          """;

  private static final class Child {
    final BlockingQueue<String> answers = new LinkedBlockingQueue<>();
    final ChildJvm process;

    Child(String name, Config config) {
      process =
          ChildJvm.startSmall(
              name,
              System.getProperty("java.class.path"),
              ProcessBuilder.Redirect.PIPE,
              List.of(TakeoverNode.class.getName()));
      process.readErrors(line -> System.out.println("[" + name + "] " + line));
      process.readAnswers(
          line -> {
            if (line.startsWith(TakeoverNode.ANSWER)) {
              answers.add(line.substring(TakeoverNode.ANSWER.length()));
            } else {
              System.out.println("[" + name + "] " + line);
            }
          },
          () -> {});
      process.send(config.root().render(ConfigRenderOptions.concise()));
    }

    void run(String... words) throws InterruptedException {
      process.send(String.join(" ", words));
      Patience.take(answers);
    }
  }

  private record Deadline(String manager, String id) {}

  private record Phase(String title, long beganMillis) {}

  private final ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();
  private final AtomicInteger ticks = new AtomicInteger();
  private final Queue<CompletionStage<?>> appends = new ConcurrentLinkedQueue<>();
  private final Queue<Deadline> deadlines = new ConcurrentLinkedQueue<>();
  private final List<Phase> phases = new ArrayList<>();
  private final List<String> addresses = new ArrayList<>();

  private volatile boolean hasCutOff;
  private Postgres postgres;
  private HikariDataSource database;
  private Child oldest;
  private TakeoverNode survivor;
  private Child youngest;
  private DurableSubscription readModel;
  private Workflows workflows;

  /** One on each node. */
  private List<String> managers;

  @BeforeEach
  void start() throws Exception {
    Config config = TestConfig.node(CASSANDRA, KEYSPACES.empty(), SETTINGS);
    oldest = new Child("oldest", config);
    youngest = new Child("youngest", config);
    survivor = new TakeoverNode(config);
    postgres = new Postgres();
    database = EffectLog.pool(postgres.url());
    database.setConnectionTimeout(Patience.LIMIT.toMillis());
    new EffectLog(database).create().execute("CREATE TABLE waits (at BIGINT, millis BIGINT)");
    addresses.add(Patience.take(oldest.answers));
    addresses.add(survivor.system.address().toString());
    addresses.add(Patience.take(youngest.answers));
    oldest.run("join", addresses.get(0));
    survivor.join(addresses.get(0));
    youngest.run("join", addresses.get(0));

    managers =
        addresses.stream()
            .map(node -> Placements.nameOn(node, Set.copyOf(addresses), "M", ".process"))
            .toList();
    readModel = survivor.startReadModel(postgres.url()).subscription();
    workflows = survivor.startManagers(managers);
    for (Child child : List.of(oldest, youngest)) {
      child.run("start", postgres.url(), String.join(" ", managers));
    }
    var _ =
        load.scheduleAtFixedRate(this::tick, 0, 1_000 / APPENDS_PER_SECOND, TimeUnit.MILLISECONDS);
    phase("start");
    awaitReturn();
    awaitWork(/* seconds= */ 5);
    phase("no fault");
    awaitWork(/* seconds= */ 5);
  }

  @AfterEach
  void stop() {
    load.shutdownNow();
    oldest.process.kill();
    youngest.process.kill();
    survivor.close();
    database.close();
    postgres.close();
  }

  @Test
  @Tag("essential")
  void theOldestFreezesAndTheYoungestIsKilled() throws Exception {
    freeze(oldest);
    kill(youngest);
    assertExact();
  }

  @Test
  void theYoungestIsCutOffAndTheOldestIsKilled() throws Exception {
    cutOff(youngest);
    kill(oldest);
    assertExact();
  }

  @Test
  void theOldestIsCutOffAndTheYoungestFreezes() throws Exception {
    cutOff(oldest);
    freeze(youngest);
    assertExact();
  }

  /** No instance of this read model moves, but the rebuild has locked its offset. */
  @Test
  void aNodeThatIsCutOffInARebuildLosesItsLocks() throws Exception {
    String name =
        Placements.nameOn(addresses.get(1), Set.copyOf(addresses.subList(0, 2)), "archive", "");
    DurableSubscription archive = survivor.startArchive(name).subscription();
    get(archive.awaitCaughtUp(Patience.LIMIT));
    oldest.run("rebuild", name);

    link(oldest, /* isUp= */ false);

    awaitWork(/* seconds= */ 2);
    get(archive.awaitCaughtUp(Patience.LIMIT));
  }

  private void kill(Child victim) throws Exception {
    begin("kill", victim);
    victim.process.kill();
    awaitWork(/* seconds= */ 10);
  }

  private void freeze(Child victim) throws Exception {
    begin("freeze", victim);
    victim.process.freeze();
    awaitWork(/* seconds= */ 10);
    victim.process.resume();
    end(victim);
  }

  private void cutOff(Child victim) throws Exception {
    begin("partition", victim);
    hasCutOff = true;
    link(victim, /* isUp= */ false);
    awaitWork(/* seconds= */ 10);
    link(victim, /* isUp= */ true);
    end(victim);
  }

  private void link(Child victim, boolean isUp) throws Exception {
    for (String address : addresses) {
      if (!address.equals(addresses.get(victim.equals(oldest) ? 0 : 2))) {
        victim.run("link", address, String.valueOf(isUp));
      }
    }
  }

  private void begin(String fault, Child victim) throws Exception {
    victim.run("hold");
    phase(fault + (victim.equals(oldest) ? " of the oldest" : " of the youngest"));
  }

  private void end(Child victim) throws Exception {
    phase("return");
    victim.run("release");
    awaitReturn();
    awaitWork(/* seconds= */ 5);
  }

  private void awaitReturn() {
    await()
        .until(() ->
            managers.stream()
                .filter(name -> SubscriptionProbes.of(workflows.subscription(name)).runsHere(0))
                .toList()
                .equals(List.of(managers.get(1))));
    await()
        .until(() ->
            IntStream.range(0, 4).filter(SubscriptionProbes.of(readModel)::runsHere).count() <= 2);
  }

  private void phase(String title) {
    phases.add(new Phase(title, System.currentTimeMillis()));
  }

  /** Every seventh append starts a process. */
  private void tick() {
    int tick = ticks.incrementAndGet();
    if (tick % 7 == 0) {
      Deadline deadline = new Deadline(managers.get(tick % managers.size()), "" + tick);
      append(deadline.manager(), deadline.id(), () -> deadlines.add(deadline));
    } else {
      append("Booking", "" + tick % STREAMS, () -> {});
    }
  }

  /** A node that is cut off refuses its streams until it has noticed the end of the partition. */
  private void append(String type, String id, Runnable ifStored) {
    appends.add(
        survivor
            .store
            .streams(type, Booking.class)
            .append(id, new Booked(1))
            .thenRun(ifStored)
            .exceptionallyCompose(failure ->
                hasCutOff && failure.getCause() instanceof UnavailableException
                    ? completedFuture(null)
                    : failedFuture(failure)));
  }

  /** Lets the load run on, and waits until the work of its first half is done. */
  private void awaitWork(int seconds) {
    int from = ticks.get();
    await().until(() -> ticks.get() >= from + seconds * APPENDS_PER_SECOND / 2);
    List<Deadline> due = List.copyOf(deadlines);
    await().until(() -> ticks.get() >= from + seconds * APPENDS_PER_SECOND);
    get(readModel.awaitCaughtUp(Patience.LIMIT));
    due.stream()
        .skip(Math.max(0, due.size() - managers.size()))
        .forEach(deadline -> await().until(() -> !firingsOf(deadline).isEmpty()));
  }

  private List<StreamDomainEvent<Object>> firingsOf(Deadline deadline) {
    return get(
            survivor
                .store
                .streams(deadline.manager() + ".process", Object.class)
                .read(deadline.id()))
        .events()
        .stream()
        .filter(event -> event.payload() instanceof Fired)
        .toList();
  }

  private void assertExact() throws Exception {
    load.shutdown();
    await().until(load::isTerminated);
    appends.forEach(append -> get(append));
    get(readModel.awaitCaughtUp(Patience.LIMIT));
    new EffectLog(database)
        .assertEqualTo(
            survivor.store, IntStream.range(0, STREAMS).mapToObj(i -> "Booking|" + i).toList());
    deadlines.forEach(deadline -> await().until(() -> !firingsOf(deadline).isEmpty()));
    List<List<StreamDomainEvent<Object>>> firings =
        deadlines.stream().map(this::firingsOf).toList();
    assertThat(firings).isNotEmpty().allSatisfy(ofOne -> assertThat(ofOne).hasSize(1));
    phase("end");
    for (int i = 0; i + 1 < phases.size(); i++) {
      print(phases.get(i), phases.get(i + 1).beganMillis(), firings.stream().flatMap(List::stream));
    }
  }

  private void print(Phase phase, long endMillis, Stream<StreamDomainEvent<Object>> firings) {
    LongSummaryStatistics late =
        firings
            .filter(
                event -> event.timestamp() >= phase.beganMillis() && event.timestamp() < endMillis)
            .mapToLong(event -> event.timestamp() - ((Fired) event.payload()).dueMillis())
            .summaryStatistics();
    Long handled =
        new JdbcTemplate(database)
            .queryForObject(
                "SELECT MAX(millis) FROM waits WHERE at + millis >= ? AND at + millis < ?",
                Long.class,
                phase.beganMillis(),
                endMillis);
    System.out.println(
        "Longest waits, %s: read model %s ms, deadlines %s ms (mean %s ms)"
            .formatted(phase.title(), handled, late.getMax(), Math.round(late.getAverage())));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.cli.Application;
import io.holdfast.cli.Tool;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.testkit.TestClock;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.Workflows;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Goes back by three days, which the progress log of a process manager no longer has. */
@Tag("slow")
@Tag("cli")
class GoingBackTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  record Placed(long millisToPay) {}

  record Paid() {}

  record PaidInCash() {}

  record Rated() {}

  record Expired() {}

  record Mail(String text) {}

  record Mailed(String text) {}

  private static final String LOG = "Expiry.progress|log";
  private static final List<String> OPEN = IntStream.range(0, 10).mapToObj(i -> "o" + i).toList();
  private static final ProcessManager<Void, Void> CASH_ONLY =
      ProcessManager.named("Expiry")
          .sends(Mail.class)
          .on(
              "Order",
              Placed.class,
              (step, it) -> step.schedule(Duration.ofMillis(it.millisToPay()), new Expired()))
          .on("Till", PaidInCash.class, (step, it) -> step.end())
          .onDeadline(
              Expired.class, (step, due) -> step.send("out", new Mail(step.processId())).end());
  private static final ProcessManager<Void, Void> EXPIRY =
      CASH_ONLY.on("Order", Paid.class, (step, it) -> step.end());

  /** The build of the third day. Its new function must not act on the past. */
  private static final ProcessManager<Void, Void> WITH_THANKS =
      EXPIRY.on("Order", Rated.class, (step, it) -> step.send("out", new Mail("thanks")));

  /** Parks each payment at once, because its step has an invalid time. */
  private static final ProcessManager<Void, Void> PARKING =
      CASH_ONLY.on(
          "Order",
          Paid.class,
          (step, it) -> step.schedule(Instant.parse("+20000-01-01T00:00:00Z"), new Expired()));

  private static final class Mailer implements StreamDecider<Mail, Integer, Mailed> {
    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public StatePolicy<Integer> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<Mailed> decide(Mail mail, Integer count) {
      return List.of(new Mailed(mail.text()));
    }

    @Override
    public Integer evolve(Integer count, Mailed event) {
      return count + 1;
    }
  }

  private final Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());
  private final TestClock clock = TestClock.at(Instant.now());
  private RestoreSteps steps;
  private Instant mistake;

  private final class Shop implements AutoCloseable {
    final Application node = Application.start(CASSANDRA.config(), tool.keyspace(), 10, clock);
    final EventStore store =
        EventStore.builder(node.system())
            .serializer(
                JsonEventSerializer.of(
                    WorkflowEvent.class,
                    Placed.class,
                    Paid.class,
                    PaidInCash.class,
                    Rated.class,
                    Expired.class,
                    Mail.class,
                    Mailed.class))
            .start();
    final TypedStreams<Mailed> mails = store.streams("Mail", Mailed.class);
    final Workflows workflows;

    Shop(ProcessManager<?, ?> manager) throws Exception {
      workflows =
          Workflows.builder(store)
              .clock(clock)
              .service(Mail.class, CommandService.of(mails, new Mailer()))
              .run(manager)
              .start();
      get(workflows.subscription("Expiry").started());
    }

    void append(String order, Object event) throws Exception {
      get(store.streams("Order", Object.class).append(order, event));
    }

    List<String> mailsWhenIdle() throws Exception {
      get(workflows.awaitIdle(Patience.LIMIT));
      return get(mails.read("out")).payloads().stream().map(Mailed::text).toList();
    }

    @Override
    public void close() {
      node.close();
    }
  }

  @BeforeEach
  void createSteps(@TempDir Path folder) {
    steps = new RestoreSteps(CASSANDRA.config(), tool, folder);
  }

  /**
   * At the time of the mistake, the manager has not yet taken the order {@code late}. Order {@code
   * o0} is paid afterwards. Its deadline is overdue for the nodes, but not by the tool's clock.
   */
  private void loadABackupFromThreeDaysLater() throws Exception {
    try (Shop shop = new Shop(EXPIRY)) {
      shop.append("rated", new Rated());
      shop.append("paid", new Placed(1));
      shop.append("paid", new Paid());
      for (String order : OPEN) {
        shop.append(order, new Placed(order.equals("o0") ? Duration.ofHours(1).toMillis() : 1));
      }
      assertThat(shop.mailsWhenIdle()).isEmpty();
      DurableSubscription subscription = shop.workflows.subscription("Expiry");
      get(subscription.pause());
      await()
          .until(
              () -> get(subscription.status()).instances().get(0).state().name().equals("PAUSED"));
      shop.append("late", new Placed(1));

      mistake = LiveCopy.nextMillisecond();
      clock.set(Instant.now());
      shop.append("o0", new Paid());
      clock.advance(Duration.ofDays(1));
      get(subscription.resume());
      assertThat(shop.mailsWhenIdle()).hasSize(OPEN.size());
      forgetTheFirstDay(shop);
    }
    takeABackup().restoreWithout();
  }

  private void forgetTheFirstDay(Shop shop) throws Exception {
    long firstDay = get(shop.store.getStreamVersion(LOG));
    clock.advance(Duration.ofDays(2));
    shop.append("third-day", new Placed(1));
    await().until(() -> get(shop.store.getStreamInfo(LOG)).firstVersion() > firstDay);
  }

  private LiveCopy takeABackup() {
    LiveCopy backup = new LiveCopy(CASSANDRA.session(), tool);
    backup.takeTables(table -> true);
    return backup;
  }

  /** A process that has ended since the mistake may miss an event. */
  private Tool.Result goBack() {
    return goBack(ExitCode.NEGATIVE);
  }

  private Tool.Result goBack(int exitCode) {
    return steps.run(exitCode, steps.returnToService("--as-of", mistake.toString()));
  }

  private void assertMailsAfterTheStart(String... beyondOpen) throws Exception {
    try (Shop shop = new Shop(WITH_THANKS)) {
      assertThat(shop.mailsWhenIdle())
          .containsExactlyInAnyOrderElementsOf(
              Stream.concat(OPEN.stream(), Stream.of(beyondOpen)).toList());
    }
  }

  @Test
  void theManagerRunsAndEachDeadlineFiresOnce() throws Exception {
    loadABackupFromThreeDaysLater();
    String[] command = steps.returnToService("--as-of", mistake.toString());
    assertThat(tool.failingAt("Removing the later", command).err()).contains("crashed");
    Tool.Result result = goBack();

    assertMailsAfterTheStart("late");
    assertThat(result.out()).contains("'Expiry' has 9 overdue deadlines", "stream import");
  }

  @Test
  void anImportedPaymentComesBeforeItsOverdueDeadline() throws Exception {
    loadABackupFromThreeDaysLater();
    goBack();
    Path file = steps.savedFiles().get(0);
    Files.write(
        file, Files.readAllLines(file).stream().filter(it -> it.contains("\"Paid\"")).toList());
    steps.run(ExitCode.FINE, "stream", "import", file.toString(), "--yes");

    try (Shop shop = new Shop(WITH_THANKS)) {
      assertThat(shop.mailsWhenIdle()).hasSize(OPEN.size()).contains("late").doesNotContain("o0");
    }
  }

  @Test
  void aForcedResetForgetsNoDeadline() throws Exception {
    loadABackupFromThreeDaysLater();
    goBack();
    forceReset();

    assertMailsAfterTheStart("late");
  }

  @Test
  void aForcedResetForgetsNoDeadlineWithoutAProgressLog() throws Exception {
    loadABackupFromThreeDaysLater();
    goBack();
    try (Application node = Application.start(CASSANDRA.config(), tool.keyspace())) {
      get(node.store().deleteStream(LOG, ExpectedVersion.any()));
    }
    forceReset();

    assertMailsAfterTheStart("late");
  }

  /** A second payment ends the process, so the replay of the parked one stores no step. */
  @Test
  void namesTheBackupThatStillKnowsAParkedPayment() throws Exception {
    try (Shop shop = new Shop(PARKING)) {
      shop.append("parked", new Placed(Duration.ofHours(1).toMillis()));
      shop.append("parked", new Paid());
      await().until(() -> !get(shop.workflows.subscription("Expiry").parked()).isEmpty());
      assertThat(shop.mailsWhenIdle()).isEmpty();
    }
    mistake = LiveCopy.nextMillisecond();
    clock.set(Instant.now());
    try (Shop shop = new Shop(EXPIRY)) {
      get(shop.store.streams("Till", PaidInCash.class).append("parked", new PaidInCash()));
      assertThat(shop.mailsWhenIdle()).isEmpty();
      get(shop.workflows.subscription("Expiry").replayParked());
      assertThat(get(shop.workflows.subscription("Expiry").parked())).isEmpty();
    }
    LiveCopy sameDay = takeABackup();
    try (Shop shop = new Shop(EXPIRY)) {
      long started = get(shop.store.getStreamVersion(LOG));
      shop.append("first-day", new Placed(Duration.ofDays(30).toMillis()));
      awaitPositionAfter(shop, started);
      forgetTheFirstDay(shop);
    }

    takeABackup().restoreWithout();
    String warning = "no longer knows which events were parked";
    String report = goBack().out();

    sameDay.restoreWithout();
    assertThat(goBack(ExitCode.FINE).out()).doesNotContain(warning);
    try (Shop shop = new Shop(EXPIRY)) {
      assertThat(shop.mailsWhenIdle()).isEmpty();
    }
    assertThat(report).contains(warning, "Expiry.process|parked", "less than a day after");
  }

  /** A node trims the log only when it saves its second position. */
  private static void awaitPositionAfter(Shop shop, long version) {
    ReadStreamOptions later = ReadStreamOptions.all().fromVersion(version + 1);
    await()
        .until(() ->
            get(shop.store.readStream(LOG, later)).events().stream()
                .anyMatch(it -> it.metadata().entries().containsKey("slices")));
  }

  private void forceReset() {
    steps.run(
        ExitCode.FINE,
        "subscriptions reset Expiry.process --force --yes --to %s"
            .formatted(mistake)
            .split(" ", -1));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.copy;

import static io.holdfast.cli.Application.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.cli.Application;
import io.holdfast.cli.Diary;
import io.holdfast.cli.Tool;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.jdbc.JdbcReadModel;
import io.holdfast.serialization.JsonEvent;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.Upcaster;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.Workflows;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** On a copy, subscriptions and process managers go on where they were. */
@Tag("slow")
@Tag("cli")
class CopiedSubscriptionsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  public record Placed(boolean isGift) {}

  public record Send(String text) {}

  public record Sent(String text) {}

  private final Tool source = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());
  private final Tool target = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());
  private final List<String> mails = new CopyOnWriteArrayList<>();

  private static Application start(Tool keyspace) throws Exception {
    Application node = Application.start(CASSANDRA.config(), keyspace.keyspace());
    get(node.store().ready());
    return node;
  }

  private Tool.Result copy(int code) {
    Tool.Result result = source.run("copy", "--to-keyspace", target.keyspace(), "--yes");
    assertThat(result.code()).as(result.toString()).isEqualTo(code);
    return result;
  }

  private DurableSubscription startMailing(Application node, String failingStream)
      throws Exception {
    return get(
        DurableSubscription.named("mail")
            .instances(2)
            .onFailure(FailurePolicy.parkStream())
            .start(
                node.store(),
                item -> {
                  if (item.event().streamId().equals(failingStream)) {
                    return failedFuture(new IllegalStateException("no address"));
                  }
                  mails.add(item.event().streamId() + " " + item.event().version());
                  return completedFuture(null);
                })
            .started());
  }

  @Test
  void aSubscriptionGetsEachEventOnce() throws Exception {
    try (Application first = start(target)) {
      get(startMailing(first, "").stop());
    }
    try (Application node = start(source)) {
      DurableSubscription mailing = startMailing(node, "parked");
      node.append("a", 2);
      node.append("parked", 1);
      await().until(() -> mails.size() == 2 && get(mailing.parked()).size() == 1);
      get(mailing.stop());
      node.append("b", 1);
      copy(ExitCode.FINE);

      DurableSubscription again = startMailing(node, "parked");
      await().until(() -> mails.contains("b 1"));
      get(again.stop());
      node.append("a", 2);
    }
    copy(ExitCode.FINE);

    try (Application node = start(target)) {
      DurableSubscription mailing = startMailing(node, "");
      node.append("a", 1);
      await().until(() -> mails.contains("a 5"));
      get(mailing.awaitCaughtUp(Patience.LIMIT));
      assertThat(mails).containsExactly("a 1", "a 2", "b 1", "a 3", "a 4", "a 5");
      assertThat(get(mailing.parked())).map(ParkedEvent::streamId).containsExactly("parked");
      assertThat(get(mailing.replayParked()).handled()).isEqualTo(1);

      // Another run would take the subscription back to its place in the original.
      get(mailing.stop());
      assertThat(copy(ExitCode.WRONG_USE).err()).contains("'mail'", "subscriptions delete");

      mails.clear();
      get(startMailing(node, "").reset(FeedOffset.beginning()));
      await().until(() -> mails.size() == 7);
    }
  }

  @Test
  void aSubscriptionIsNotOwedTheEventsOfActors() throws Exception {
    start(target).close();
    try (Application node = start(source)) {
      get(startMailing(node, "").stop());
      Diary.ask(Diary.open(node.system().classicSystem(), "diary"), new Diary.Write(1));
      node.append("a", 1);
    }
    copy(ExitCode.FINE);

    assertThat(target.run("parked", "list", "mail").out()).doesNotContain("diary");
    try (Application node = start(target)) {
      DurableSubscription mailing = startMailing(node, "");
      await().until(() -> mails.equals(List.of("a 1")) && get(mailing.parked()).isEmpty());
    }
  }

  @Test
  void aSubscriptionIsPausedAfterAnInterruptedCopy() throws Exception {
    start(target).close();
    try (Application node = start(source)) {
      DurableSubscription mailing = startMailing(node, "");
      node.append("a", 1);
      await().until(() -> mails.size() == 1);
      get(mailing.stop());
    }
    source.failingAt("Placing", "copy", "--to-keyspace", target.keyspace(), "--yes");
    assertThat(target.run("subscriptions", "list", "--json").json().findValuesAsText("paused"))
        .containsExactly("true", "true");

    copy(ExitCode.FINE);
    assertThat(target.run("subscriptions", "list", "--json").json().findValuesAsText("paused"))
        .containsExactly("false", "false");
  }

  private DurableSubscription startSplitting(Application node, int failingPart) throws Exception {
    Upcaster twice = one -> Collections.nCopies(2, new JsonEvent("Counted", 2, one.payload()));
    EventStore store =
        EventStore.builder(node.system())
            .serializer(
                JsonEventSerializer.lossless().upcaster("Counted", 1, Set.of(), twice).build())
            .start();
    return get(
        DurableSubscription.named("parts")
            .onFailure(FailurePolicy.parkStream())
            .start(
                store,
                item -> {
                  if (item.event().part() == failingPart) {
                    return failedFuture(new IllegalStateException("no address"));
                  }
                  mails.add("part " + item.event().part());
                  return completedFuture(null);
                })
            .started());
  }

  @Test
  void onlyTheParkedPartOfASplitEventIsReplayed() throws Exception {
    start(target).close();
    try (Application node = start(source)) {
      DurableSubscription mailing = startSplitting(node, /* failingPart= */ 1);
      node.append("a", 1);
      await().until(() -> get(mailing.parked()).size() == 1);
      get(mailing.stop());
    }
    copy(ExitCode.FINE);

    try (Application node = start(target)) {
      get(startSplitting(node, /* failingPart= */ -1).replayParked());
      assertThat(mails).containsExactly("part 0", "part 1");
    }
  }

  private void fillNewReadModel(Application node) throws Exception {
    JdbcDataSource database = new JdbcDataSource();
    database.setURL("jdbc:h2:mem:%s;DB_CLOSE_DELAY=-1".formatted(UUID.randomUUID()));
    DurableSubscription model =
        JdbcReadModel.builder(database, "list")
            .build(node.store(), (connection, event) -> mails.add(event.streamId()))
            .start()
            .subscription();
    get(model.awaitCaughtUp(Patience.LIMIT));
    get(model.stop());
  }

  @Test
  void aRebuiltReadModelGetsAllEvents() throws Exception {
    start(target).close();
    try (Application node = start(source)) {
      node.append("a", 1);
      fillNewReadModel(node);
    }
    assertThat(copy(ExitCode.FINE).out()).contains("'list'", "Rebuild");

    mails.clear();
    try (Application node = start(target)) {
      fillNewReadModel(node);
    }
    assertThat(mails).containsExactly("a");
  }

  private static final class Mailbox implements StreamDecider<Send, Integer, Sent> {
    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public List<Sent> decide(Send send, Integer count) {
      return List.of(new Sent(send.text()));
    }

    @Override
    public Integer evolve(Integer count, Sent sent) {
      return count + 1;
    }

    @Override
    public StatePolicy<Integer> statePolicy() {
      return StatePolicy.immutable();
    }
  }

  private static EventStore shop(Application node) {
    return EventStore.of(node.system(), Placed.class, Send.class, Sent.class, WorkflowEvent.class);
  }

  private static DurableSubscription startManager(EventStore store, boolean mailsForGifts)
      throws Exception {
    var manager =
        ProcessManager.named("Mailing")
            .sends(Send.class)
            .on(
                "Order",
                Placed.class,
                (step, placed) ->
                    placed.isGift() && !mailsForGifts
                        ? step
                        : step.send("box", new Send("thanks " + step.processId()))
                            .sendAfter(
                                Duration.ofSeconds(2),
                                "box",
                                new Send("reminder " + step.processId())));
    return get(
        Workflows.builder(store)
            .service(Send.class, CommandService.of(store, new Mailbox(), Sent.class))
            .run(manager)
            .start()
            .subscription("Mailing")
            .started());
  }

  private static List<String> sent(EventStore store) throws Exception {
    return get(store.readStream("box")).events().stream()
        .map(event -> event.payloadAs(Sent.class).text())
        .toList();
  }

  @Test
  void aManagerDecidesEachEventAndFiresEachDeadlineOnce() throws Exception {
    start(target).close();
    try (Application node = start(source)) {
      EventStore store = shop(node);
      DurableSubscription manager = startManager(store, /* mailsForGifts= */ false);
      get(store.append(AppendEventInput.of("Order|gift", new Placed(true))));
      get(store.append(AppendEventInput.of("Order|done", new Placed(false))));
      await().until(() -> sent(store).contains("reminder done"));
      get(store.append(AppendEventInput.of("Order|open", new Placed(false))));
      await().until(() -> sent(store).contains("thanks open"));
      get(manager.stop());
      get(store.append(AppendEventInput.of("Order|late", new Placed(false))));
    }
    copy(ExitCode.FINE);

    try (Application node = start(target)) {
      EventStore store = shop(node);
      DurableSubscription manager = startManager(store, /* mailsForGifts= */ true);
      await().until(() -> sent(store).containsAll(List.of("reminder open", "reminder late")));
      get(manager.awaitCaughtUp(Patience.LIMIT));
      assertThat(sent(store))
          .containsExactlyInAnyOrder(
              "thanks done",
              "reminder done",
              "thanks open",
              "reminder open",
              "thanks late",
              "reminder late");
    }
  }
}

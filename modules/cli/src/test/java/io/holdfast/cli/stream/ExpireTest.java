// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import static io.holdfast.eventstore.Blocking.await;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.Application;
import io.holdfast.cli.Diary;
import io.holdfast.cli.Tool;
import io.holdfast.cli.Tool.Result;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.common.WritingNode;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.eventstore.subscription.ParkEventException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.workflows.expiry.ExpiryFinding.Deletion;
import io.holdfast.workflows.expiry.StreamExpiry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.apache.pekko.actor.ActorRef;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** {@code streams expire}, while a node runs. */
@Tag("slow")
@Tag("cli")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ExpireTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private final Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());
  private Application node;

  @BeforeAll
  void start() {
    node = Application.start(CASSANDRA.config(), tool.keyspace());
    await(node.store().ready());
  }

  @AfterAll
  void stop() {
    node.close();
  }

  private static String[] expire(String options) {
    return ("streams expire " + options).split(" ", -1);
  }

  private static void letEventsAge(int seconds) {
    Instant due = Instant.now().plusSeconds(seconds);
    Awaitility.await().until(() -> Instant.now().isAfter(due));
  }

  private long rows(String id) {
    return CASSANDRA
        .session()
        .execute("SELECT persistence_id FROM %s.events".formatted(tool.keyspace()))
        .all()
        .stream()
        .filter(row -> id.equals(row.getString(0)))
        .count();
  }

  @Test
  void deletesOnlyWhatItHasAnnouncedAndIsUnchanged(@TempDir Path folder) throws Exception {
    EventStore store = node.store();
    for (String id : List.of("Log|1", "Log|raised", "Cart|1", "Cart|used", "Carts|1")) {
      node.append(id, 3);
      if (id.startsWith("Log")) {
        await(store.setStreamMetadata(id, StreamMetadata.none().withMaxAge(Duration.ofSeconds(5))));
      }
    }
    ActorRef actor = Diary.open(node.system().classicSystem(), "Cart|actor");
    Diary.ask(actor, new Diary.Write(2));
    letEventsAge(5);
    String carts = "--entity-type Cart --idle-for 1s";
    Path config =
        Files.writeString(
            folder.resolve("application.conf"),
            "holdfast.journal.event-adapters.own = com.example.Absent");

    Result dry = tool.run(expire(carts + " --dry-run --yes --config " + config));
    assertThat(dry.err())
        .contains(
            "Log|1: versions 1 to 3 (expired)",
            "Cart|1: versions 1 to 3 (idle)",
            "Idle: 2 of 3 streams",
            "1 persistent actor is left alone");
    assertThat(dry.out()).startsWith("Would delete 12 events");
    assertThat(tool.answering("\n", expire(carts)).code()).isEqualTo(2);
    assertThat(List.of("Log|1", "Cart|1")).allMatch(id -> rows(id) == 3);

    Runnable meanwhile =
        () -> {
          await(store.append(AppendEventInput.of("Cart|used", "Counted", "one")));
          await(store.setStreamMetadata("Log|raised", StreamMetadata.none()));
          await(store.append(AppendEventInput.of("Cart|later", "Counted", "one")));
          letEventsAge(1);
        };
    Result done = tool.confirmingAfter(meanwhile, expire(carts));
    assertThat(done.err()).contains("12 events of 4 streams in keyspace '" + tool.keyspace());
    assertThat(done.out()).as(done.err()).contains("Deleted 6 events", "2 changed meanwhile");
    assertThat(List.of("Log|1", "Cart|1"))
        .map(id -> await(store.getStreamInfo(id)).truncatedTo())
        .containsExactly(3L, 0L);
    assertThat(
            List.of(
                "Log|1",
                "Cart|1",
                "Cart|used",
                "Cart|later",
                "Log|raised",
                "Carts|1",
                "Cart|actor"))
        .map(this::rows)
        .containsExactly(0L, 0L, 4L, 1L, 3L, 3L, 2L);
    assertThat(await(store.readStream("Cart|1")).events()).isEmpty();
    assertThat(node.append("Cart|1", 1)).isEqualTo(4);
    assertThat(Diary.ask(actor, new Diary.Write(1))).isEqualTo(3);
    assertThat(tool.run("verify").code()).isZero();
  }

  @Test
  void keepsAStreamWhoseRecentEventPrecedesImportedOnes(@TempDir Path folder) throws Exception {
    String old =
        """
        {"specversion":"1.0","id":"old","source":"shop","type":"Counted","data":"one","time":"%s"}
        """
            .formatted(Instant.now().minus(Duration.ofDays(100)));
    String file = Files.writeString(folder.resolve("old.jsonl"), old).toString();
    node.append("Basket|used", 1);
    assertThat(
            tool.run("stream", "import", file, "-y", "--default-stream=Basket|used", "--after=1")
                .code())
        .isZero();
    assertThat(tool.run("stream", "import", file, "-y", "--default-stream=Basket|idle").code())
        .isZero();

    await(
        StreamExpiry.of(node.system(), node.store())
            .deletingIdle("Basket", Duration.ofDays(90))
            .run());

    assertThat(List.of("Basket|used", "Basket|idle")).map(this::rows).containsExactly(2L, 0L);
  }

  private DurableSubscription subscribe(String name, FeedFilter filter) {
    return await(
        DurableSubscription.named(name)
            .filter(filter)
            .onFailure(FailurePolicy.parkStream())
            .start(
                node.store(),
                event -> {
                  if (name.equals("billing") && event.event().streamId().equals("Ticket|parked")) {
                    throw new ParkEventException("no account");
                  }
                  return completedFuture(null);
                })
            .started());
  }

  @Test
  void namesAndSparesTheStreamsThatSubscriptionsNeed() throws Exception {
    FeedFilter tickets = FeedFilter.all().entityType("Ticket");
    DurableSubscription billing = subscribe("billing", tickets);
    DurableSubscription refunds = subscribe("refunds", tickets.eventType("Refunded"));
    await(refunds.pause());
    node.append("Ticket|parked", 1);
    node.append("Ticket|done", 2);
    await(billing.awaitHandled("Ticket|done", 2, Patience.LIMIT));
    await(billing.pause());
    await(billing.stop());
    node.append("Ticket|unread", 3);
    letEventsAge(1);
    List<String> ids = List.of("Ticket|parked", "Ticket|unread", "Ticket|done");
    String options = "--entity-type Ticket --idle-for 1s --yes";

    Result dry = tool.run(expire(options + " --dry-run"));
    assertThat(dry.out()).startsWith("Would delete 2 events");
    assertThat(dry.err())
        .contains(
            "Ticket|parked: spared for billing",
            "Ticket|unread: spared for billing",
            "Subscription 'billing' has unhandled or parked events in 2 streams")
        .doesNotContain("refunds");

    Result done = tool.run(expire(options));
    assertThat(done.out()).as(done.err()).contains("Deleted 2 events", "Spared 2 streams");
    assertThat(ids).map(this::rows).containsExactly(1L, 3L, 0L);

    await(refunds.stop());
    await(DurableSubscription.delete(node.store(), "billing"));
    tool.run(expire(options));
    assertThat(ids).map(this::rows).containsOnly(0L);
  }

  @Test
  void saysWhyItSparesAllStreamsOfASubscription() throws Exception {
    await(subscribe("lost", FeedFilter.all().entityType("Visit")).stop());
    CASSANDRA
        .session()
        .execute(
            "UPDATE %s.subscription_instances SET feed_offset = 'damaged' WHERE name = 'lost' AND instance = 0"
                .formatted(tool.keyspace()));
    node.append("Visit|1", 1);
    letEventsAge(1);
    Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    root.addAppender(log);
    try {
      Result done = tool.run(expire("--entity-type Visit --idle-for 1s --yes"));
      assertThat(done.out()).as(done.err()).contains("Spared 1 stream");
    } finally {
      root.detachAppender(log);
      CASSANDRA
          .session()
          .execute(
              "DELETE FROM %s.subscription_instances WHERE name = 'lost' AND instance = 0"
                  .formatted(tool.keyspace()));
      await(DurableSubscription.delete(node.store(), "lost"));
    }
    assertThat(log.list)
        .map(ILoggingEvent::getFormattedMessage)
        .anyMatch(line -> line.contains("'lost' may need any stream"));
  }

  @Test
  void namesASimilarType() throws Exception {
    node.append("Basket|1", 1);
    for (String type : List.of("basket", "Baskets")) {
      assertThat(tool.run(expire("--idle-for 1s --yes --entity-type " + type)).err())
          .contains("Did you mean 'Basket'?");
    }
  }

  @Test
  void thePlanHasTheDateAndCountsNoDeletedStream() throws Exception {
    node.append("Trip|deleted", 1);
    await(node.store().deleteStream("Trip|deleted", ExpectedVersion.exactly(1)));
    node.append("Trip|young", 1);
    assertThat(tool.run(expire("--entity-type Trip --idle-for 90d --dry-run")).err())
        .contains("Idle: 0 of 1 stream ")
        .containsPattern("no event since \\d{4}-");
  }

  @Test
  void thePlanSaysHowToFreeUniqueKeys() throws Exception {
    node.append("Account|1", 1);
    letEventsAge(1);
    assertThat(tool.run(expire("--entity-type Account --idle-for 1s --dry-run")).err())
        .contains("unique keys", "UniqueKeys.release");
  }

  @Test
  void anAppendJustBeforeTheTakeoverWins() throws Exception {
    node.append("Late|1", 2);
    Deletion due = new Deletion(await(node.store().getStreamInfo("Late|1")), 1, 2, true);
    node.append("Late|1", 1);
    try (KeyspaceReader keyspace = tool.open();
        WritingNode writing = WritingNode.start(new Reads(keyspace))) {
      assertThat(ExpiryDeletions.deleteAsOwner(writing, due)).isFalse();
    }
    assertThat(rows("Late|1")).isEqualTo(3);
  }

  @Test
  void resumesAfterItsLimit() throws Exception {
    List<String> ids = List.of("Visit|1", "Visit|2", "Visit|3");
    for (String id : ids) {
      node.append(id, 1);
    }
    letEventsAge(1);
    String visits = "--entity-type Visit --idle-for 1s --limit 2 --yes --json";
    JsonNode first = tool.run(expire(visits)).json();
    assertThat(ids).map(this::rows).containsExactlyInAnyOrder(0L, 0L, 1L);
    JsonNode rest =
        tool.run(expire(visits + " --after " + first.path("continueAfter").asText())).json();
    assertThat(rest.hasNonNull("continueAfter")).isFalse();
    assertThat(ids).map(this::rows).containsOnly(0L);
  }

  @Test
  void refusesCarelessOptionsAndAFastClock() {
    for (String options :
        List.of(
            "--idle-for 9d",
            "--entity-type Cart",
            "--entity-type Cart --idle-for 6m",
            "--entity-type Cart --idle-for 90",
            "--entity-type Cart --idle-for 0d",
            "--entity-type= --idle-for 9d",
            "--entity-type email.key --idle-for 9d")) {
      assertThat(tool.run(expire(options + " --yes")).code()).as(options).isEqualTo(2);
    }
    assertThatThrownBy(() -> ExpiryPlan.requireNotAhead(Instant.ofEpochSecond(11), Instant.EPOCH))
        .hasMessageContaining("Correct the clock");
  }
}

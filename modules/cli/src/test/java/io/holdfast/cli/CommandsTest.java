// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.cli.Tool.Result;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.CloudEventWriter;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.SubjectKeyStorage;
import io.holdfast.internal.eventstore.codec.ImportedJson;
import io.holdfast.internal.serialization.StoredKey;
import io.holdfast.internal.serialization.SubjectKeyStore;
import io.holdfast.internal.subscription.handler.ManagerHandler;
import io.holdfast.internal.subscription.handler.PositionLog;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.testkit.CassandraExtension;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.Done;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

/** All commands on a keyspace that a node uses. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CommandsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  /** An id that would clear the screen. */
  private static final String CLEARING = "Clear|\u001b[2J";

  private final Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());

  /** The streams whose mail was sent, in this order. */
  private final List<String> sent = new CopyOnWriteArrayList<>();

  private Application node;
  private DurableSubscription mail;

  @BeforeAll
  void fill() throws Exception {
    node = Application.start(CASSANDRA.config(), tool.keyspace());
    try (Application other = Application.start(CASSANDRA.config(), tool.keyspace())) {
      for (Application owner : List.of(node, other, node)) {
        for (int i = 0; i < 12; i++) {
          owner.append("Moved|1", 10);
        }
      }
      other.append(CLEARING, 1);
    }
    get(node.store().setStreamMetadata("Moved|1", StreamMetadata.none().withMaxCount(1_000)));
    get(
        node.store()
            .append(
                AppendEventInput.of(
                    "Order|1",
                    NewEvent.of("Placed", Map.of("price", 1.50, "buyer", "Zoë"))
                        .withId("e1")
                        .withTags("gift")
                        .withMetadata(
                            EventMetadata.empty()
                                .withUserId("u1")
                                .with("source", "shop")
                                .with("traceState", "a=b")))));
    Diary.ask(Diary.open(node.system().classicSystem(), "diary"), new Diary.Write(2));
    mail =
        DurableSubscription.named("mail")
            .onFailure(FailurePolicy.parkEvent())
            .filter(FeedFilter.all().eventType("Mail"))
            .from(FeedOffset.beginning())
            .instances(2)
            .start(node.store(), event -> send(event.event().streamId()));
    get(mail.started());
  }

  private CompletableFuture<Done> send(String streamId) {
    if (streamId.startsWith("Lost")) {
      return CompletableFuture.failedFuture(new IllegalStateException("no address"));
    }
    sent.add(streamId);
    return CompletableFuture.completedFuture(Done.getInstance());
  }

  private void write(String streamId) throws Exception {
    get(node.store().append(AppendEventInput.of(streamId, "Mail", "hello")));
  }

  @AfterAll
  void stop() {
    node.close();
  }

  @Test
  void showsAStream() throws Exception {
    JsonNode stream = tool.run("stream", "show", "Moved|1", "--json").json();
    assertThat(stream.get("version").asLong()).isEqualTo(360);
    assertThat(stream.get("firstVersion").asLong()).isEqualTo(1);
    assertThat(stream.get("maxCount").asLong()).isEqualTo(1_000);
    assertThat(stream.get("partitions").asLong()).isEqualTo(36);
    assertThat(stream.at("/owner/number").asLong()).isEqualTo(1);
    assertThat(stream.at("/lastEvent/type").asText()).isEqualTo("Counted");
    assertThat(tool.run("stream", "show", "Moved|1").out())
        .containsPattern("Version +360")
        .containsPattern("Keeps +the last 1,000 events")
        .containsPattern("\\bOwner +writer 1 at pekko://test@");
  }

  @Test
  void tellsWhoOwnedAStream() throws Exception {
    Result history = tool.run("stream", "history", "Moved|1", "--json");
    assertThat(history.json()).hasSize(3);
    assertThat(history.json().findValues("number"))
        .extracting(JsonNode::asInt)
        .containsExactly(1, 2, 1);
    assertThat(history.json().findValues("firstVersion"))
        .extracting(JsonNode::asInt)
        .containsExactly(1, 121, 241);
    assertThat(history.json().findValues("lastVersion"))
        .extracting(JsonNode::asInt)
        .containsExactly(120, 240, 360);
  }

  @Test
  void exportsWhatTheSampleImports() throws Exception {
    ObjectMapper mapper = new ObjectMapper();
    String line = tool.run("stream", "export", "Order|1").out();
    assertThat(line).endsWith(System.lineSeparator()).matches("\\p{ASCII}+");
    assertThat(mapper.readTree(line))
        .isEqualTo(
            mapper.readTree(
                new CloudEventWriter(mapper)
                    .write(get(node.store().readStream("Order|1")).events().get(0))
                    .without(CloudEventWriter.CONVERTED)
                    .toString()));

    assertThat(tool.run("stream", "export", "Moved|1", "--from", "9", "--to", "12").out().lines())
        .hasSize(4);

    List<String> actor = tool.run("stream", "export", "diary").out().lines().toList();
    assertThat(actor).hasSize(2);
    JsonNode event = mapper.readTree(actor.get(1));
    assertThat(event.get("id").asText()).isEqualTo("diary-2");
    assertThat(new String(event.get("data_base64").binaryValue(), StandardCharsets.UTF_8))
        .isEqualTo("line");
  }

  @Test
  void exportEndsAtDamageWithItsExitCode() throws Exception {
    for (int i = 0; i < 3; i++) {
      node.append("Damaged|1", 1);
    }
    CASSANDRA
        .session()
        .execute(
            "DELETE FROM %s.events WHERE persistence_id = 'Damaged|1' AND partition_nr = 0 AND seq_nr = 2"
                .formatted(tool.keyspace()));
    Result missing = tool.run("stream", "export", "Damaged|1");
    get(node.store().deleteStream("Damaged|1", ExpectedVersion.any()));
    assertThat(missing.code()).isEqualTo(ExitCode.NEGATIVE);
    assertThat(missing.err()).contains("event 2 of 'Damaged|1' is missing", "nodetool repair");

    // Earlier builds took any bytes from actors, and rows without checksums may have been changed.
    var broken = new ImportedJson(SerializedPayload.json(1, ByteString.fromString("no JSON")));
    get(node.store().append(AppendEventInput.of("Broken|1", NewEvent.of("Broken", broken))));
    Result noJson = tool.run("stream", "export", "Broken|1");
    assertThat(noJson.code()).isEqualTo(ExitCode.NEGATIVE);
    assertThat(noJson.out()).isEmpty();
    assertThat(noJson.err()).contains("event 1 of 'Broken|1' has no valid JSON", "--from 2");
  }

  @Test
  void doesNotShowAnIdleSubscriptionAsBehind() throws Exception {
    node.append("Unwanted|1", 3);
    await()
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(() ->
            assertThat(tool.run("subscriptions", "list").out())
                .contains("none for it")
                .doesNotContain("Counts include"));
  }

  @Test
  void escapesWhatATerminalWouldObey() throws Exception {
    Result shown = tool.run("stream", "show", CLEARING);
    assertThat(shown.code()).isEqualTo(ExitCode.FINE);
    assertThat(shown.out()).contains("Clear|\\u001b[2J").doesNotContain("\u001b");
    assertThat(tool.run("stream", "show", CLEARING, "--json").json().get("stream").asText())
        .isEqualTo(CLEARING);
    assertThat(tool.run("stream", "show", "No" + CLEARING).err())
        .contains("no stream 'NoClear|\\u001b[2J'");
  }

  @Test
  void findsTheLargestAndTheLatestStreams() throws Exception {
    JsonNode largest = tool.run("streams", "top", "--count", "2", "--json").json();
    assertThat(largest).hasSize(2);
    assertThat(largest.at("/0/stream").asText()).isEqualTo("Moved|1");
    assertThat(largest.at("/0/events").asLong()).isEqualTo(360);

    node.append("Latest|1", 3);
    JsonNode latest = tool.run("streams", "top", "--by", "time", "--count", "1", "--json").json();
    assertThat(latest).hasSize(1);
    assertThat(latest.at("/0/stream").asText()).isEqualTo("Latest|1");
    assertThat(latest.at("/0/version").asLong()).isEqualTo(3);
    assertThat(tool.run("streams", "top", "--by", "time").out()).contains("Latest|1", "Moved|1");
  }

  @Test
  void listsWriters() throws Exception {
    assertThat(tool.run("writers", "list", "--json").json().findValuesAsText("state"))
        .containsExactly("WRITING");
    JsonNode all = tool.run("writers", "list", "--all", "--json").json();
    assertThat(all.findValuesAsText("state")).containsExactly("WRITING", "ENDED");
    assertThat(all.at("/1/endedAt").asText()).isNotEmpty();
  }

  @Test
  void pausesAndResumesASubscriptionOfARunningNode() throws Exception {
    write("First|1");
    await().until(() -> sent.contains("First|1"));

    assertThat(tool.run("subscriptions", "pause", "mail", "--yes").code()).isEqualTo(ExitCode.FINE);
    await().until(() -> states().equals(List.of("PAUSED", "PAUSED")));
    write("Second|1");
    JsonNode paused = tool.run("subscriptions", "list", "--json").json();
    assertThat(paused.findValues("events").stream().mapToInt(JsonNode::asInt).sum()).isPositive();
    assertThat(sent).doesNotContain("Second|1");

    tool.run("subscriptions", "resume", "mail", "--yes");
    await().until(() -> sent.contains("Second|1"));
  }

  @Test
  void skipsTheEventsOfASubscriptionThatRefusesThatOnlyByForce() throws Exception {
    PositionLog noLog =
        new PositionLog() {
          @Override
          public CompletionStage<?> save(Position position) {
            return CompletableFuture.completedFuture(position);
          }

          @Override
          public CompletionStage<Optional<Resumption>> resume(Restart restart) {
            return CompletableFuture.completedFuture(Optional.empty());
          }
        };
    ManagerHandler manager =
        new ManagerHandler(
            CompletableFuture::completedFuture,
            noLog,
            (_, _, _, _) -> CompletableFuture.completedFuture(Optional.empty()));
    DurableSubscription strict =
        DurableSubscription.named("strict").startInBatches(node.store(), 10, manager);
    get(strict.started());
    Result refused = tool.run("subscriptions", "reset", "strict", "--to", "now", "--yes");
    Result forced = tool.run("subscriptions", "reset", "strict", "--to", "now", "--yes", "--force");
    get(strict.stop());
    get(DurableSubscription.delete(node.store(), "strict"));

    assertThat(refused.code()).isEqualTo(ExitCode.WRONG_USE);
    assertThat(refused.err()).contains("must get every event", "--force");
    assertThat(forced.code()).isEqualTo(ExitCode.FINE);
  }

  @Test
  void resetsAndRescalesASubscriptionOfARunningNode() throws Exception {
    List<String> streams = List.of("Again|1", "Again|2");
    for (String stream : streams) {
      write(stream);
    }
    await().until(() -> sent.containsAll(streams));

    sent.clear();
    Result reset = tool.run("subscriptions", "reset", "mail", "--to", "beginning", "--yes");
    assertThat(reset.out()).contains("Subscription 'mail' is reset");
    await().until(() -> sent.containsAll(streams));

    tool.run("subscriptions", "reset", "mail", "--to", "now", "--yes");
    await().until(() -> tool.run("subscriptions", "list").out().contains("running"));
    Result foreign =
        tool.run("subscriptions", "reset", "mail", "--to", "0123456789abcdef:2:1.5", "--yes");
    assertThat(foreign.code()).isEqualTo(ExitCode.WRONG_USE);
    assertThat(foreign.err()).contains("belongs to the store 0123456789abcdef");
    for (int instances : List.of(4, 2)) {
      tool.run("subscriptions", "rescale", "mail", "--instances", "" + instances, "--yes");
      await().until(() -> states().equals(Collections.nCopies(instances, "RUNNING")));
      write("Among|" + instances);
      await().until(() -> sent.contains("Among|" + instances));
    }
    assertThat(tool.run("subscriptions", "rescale", "mail", "--instances", "3", "--yes").err())
        .contains("divisor of 1024");
    assertThat(tool.run("subscriptions", "pause", "post", "--yes").err())
        .contains("There is no subscription 'post'", "[mail]");
  }

  private List<String> states() throws Exception {
    List<String> states = new ArrayList<>();
    get(mail.status()).instances().forEach(instance -> states.add(instance.state().name()));
    return states;
  }

  @Test
  void dropsParkedEventsOnceSomebodyConfirms() throws Exception {
    write("Lost|1");
    write("Lost|2");
    await().until(() -> get(mail.parked()).size() == 2);

    assertThat(tool.run("parked", "list", "mail").out()).contains("Lost|1", "Lost|2", "no address");
    JsonNode shown = tool.run("parked", "show", "mail", "Lost|1", "1", "--json").json();
    assertThat(shown.at("/event/data").asText()).isEqualTo("hello");

    String[] drop = {"parked", "drop", "mail", "--stream", "Lost|1"};
    Result refused = tool.answering("no\n", drop);
    assertThat(refused.code()).isEqualTo(ExitCode.WRONG_USE);
    assertThat(refused.err()).contains("event 1 of 'Lost|1'", "Nothing was changed");
    assertThat(get(mail.parked())).hasSize(2);

    assertThat(tool.answering("y\n", drop).code()).isEqualTo(ExitCode.FINE);
    assertThat(get(mail.parked())).extracting("streamId").containsExactly("Lost|2");
    assertThat(tool.run("parked", "drop", "mail", "--yes").code()).isEqualTo(ExitCode.WRONG_USE);
    tool.run("parked", "drop", "mail", "--all", "--yes");
    assertThat(get(mail.parked())).isEmpty();
  }

  @Test
  void erasesSubjects() throws Exception {
    SubjectKeyStore keys = new SubjectKeyStorage(node.system(), "holdfast");
    get(keys.create(key("ann")));
    Result refused = tool.answering("no\n", "erase", "ann", "bob");
    assertThat(refused.code()).isEqualTo(ExitCode.WRONG_USE);
    assertThat(refused.err()).contains("ann, bob", "Nothing was changed");
    assertThat(get(keys.read("ann"))).contains(key("ann"));

    Result erased = tool.run("erase", "ann", "bob", "--yes");
    assertThat(erased.code()).isEqualTo(ExitCode.NEGATIVE);
    assertThat(erased.out()).contains("erased: ann", "nothing was encrypted for: bob");
    for (String subject : List.of("ann", "bob")) {
      assertThat(get(keys.create(key(subject))).isErased()).isTrue();
    }
    Result again = tool.run("erase", "ann", "--yes", "--json");
    assertThat(again.code()).isEqualTo(ExitCode.FINE);
    assertThat(again.json().at("/erased/0").asText()).isEqualTo("ann");

    Result reserved = tool.run("erase", "bob", "holdfast:master-key", "--yes");
    assertThat(reserved.code()).isEqualTo(ExitCode.WRONG_USE);
    assertThat(reserved.err()).contains("belongs to Holdfast");
  }

  private static StoredKey key(String subject) {
    return new StoredKey(subject, ByteString.fromString("encrypted"), Instant.EPOCH, null);
  }
}

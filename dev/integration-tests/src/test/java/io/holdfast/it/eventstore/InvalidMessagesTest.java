// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.eventstore;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.eventstore.ConflictCause;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.protocol.AppendAll;
import io.holdfast.eventstore.protocol.StreamActors;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.JsonEvent;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.MasterKey;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.testkit.InMemoryEventStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A message to a stream passes the checks of the Java API, on whichever node the stream lives. */
class InvalidMessagesTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  record Placed(String item) {}

  record Counted(int count) {}

  record Named(String name) {}

  private static TestCluster cluster;

  @BeforeAll
  static void start() {
    cluster = TestCluster.start(CASSANDRA, KEYSPACES.empty(), 2, "");
    get(cluster.store(0).ready());
    get(cluster.store(1).ready());
    for (int node = 0; node < 2; node++) {
      var counts =
          JsonEventSerializer.lossless()
              .register(Counted.class)
              .upcaster(
                  "Tallied",
                  1,
                  Set.of("Counted"),
                  old -> List.of(new JsonEvent("Counted", 1, old.payload())));
      get(
          EventStore.builder(cluster.node(node).system())
              .serializer(counts.build())
              .start()
              .ready());
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static StreamActors actors(int node) {
    return StreamActors.start(cluster.node(node).system());
  }

  private static EventData event(String id, String json) {
    return event(id, "Noted", 1, json);
  }

  private static EventData event(String id, String type, int schemaVersion, String json) {
    return new EventData(
        id, type, SerializedPayload.json(schemaVersion, ByteString.fromString(json)), null);
  }

  private static void assertAppended(EventData event, ExpectedVersion expected) {
    String id = "Order|" + UUID.randomUUID();
    assertThat(ask(0, id, to -> new StreamCommand.Append(event, expected, to)))
        .isInstanceOf(StreamReply.Appended.class);
  }

  private static MasterKey masterKey(Path folder) throws IOException {
    return MasterKey.ofFile(
        Files.writeString(folder.resolve("key"), Base64.getEncoder().encodeToString(new byte[32])));
  }

  private static StreamReply.ToAppend ask(
      int node, String id, Function<ActorRef<StreamReply.ToAppend>, StreamCommand> command) {
    return get(
        actors(node).entityRef(id).<StreamReply.ToAppend>ask(command::apply, Patience.LIMIT));
  }

  /** Sends each kind of message from both nodes, so once over the network. */
  private static void assertRejected(EventData event, ExpectedVersion expected, String reason) {
    String id = "Order|" + UUID.randomUUID();
    List<EventData> batch = List.of(event("valid", "{}"), event);
    List<StreamReply.ToAppend> replies = new ArrayList<>();
    for (int node = 0; node < 2; node++) {
      replies.add(ask(node, id, to -> new StreamCommand.Append(event, expected, to)));
      replies.add(ask(node, id, to -> new StreamCommand.AppendBatch(batch, expected, to)));
      CompletionStage<AppendAll.Reply> all =
          AskPattern.ask(
              actors(node).severalStreams(),
              to -> new AppendAll(List.of(new AppendAll.Part(id, batch, expected)), to),
              Patience.LIMIT,
              cluster.node(node).system().scheduler());
      replies.addAll(get(all).streams().values());
    }
    assertThat(replies)
        .hasSize(6)
        .hasOnlyElementsOfType(StreamReply.Rejected.class)
        .allSatisfy(reply -> assertThat(((StreamReply.Rejected) reply).reason()).contains(reason));
    assertThat(get(cluster.store(0).getStreamVersion(id))).isZero();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"item\":",
        "",
        "book",
        "{'a':1}",
        "{}{}",
        "[NaN]",
        "[\"\\x\"]",
        "[1e9999999999]"
      })
  void rejectsMalformedJson(String json) {
    assertRejected(event("a", json), ExpectedVersion.any(), "is not JSON");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "null", " {} ", "{\"a\":1,\"a\":2}", "\"\\ud800\"", "\uFEFF{}"})
  void acceptsUnusualJsonThatCanBeRead(String json) {
    String id = "Order|" + UUID.randomUUID();
    assertThat(
            ask(0, id, to -> new StreamCommand.Append(event("a", json), ExpectedVersion.any(), to)))
        .isInstanceOf(StreamReply.Appended.class);
    assertThat(get(cluster.store(0).readStream(id)).events()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Counted", "Tallied"})
  void rejectsJsonThatDoesNotFitItsClass(String type) {
    assertRejected(
        event("a", type, 1, "{\"count\":\"two\"}"), ExpectedVersion.any(), "cannot be read as");
    assertAppended(event("a", type, 1, "{\"count\":2}"), ExpectedVersion.any());
  }

  @Test
  void rejectsAContentTypeThatTheSerializerCannotRead() {
    var text = new SerializedPayload("text/plain", ByteString.fromString("{\"count\":2}"));
    assertRejected(new EventData("a", "Counted", text, null), ExpectedVersion.any(), "text/plain");
  }

  @Test
  void acceptsAnEventOfANewerProgramOrOfAnotherStoresClass() {
    assertAppended(event("a", "Counted", 2, "{\"count\":\"two\"}"), ExpectedVersion.any());

    for (Class<?> type : List.of(Counted.class, Named.class)) {
      var serializer = JsonEventSerializer.lossless().register("Changed", type).build();
      get(EventStore.builder(cluster.node(0).system()).serializer(serializer).start().ready());
    }
    assertAppended(
        event("a", "Changed", 1, "{\"count\":[],\"name\":\"a\"}"), ExpectedVersion.any());
    assertAppended(event("a", "Changed", 1, "{\"count\":1,\"name\":[]}"), ExpectedVersion.any());
  }

  @Test
  void rejectsAnEventOfASubjectInPlaintext(@TempDir Path folder) throws IOException {
    MasterKey key = masterKey(folder);
    for (int node = 0; node < 2; node++) {
      get(EventStore.of(cluster.node(node).system(), Named.class).ready());
      get(
          EventStore.builder(cluster.node(node).system())
              .serializer(JsonEventSerializer.of(Named.class))
              .encryption(
                  key,
                  (type, payload) ->
                      type.equals("Unregistered")
                          ? Optional.of("ann")
                          // Throws for the events of other stores.
                          : Optional.of(((Named) payload).name()).filter(name -> !name.isEmpty()))
              .start()
              .ready());
    }

    for (String type : List.of("Named", "Unregistered")) {
      assertRejected(
          event("a", type, 1, "{\"name\":\"Ann\"}"), ExpectedVersion.any(), "belongs to a subject");
    }
    assertRejected(
        event("a", "Named", 1, "{\"name\":null}"), ExpectedVersion.any(), "subject of event 'a'");
    assertAppended(event("a", "Named", 1, "{\"name\":\"\"}"), ExpectedVersion.any());
    assertAppended(event("a", "Counted", 1, "{\"count\":2}"), ExpectedVersion.any());
    assertAppended(event("a", "{}"), ExpectedVersion.any());
  }

  @Test
  void rejectsAnEventThatIsTooLargeForTheNetwork() {
    EventData large = event("a", '"' + "x".repeat(7 << 20) + '"');
    assertRejected(large, ExpectedVersion.any(), "above the limit");
  }

  @Test
  void rejectsAConditionThatIsTooLargeForTheNetwork() {
    EventQuery query = EventQuery.tags("x".repeat(7 << 20));
    assertRejected(event("a", "{}"), ExpectedVersion.noneMatching(query, 0), "above the limit");
  }

  @Test
  void aConditionAlsoExcludesTheTypesThatAreUpcastToItsOwn() {
    String id = "Order|" + UUID.randomUUID();
    EventData former = event("former", "Tallied", 1, "{\"count\":2}");
    ask(0, id, to -> new StreamCommand.Append(former, ExpectedVersion.any(), to));
    EventData event = event("a", "{}");
    ExpectedVersion never = ExpectedVersion.noneMatching(EventQuery.types("Counted"), 0);
    CompletionStage<AppendAll.Reply> all =
        AskPattern.ask(
            actors(0).severalStreams(),
            to -> new AppendAll(List.of(new AppendAll.Part(id, List.of(event), never)), to),
            Patience.LIMIT,
            cluster.node(0).system().scheduler());

    assertThat(
            List.of(
                get(all).streams().get(id),
                ask(0, id, to -> new StreamCommand.Append(event, never, to)),
                ask(1, id, to -> new StreamCommand.AppendBatch(List.of(event), never, to))))
        .hasOnlyElementsOfType(StreamReply.Conflict.class);

    ExpectedVersion notSince = ExpectedVersion.noneMatching(EventQuery.types("Counted"), 1);
    assertThat(ask(0, id, to -> new StreamCommand.Append(event, notSince, to)))
        .isInstanceOf(StreamReply.Appended.class);
    assertAppended(event, never);
  }

  @Test
  void rejectsAnEventIdThatIsNotUnicode() {
    assertRejected(event("a\ud800", "{}"), ExpectedVersion.any(), "surrogate");
  }

  @Test
  void acceptsTheDataOfAnObject() {
    EventStore store = EventStore.of(cluster.node(0).system(), Placed.class);
    EventMetadata metadata = EventMetadata.empty().withUserId("ann");
    EventData data =
        NewEvent.of(new Placed("book")).withMetadata(metadata).withTags("red").toEventData(store);

    ask(1, "Order|17", to -> new StreamCommand.Append(data, ExpectedVersion.noStream(), to));

    assertThat(get(store.readStream("Order|17")).events())
        .singleElement()
        .extracting("id", "payload", "metadata", "tags")
        .containsExactly(data.id(), new Placed("book"), metadata, Set.of("red"));
    for (int node = 0; node < 2; node++) {
      var again =
          ask(
              node,
              "Order|17",
              to -> new StreamCommand.Append(data, ExpectedVersion.exactly(1), to));
      assertThat(((StreamReply.Conflict) again).conflictCause())
          .isEqualTo(ConflictCause.DUPLICATE_ID);
    }
  }

  @Test
  void makesNoDataOfAnUnregisteredClassOrOfASubjectsEvent(@TempDir Path folder) throws IOException {
    NewEvent<Placed> event = NewEvent.of(new Placed("book"));
    assertThatThrownBy(() -> event.toEventData(cluster.store(0)))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("not registered");

    EventStore encrypting =
        InMemoryEventStore.builder()
            .serializer(JsonEventSerializer.of(Placed.class))
            .encryption(masterKey(folder), (type, payload) -> Optional.of("ann"))
            .start();
    assertThatThrownBy(() -> event.toEventData(encrypting))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("unencrypted");
  }

  @Test
  void refusesAStreamIdThatCannotBeRouted() {
    for (String id : List.of("", "Order|\ud800")) {
      assertThatThrownBy(() -> actors(0).entityRef(id))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("stream id");
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.serialization;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.cql.Row;
import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.serialization.BinaryEventSerializer;
import io.holdfast.serialization.CompositeEventSerializer;
import io.holdfast.serialization.CompressingEventSerializer;
import io.holdfast.serialization.EncryptingEventSerializer;
import io.holdfast.serialization.EncryptionKeys;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEvent;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.serialization.TypedPayload;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.testkit.InMemoryEventStore;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.Supervision;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Events of several programs on one stream: what stands in their rows, and what each program reads.
 * About every second append crosses the network.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EvolvedEventsTest {
  record Placed(String item, String currency) {}

  record Shipped(String carrier) {}

  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final String LONG = "once upon a time ".repeat(200);

  private String keyspace;
  private TestCluster cluster;

  @BeforeAll
  void start() {
    keyspace = KEYSPACES.empty();
    cluster = TestCluster.start(CASSANDRA, keyspace, 2, "");
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private EventStore store(int node, EventSerializer serializer) {
    return EventStore.builder(cluster.node(node).system()).serializer(serializer).start();
  }

  private static EventSerializer today() {
    return JsonEventSerializer.lossless()
        .register(Shipped.class)
        .register("Placed", Placed.class, 2)
        .upcaster(
            "Placed",
            1,
            Set.of(),
            event -> List.of(event.next(event.object().put("currency", "EUR"))))
        .upcaster(
            "Sold",
            1,
            Set.of("Placed", "Shipped"),
            event ->
                List.of(
                    new JsonEvent("Placed", 1, event.payload()),
                    new JsonEvent("Shipped", 1, event.payload())))
        .upcaster("Viewed", 1, Set.of(), event -> List.of())
        .build();
  }

  private static String newStream() {
    return "stream-" + UUID.randomUUID();
  }

  private Row row(String stream, long version) {
    return CASSANDRA
        .session()
        .execute(
            "SELECT content_type, json, payload FROM %s.events WHERE persistence_id = ? AND partition_nr = 0 AND seq_nr = ?"
                .formatted(keyspace),
            stream,
            version)
        .one();
  }

  private static List<Object> payloads(ReadStreamResult read) {
    return read.events().stream().<Object>map(StreamDomainEvent::payload).toList();
  }

  @Test
  void keepsTheSchemaVersionInItsRowBesideReadableJson() {
    for (int node = 0; node < 2; node++) {
      String stream = newStream();
      EventStore store = store(node, today());
      get(store.append(AppendEventInput.of(stream, NewEvent.of(new Placed("Bücher", "SEK")))));
      Row row = row(stream, 1);
      assertThat(row.getString("content_type")).isEqualTo("application/json; schema=2");
      assertThat(row.getString("json")).isEqualTo("{\"item\":\"Bücher\",\"currency\":\"SEK\"}");
      assertThat(row.isNull("payload")).isTrue();
      assertThat(payloads(get(store(1 - node, today()).readStream(stream))))
          .containsExactly(new Placed("Bücher", "SEK"));
      EventStore older = store(node, JsonEventSerializer.lossless().register(Placed.class).build());
      assertThat(failure(older.readStream(stream), RejectedException.class))
          .hasMessageContaining("schema version 2")
          .hasMessageContaining("version 1 is registered");
      assertThat(get(cluster.store(node).readStream(stream)).events().get(0).payload())
          .isInstanceOf(JsonNode.class);
    }
  }

  @Test
  void countsStoredEventsWhereUpcastersSplitAndDrop() {
    String stream = newStream();
    get(
        cluster
            .store(0)
            .appendBatch(
                AppendBatchInput.of(
                    stream,
                    List.of(
                        NewEvent.of("Sold", Map.of("item", "book", "carrier", "bike")),
                        NewEvent.of("Viewed", Map.of()),
                        NewEvent.of("Viewed", Map.of()),
                        NewEvent.of("Placed", Map.of("item", "map"))))));
    EventStore store = store(1, today());
    ReadStreamOptions all = ReadStreamOptions.all();

    ReadStreamResult first = get(store.readStream(stream, all.limit(1)));
    assertThat(first.events())
        .extracting(StreamDomainEvent::type)
        .isEqualTo(List.of("Placed", "Shipped"));
    assertThat(first.events()).extracting(StreamDomainEvent::version).isEqualTo(List.of(1L, 1L));
    assertThat(first.events().get(0).id()).isNotEqualTo(first.events().get(1).id());
    assertThat(first.continueFrom()).hasValue(2);

    ReadStreamResult dropped = get(store.readStream(stream, all.fromVersion(2).limit(2)));
    assertThat(dropped.events()).isEmpty();
    assertThat(dropped.continueFrom()).hasValue(4);

    List<Object> whole =
        List.of(new Placed("book", "EUR"), new Shipped("bike"), new Placed("map", "EUR"));
    assertThat(payloads(get(store.readStream(stream)))).isEqualTo(whole);
    for (int limit = 0; limit <= 4; limit++) {
      ReadStreamOptions options = limit == 0 ? all : all.limit(limit);
      assertThat(
              get(
                  store
                      .streamEvents(stream, options)
                      .<Object>map(StreamDomainEvent::payload)
                      .runWith(Sink.seq(), cluster.node(1).system())))
          .isEqualTo(limit == 0 || limit == 4 ? whole : whole.subList(0, 2));
    }
  }

  @Test
  void leavesOutWhatCannotBeReadIfTheReaderSaysSo() {
    String stream = newStream();
    List<NewEvent<?>> events =
        List.of(
            NewEvent.of(new Placed("book", "SEK")),
            NewEvent.of(new Shipped("bike")),
            NewEvent.of(new Placed("map", "SEK")));
    get(store(0, today()).appendBatch(AppendBatchInput.of(stream, events)));
    EventStore older =
        store(
            1,
            JsonEventSerializer.lossless().register(Shipped.class).register(Placed.class).build());
    assertThat(
            get(
                older
                    .streamEvents(stream, ReadStreamOptions.all())
                    .<Object>map(StreamDomainEvent::payload)
                    .withAttributes(
                        ActorAttributes.withSupervisionStrategy(Supervision.getResumingDecider()))
                    .runWith(Sink.seq(), cluster.node(1).system())))
        .isEqualTo(List.of(new Shipped("bike")));
  }

  @Test
  void readsAStreamOfSeveralContentTypes() {
    EncryptionKeys keys =
        new EncryptionKeys() {
          @Override
          public Optional<String> keyIdFor(String type, Object payload) {
            return payload instanceof Shipped ? Optional.of("ключ \"1\"") : Optional.empty();
          }

          @Override
          public Optional<SecretKey> key(String keyId) {
            return keyId.equals("ключ \"1\"")
                ? Optional.of(new SecretKeySpec(new byte[32], "AES"))
                : Optional.empty();
          }
        };
    EventSerializer texts =
        BinaryEventSerializer.builder("text/plain")
            .register("Said", String.class, text -> text.getBytes(UTF_8), b -> new String(b, UTF_8))
            .build();
    EventSerializer serializer =
        EncryptingEventSerializer.aesSiv(
            CompressingEventSerializer.of(
                CompositeEventSerializer.of(today()).with("text/plain", texts)),
            keys);
    List<Object> written =
        List.of(new Placed("book", "SEK"), new Placed(LONG, "SEK"), "ä", new Shipped(LONG), "");
    String stream = newStream();
    IntStream.range(0, written.size())
        .forEach(i ->
            get(
                store(i % 2, serializer)
                    .append(AppendEventInput.of(stream, NewEvent.of(written.get(i))))));
    assertThat(payloads(get(store(0, serializer).readStream(stream)))).isEqualTo(written);
    assertThat(IntStream.rangeClosed(1, 5).mapToObj(i -> row(stream, i)))
        .extracting(row -> row.getString("content_type"))
        .containsExactly(
            "application/json; schema=2",
            "application/vnd.holdfast.gzip; content=\"application/json; schema=2\"",
            "text/plain",
            "application/vnd.holdfast.aes-siv; key=\"ключ \\\"1\\\"\";"
                + " content=\"application/vnd.holdfast.gzip; content=\\\"application/json\\\"\"",
            "text/plain");
    assertThat(IntStream.rangeClosed(1, 5).mapToObj(i -> row(stream, i).isNull("json")))
        .containsExactly(false, true, true, true, true);
  }

  private static final String GCM =
      "application/vnd.holdfast.aes-gcm; key=k1; content=\"application/json\"";

  record Noted(String text) {}

  /** One key, with the bytes 0 to 31. */
  private static final class OneKey implements EncryptionKeys {
    @Override
    public Optional<String> keyIdFor(String type, Object payload) {
      return payload instanceof Shipped ? Optional.empty() : Optional.of("k1");
    }

    @Override
    public Optional<SecretKey> key(String keyId) {
      byte[] bytes = new byte[32];
      IntStream.range(0, bytes.length).forEach(i -> bytes[i] = (byte) i);
      return Optional.of(new SecretKeySpec(bytes, "AES"));
    }
  }

  private static AppendBatchInput notes(String stream, String first, String last) {
    return AppendBatchInput.of(
        stream,
        List.of(
            NewEvent.of(new Noted(first)).withId("a"),
            NewEvent.of(new Shipped("bike")).withId("b"),
            NewEvent.of(new Noted(last)).withId("c")));
  }

  @Test
  void recognizesTheRetryOfAnAppendThatWasEncryptedWithAesGcm() {
    // The note "hello", as release 7e87b16 encrypted it.
    byte[] hello =
        HexFormat.of()
            .parseHex(
                "95a8c573bad0c66ccc05e080740e331e51749800693253af2232cbb609ff85d3dea1dfc44213735b2faf24d8");
    EventSerializer json = JsonEventSerializer.of(Noted.class, Shipped.class);
    EventSerializer former = writing(hello, json);
    String stream = newStream();
    get(store(0, former).appendBatch(notes(stream, "hello", "hello")));

    for (int node = 0; node < 2; node++) {
      EventStore store =
          store(
              node,
              CompositeEventSerializer.of(EncryptingEventSerializer.aesSiv(json, new OneKey())));
      for (ExpectedVersion expected : List.of(ExpectedVersion.noStream(), ExpectedVersion.any())) {
        List<StreamDomainEvent<?>> stored = get(store.readStream(stream)).events();
        assertThat(
                get(store.tryAppend(notes(stream, "hello", "hello").withExpectedVersion(expected))))
            .isEqualTo(new AppendOutcome.AlreadyAppended(stored, 3));
        assertThat(get(store.tryAppend(notes(stream, "hi", "hello").withExpectedVersion(expected))))
            .isInstanceOf(AppendOutcome.Conflict.class);
        assertThat(get(store.tryAppend(notes(stream, "hello", "hi").withExpectedVersion(expected))))
            .isInstanceOf(AppendOutcome.Conflict.class);
      }
      assertThat(get(store.getStreamVersion(stream))).isEqualTo(3);
    }
  }

  record Labelled(Set<String> labels) {}

  /** The set is read back in another order than it was written in. */
  @Test
  void recognizesSuchARetryIfThePayloadIsWrittenDifferentlyAfterItIsRead() {
    byte[] labels =
        HexFormat.of()
            .parseHex(
                "53bc086716c9f9903f5503dcbe71f31b5e3b6ab3cde4a529a8a11e4365360acf33ba98702668178cfea1963becfedc5f");
    EventSerializer json = JsonEventSerializer.of(Labelled.class);
    String stream = newStream();
    Function<List<String>, AppendEventInput<Labelled>> append =
        texts ->
            AppendEventInput.of(
                stream, NewEvent.of(new Labelled(new LinkedHashSet<>(texts))).withId("a"));
    get(store(0, writing(labels, json)).append(append.apply(List.of("y", "b"))));

    EventStore store = store(0, EncryptingEventSerializer.aesSiv(json, new OneKey()));
    assertThat(get(store.tryAppend(append.apply(List.of("y", "b")))))
        .isInstanceOf(AppendOutcome.AlreadyAppended.class);
    assertThat(get(store.tryAppend(append.apply(List.of("y", "c")))))
        .isInstanceOf(AppendOutcome.Conflict.class);
  }

  private static NewEvent<?> mapped(String id, Object value, String... names) {
    Map<String, Object> map = new LinkedHashMap<>();
    for (String name : names) {
      map.put(name, List.of(LONG, value));
    }
    return NewEvent.of("Mapped", Collections.unmodifiableMap(map)).withId(id);
  }

  private static AppendBatchInput maps(String stream, Object last, String... names) {
    return AppendBatchInput.of(stream, List.of(mapped("a", 1, names), mapped("b", last, names)));
  }

  /** A decorator of an application, which has only the methods that it must have. */
  private record Decorated(EventSerializer inner) implements EventSerializer {
    @Override
    public Optional<String> typeOf(Object payload) {
      return inner.typeOf(payload);
    }

    @Override
    public SerializedPayload serialize(String type, Object payload) {
      return inner.serialize(type, payload);
    }

    @Override
    public List<TypedPayload> deserialize(String type, SerializedPayload payload) {
      return inner.deserialize(type, payload);
    }
  }

  private List<EventStore> bothStores(EventSerializer serializer) {
    return List.of(
        InMemoryEventStore.builder().serializer(serializer).start(), store(0, serializer));
  }

  @Test
  void comparesARetryByItsMeaningUnderCompressionAndEncryption() {
    EventSerializer gzip = CompressingEventSerializer.of(JsonEventSerializer.of());
    EventSerializer both = EncryptingEventSerializer.aesSiv(gzip, new OneKey());
    for (EventSerializer serializer :
        List.of(gzip, CompositeEventSerializer.of(both), new Decorated(both))) {
      for (EventStore store : bothStores(serializer)) {
        String stream = newStream();
        get(store.appendBatch(maps(stream, 0.0, "x", "y")));
        for (ExpectedVersion expected :
            List.of(
                ExpectedVersion.any(),
                ExpectedVersion.exactly(0),
                ExpectedVersion.noneMatching(EventQuery.types("Mapped"), 0))) {
          assertThat(
                  get(store.tryAppend(maps(stream, 0.0, "y", "x").withExpectedVersion(expected))))
              .isInstanceOf(AppendOutcome.AlreadyAppended.class);
        }
        assertThat(get(store.tryAppend(AppendEventInput.of(stream, mapped("a", 1, "y", "x")))))
            .isInstanceOf(AppendOutcome.AlreadyAppended.class);
        assertThat(get(store.tryAppend(maps(stream, -0.0, "y", "x"))))
            .isInstanceOf(AppendOutcome.Conflict.class);

        String one = newStream();
        String other = newStream();
        get(store.appendAll(AppendToStreams.of(maps(one, 2, "x", "y"), maps(other, 2, "x", "y"))));
        AppendToStreams again =
            AppendToStreams.of(maps(one, 2, "y", "x"), maps(other, 2, "y", "x"));
        assertThat(get(store.appendAll(again)).values())
            .extracting(result -> result.currentVersion())
            .containsExactly(2L, 2L);
        AppendToStreams wrong =
            AppendToStreams.of(maps(one, 2, "y", "x"), maps(other, 3, "y", "x"));
        assertThat(get(store.tryAppendAll(wrong)).failure().orElseThrow().streamId())
            .isEqualTo(other);
      }
    }
  }

  record Measured(float weight, Set<Double> distances) {}

  @Test
  void recognizesARetryOfFractionsThatJava17HasWrittenWithOtherDigits() {
    String onJava17 = "{\"weight\":1.23456792E8,\"distances\":[1.9999999999999998E23,2.0]}";
    EventSerializer json = JsonEventSerializer.of(Measured.class);
    String stream = newStream();
    Function<Double, AppendEventInput<Measured>> append =
        distance ->
            AppendEventInput.of(
                stream, NewEvent.of(new Measured(1.2345679e8f, Set.of(2.0, distance))).withId("a"));
    SerializedPayload stored = SerializedPayload.json(1, ByteString.fromString(onJava17));
    get(store(0, writing(stored, json)).append(append.apply(2e23)));

    EventStore store = store(0, json);
    assertThat(get(store.tryAppend(append.apply(2e23))))
        .isInstanceOf(AppendOutcome.AlreadyAppended.class);
    assertThat(get(store.tryAppend(append.apply(Math.nextUp(2e23)))))
        .isInstanceOf(AppendOutcome.Conflict.class);
  }

  record Ranked(Set<String> labels, List<String> ranks) {}

  private static AppendEventInput<Ranked> ranked(String stream, String labels, String ranks) {
    Ranked ranked =
        new Ranked(new LinkedHashSet<>(List.of(labels.split(" "))), List.of(ranks.split(" ")));
    return AppendEventInput.of(stream, NewEvent.of(ranked).withId("a"));
  }

  @Test
  void knowsThatOnlyTheOrderOfASetMeansNothing() {
    for (EventStore store : bothStores(JsonEventSerializer.of(Ranked.class))) {
      String stream = newStream();
      get(store.append(ranked(stream, "a b", "c d")));
      assertThat(get(store.tryAppend(ranked(stream, "b a", "c d"))))
          .isInstanceOf(AppendOutcome.AlreadyAppended.class);
      assertThat(get(store.tryAppend(ranked(stream, "a b", "d c"))))
          .isInstanceOf(AppendOutcome.Conflict.class);
    }
  }

  @Test
  void takesNoOtherPayloadForARetryBecauseBothAreReadAlike() {
    for (EventStore store : bothStores(CompressingEventSerializer.of(today()))) {
      for (String type : List.of("Viewed", "Shipped")) {
        String stream = newStream();
        Function<String, AppendEventInput<?>> append =
            unread ->
                AppendEventInput.of(
                    stream, NewEvent.of(type, Map.of("carrier", LONG, "by", unread)).withId("a"));
        get(store.append(append.apply("ann")));
        assertThat(get(store.tryAppend(append.apply("bob"))))
            .isInstanceOf(AppendOutcome.Conflict.class);
      }
    }
  }

  static final class Voucher {
    private String code = "";
    private int length;

    public String getCode() {
      return code;
    }

    public void setCode(String code) {
      this.code = code;
      this.length = code.length();
    }
  }

  @Test
  void ignoresASnapshotOfAReleaseThatLacksAField() {
    EventStore store = store(0, JsonEventSerializer.of(Voucher.class, Placed.class, Shipped.class));
    String stream = newStream();
    get(store.append(AppendEventInput.of(stream, new Shipped("bike"))));
    StreamInfo info = get(store.getStreamInfo(stream));
    for (String type : List.of("Voucher", "Placed", "Shipped")) {
      CASSANDRA
          .session()
          .execute(
              "INSERT INTO %s.stream_snapshots (stream_id, first_version, name, schema_version, version, state_type, content_type, state) VALUES (?, 1, ?, 1, 1, ?, 'application/json', ?) USING TIMESTAMP 1"
                  .formatted(keyspace),
              stream,
              type,
              type,
              ByteBuffer.wrap("{\"code\":\"v\",\"item\":\"i\",\"carrier\":\"c\"}".getBytes(UTF_8)));
    }
    assertThat(get(store.readSnapshot(info, "Shipped", 1))).isPresent();
    assertThat(get(store.readSnapshot(info, "Placed", 1))).isEmpty();
    assertThat(get(store.readSnapshot(info, "Voucher", 1))).isEmpty();

    // Its field is derived, as is checked when it is saved again.
    Voucher voucher = new Voucher();
    voucher.setCode("abc");
    get(store.saveSnapshot(new StreamSnapshot<>(stream, "Voucher", 1, 1, 1, voucher)));
    assertThat(get(store.readSnapshot(info, "Voucher", 1)).orElseThrow().state())
        .isInstanceOfSatisfying(Voucher.class, read -> assertThat(read.length).isEqualTo(3));
  }

  /** Writes these bytes for each payload that {@link OneKey} encrypts. */
  private static EventSerializer writing(byte[] ciphertext, EventSerializer json) {
    return writing(new SerializedPayload(GCM, ByteString.fromArray(ciphertext)), json);
  }

  private static EventSerializer writing(SerializedPayload stored, EventSerializer json) {
    return new EventSerializer() {
      @Override
      public Optional<String> typeOf(Object payload) {
        return json.typeOf(payload);
      }

      @Override
      public SerializedPayload serialize(String type, Object payload) {
        return payload instanceof Shipped ? json.serialize(type, payload) : stored;
      }

      @Override
      public List<TypedPayload> deserialize(String type, SerializedPayload payload) {
        return json.deserialize(type, payload);
      }
    };
  }
}

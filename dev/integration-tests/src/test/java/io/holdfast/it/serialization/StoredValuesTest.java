// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.serialization;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.EventStoreBuilder;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.SerializerCheck;
import io.holdfast.eventstore.SerializerCheck.Finding;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.eventstore.UnreadableEventException;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.DecisionModel;
import io.holdfast.eventstore.decider.ModelDecider;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StateSnapshots;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.serialization.BinaryEventSerializer;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.Jackson3EventSerializer;
import io.holdfast.serialization.JsonEvent;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.MasterKey;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** No read changes a stored value. Each store stands for a node, perhaps of another build. */
@Tag("slow")
@Tag("store")
class StoredValuesTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final String STREAM = "Thing|1";

  private String keyspace;
  private TestCluster cluster;

  @BeforeEach
  void start() {
    keyspace = KEYSPACES.empty();
    cluster = TestCluster.start(CASSANDRA, keyspace, 1, "");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private EventStoreBuilder builder(EventSerializer serializer) {
    return EventStore.builder(cluster.node(0).system()).serializer(serializer);
  }

  private EventStore store(EventSerializer serializer) {
    return builder(serializer).start();
  }

  private static JsonEventSerializer.Builder named(String name, Class<?> type) {
    return JsonEventSerializer.lossless().register(name, type);
  }

  private static void append(EventStore store, String type, Object payload) {
    get(store.append(AppendEventInput.of(STREAM, type, payload)));
  }

  private static List<Object> payloads(EventStore store) {
    return get(store.readStream(STREAM)).events().stream()
        .<Object>map(event -> event.payload())
        .toList();
  }

  private List<Finding> findings(EventSerializer serializer) {
    return get(SerializerCheck.run(TestConfig.node(CASSANDRA, keyspace, ""), serializer))
        .findings();
  }

  private void assertUnreadable(EventSerializer serializer, String... parts) {
    assertThat(failure(store(serializer).readStream(STREAM), UnreadableEventException.class))
        .hasMessageContainingAll(parts);
    assertThat(findings(serializer).toString()).contains(parts);
  }

  private void assertRemedy(JsonEventSerializer.Builder remedy, Object expected) {
    assertThat(findings(remedy.build())).isEmpty();
    assertThat(payloads(store(remedy.build()))).containsExactly(expected);
  }

  record InCents(long cents) {}

  record Aliased(@JsonAlias("amount") long cents) {}

  @JsonIgnoreProperties("amount")
  record Replaced(long cents) {}

  @Test
  void aRenamedFieldIsUnreadableUntilItHasARemedy() {
    append(cluster.store(0), "Paid", Map.of("amount", 500));

    assertUnreadable(named("Paid", InCents.class).build(), "'amount'", "[cents]", "@JsonAlias");
    assertRemedy(named("Paid", Aliased.class), new Aliased(500));
    assertRemedy(named("Paid", Replaced.class), new Replaced(0));
    assertRemedy(
        JsonEventSerializer.lossless()
            .register("Paid", InCents.class, 2)
            .upcaster(
                "Paid",
                1,
                Set.of(),
                old -> {
                  old.object().set("cents", old.object().remove("amount"));
                  return List.of(old.next(old.payload()));
                }),
        new InCents(500));
  }

  record Exact(BigDecimal cents) {}

  @Test
  void aValueThatWouldChangeIsUnreadableUntilItHasARemedy() {
    EventSerializer whole =
        Jackson3EventSerializer.lossless().register("Paid", InCents.class).build();
    AppendEventInput<?> fraction = AppendEventInput.of(STREAM, "Paid", Map.of("cents", 12.99));
    assertThat(failure(store(whole).append(fraction), RejectedException.class))
        .hasMessageContaining("12.99");
    get(cluster.store(0).append(fraction));

    assertUnreadable(whole, "12.99", "'/cents'", "upcaster");
    assertRemedy(named("Paid", Exact.class), new Exact(new BigDecimal("12.99")));
    assertRemedy(
        JsonEventSerializer.lossless()
            .register("Paid", InCents.class, 2)
            .upcaster(
                "Paid",
                1,
                Set.of(),
                old -> {
                  long rounded = Math.round(old.object().get("cents").doubleValue());
                  return List.of(old.next(old.object().put("cents", rounded)));
                }),
        new InCents(13));
  }

  @Test
  void anEventThatIsNotJsonIsReadAsBytes() {
    EventSerializer texts =
        BinaryEventSerializer.builder("text/plain")
            .register("Said", String.class, text -> text.getBytes(UTF_8), b -> new String(b, UTF_8))
            .build();
    append(store(texts), "Said", "hi");

    assertThat(
            get(
                cluster
                    .store(0)
                    .readAll(FeedFilter.all(), FeedOffset.streamsFirst())
                    .runWith(Sink.seq(), cluster.node(0).system())))
        .<Object>map(item -> item.event().payload())
        .containsExactly((Object) "hi".getBytes(UTF_8));
    assertThat(findings(JsonEventSerializer.of())).map(Finding::lacksClass).containsExactly(true);
    assertThat(findings(texts)).isEmpty();
  }

  /** Each command is its own event. */
  private record Recording<S, E>(S initialState, BiFunction<S, E, S> step)
      implements StreamDecider<E, S, E> {
    @Override
    public List<E> decide(E command, S state) {
      return List.of(command);
    }

    @Override
    public S evolve(S state, E event) {
      return step.apply(state, event);
    }

    @Override
    public StatePolicy<S> statePolicy() {
      return StatePolicy.immutable();
    }
  }

  record Invited(Set<String> guests) {}

  private static String first(String before, Invited event) {
    return event.guests().iterator().next();
  }

  private static final class FirstGuest implements ModelDecider<Invited, String, Invited> {
    @Override
    public DecisionModel<String> model(Invited command) {
      return DecisionModel.of(
          EventQuery.all(), Invited.class, "", StoredValuesTest::first, StatePolicy.immutable());
    }

    @Override
    public List<Invited> decide(Invited command, String state) {
      return List.of(command);
    }

    @Override
    public Set<String> tags(Invited event) {
      return Set.of();
    }
  }

  @Test
  void theWritingNodeFoldsASetInTheOrderOfItsReaders() {
    var decider = new Recording<String, Invited>("", StoredValuesTest::first);
    EventStore writer = store(JsonEventSerializer.of(Invited.class));
    EventStore reader = store(Jackson3EventSerializer.of(Invited.class));
    Set<String> linked = new LinkedHashSet<>(List.of("zoe", "bob", "p"));
    Set<String> hashed = new HashSet<>(linked);
    assertThat(hashed).first().isEqualTo("p");

    for (var service :
        List.of(
            CommandService.of(writer, decider, Invited.class),
            CommandService.of(writer, new FirstGuest()))) {
      for (var guests : List.of(Map.entry(linked, "zoe"), Map.entry(hashed, "bob"))) {
        assertThat(get(service.handle(STREAM, new Invited(guests.getKey()))).state())
            .isEqualTo(get(CommandService.of(reader, decider, Invited.class).load(STREAM)).state())
            .isEqualTo(guests.getValue());
      }
    }
  }

  @Test
  void aRetryIsRecognizedWhateverTheOrderOfItsSet() {
    EventStore store = store(JsonEventSerializer.of(Invited.class));
    Set<String> guests = new LinkedHashSet<>(List.of("zoe", "bob", "p"));
    get(store.append(AppendEventInput.of(STREAM, NewEvent.of(new Invited(guests)).withId("a"))));

    for (Set<String> again : List.of(Set.copyOf(guests), new LinkedHashSet<>(guests).reversed())) {
      NewEvent<Invited> retry = NewEvent.of(new Invited(again)).withId("a");
      assertThat(get(store.tryAppend(AppendEventInput.of(STREAM, retry))))
          .isInstanceOf(AppendOutcome.AlreadyAppended.class);
    }
  }

  record Bid(long cents, String bidder) {}

  record Auction(SortedMap<Long, String> bids) {
    Auction with(Bid bid) {
      SortedMap<Long, String> more = new TreeMap<>(bids);
      more.put(bid.cents(), bid.bidder());
      return new Auction(more);
    }
  }

  /** Has the JSON of an {@link Auction}. Its snapshots are stored as earlier builds stored all. */
  record Unsorted(Map<Long, String> bids) {}

  record Renamed(Map<Long, String> offers) {}

  private static CommandService<Bid, Auction, Bid> auctions(
      EventStore store, Auction initial, int interval) {
    return CommandService.of(store, new Recording<Auction, Bid>(initial, Auction::with), Bid.class)
        .withSnapshots(StateSnapshots.of("auction", 1, Auction.class).withInterval(interval));
  }

  private static StreamSnapshot<?> snapshot(Object state) {
    return new StreamSnapshot<>(STREAM, "auction", 1, 1, 2, state);
  }

  @Test
  void aSnapshotNeverChangesTheOrderOfAState() {
    EventStore store = store(JsonEventSerializer.of(Bid.class, Auction.class));
    Auction descending = new Auction(new TreeMap<>(Comparator.reverseOrder()));
    get(auctions(store, descending, 100).handle(STREAM, new Bid(5, "low")));
    Auction state =
        get(auctions(store, descending, 100).handle(STREAM, new Bid(9, "high"))).state();

    assertThat(failure(store.saveSnapshot(snapshot(state)), RejectedException.class))
        .hasMessageContaining("the order of 'bids'");
    Map<Long, String> bids = Collections.unmodifiableMap(state.bids());
    for (Object earlier : List.of(new Unsorted(bids), new Renamed(bids))) {
      get(store(named("Auction", earlier.getClass()).build()).saveSnapshot(snapshot(earlier)));
      assertThat(get(auctions(store, descending, 2).load(STREAM)).state().bids().values())
          .containsExactly("high", "low");
    }
  }

  @Test
  void aStateInNaturalOrderGetsASnapshot() {
    EventStore store = store(JsonEventSerializer.of(Bid.class, Auction.class));
    var service = auctions(store, new Auction(new TreeMap<>()), 2);
    get(service.handle(STREAM, new Bid(10, "high")));
    Auction state = get(service.handle(STREAM, new Bid(9, "low"))).state();

    await()
        .until(() ->
            get(store.readSnapshot(get(store.getStreamInfo(STREAM)), "auction", 1))
                .equals(Optional.of(snapshot(state))));
  }

  record Joined(String id, String name) {}

  @Test
  void aMapInPlaceOfItsClassIsErased(@TempDir Path folder) throws IOException {
    String secret = Base64.getEncoder().encodeToString(new byte[32]);
    EventSerializer serializer =
        named("Joined", Joined.class)
            .upcaster(
                "Came",
                1,
                Set.of("Joined"),
                old -> List.of(new JsonEvent("Joined", 1, old.payload())))
            .build();
    EventStore store =
        builder(serializer)
            .encryption(
                MasterKey.ofFile(Files.writeString(folder.resolve("key"), secret)),
                (type, event) ->
                    event instanceof Joined one ? Optional.of(one.id()) : Optional.empty())
            .redaction((type, event) ->
                event instanceof Joined one
                    ? Optional.of(new Joined(one.id(), "-"))
                    : Optional.empty())
            .start();
    append(store, "Joined", Map.of("id", "7", "name", "Ann"));
    append(store, "Came", Map.of("id", "7", "name", "Ann"));
    assertThat(payloads(store)).containsOnly(new Joined("7", "Ann"));

    get(store.subjects().erase("7"));

    assertThat(payloads(store)).containsExactly(new Joined("7", "-"), new ErasedPayload("7"));
  }

  @Test
  void aMapCannotSkipTheUpcastersOfItsType() {
    EventStore store =
        store(
            JsonEventSerializer.lossless()
                .register("Paid", InCents.class, 2)
                .upcaster(
                    "Paid", 1, Set.of(), old -> List.of(old.next(old.object().put("cents", 1))))
                .build());

    assertThat(
            failure(
                store.append(AppendEventInput.of(STREAM, "Paid", Map.of())),
                RejectedException.class))
        .hasMessageContainingAll("2 schema versions", InCents.class.getName());
    append(store, "Paid", new InCents(5));
    assertThat(payloads(store)).containsExactly(new InCents(5));
  }
}

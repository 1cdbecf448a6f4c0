// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.storeddata;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.Blocking;
import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ListedStream;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.DecisionModel;
import io.holdfast.eventstore.decider.ModelDecider;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.fixtures.Guide;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.testkit.CassandraExtension;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The programs and commands of {@code docs/guide/changing-streams.md}. */
class ChangingStreamsGuideTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final String PAGE = "guide/changing-streams.md";

  static class Inventory {
    static Source<String, NotUsed> ids(ActorSystem<?> system, EventStore store, String entityType) {
      return ListedStream.all(system, store, Optional.empty())
          .filter(stream -> stream.streamId().startsWith(entityType + "|"))
          .mapAsync(8, stream -> store.getStreamInfo(stream.streamId()))
          .filter(StreamInfo::exists)
          .map(StreamInfo::streamId);
    }

    static CompletionStage<Long> count(ActorSystem<?> system, EventStore store, String entityType) {
      return ids(system, store, entityType).runFold(0L, (count, id) -> count + 1, system);
    }
  }

  static class Regrouping {
    static void copy(
        EventStore store, List<String> sources, Function<StreamDomainEvent<?>, String> targetOf) {
      Map<String, Long> versions = new HashMap<>();
      for (String source : sources) {
        Blocking.await(store.closeStream(source, ExpectedVersion.any()));
        for (StreamDomainEvent<?> event : Blocking.await(store.readStream(source)).events()) {
          if (event.payload() instanceof ErasedPayload)
            throw new IllegalStateException(event.id() + " is erased");
          Set<String> tags = new HashSet<>(event.tags());
          tags.removeIf(tag -> tag.startsWith("holdfast-"));
          String id = source + "/" + event.id();
          var copy =
              new NewEvent<>(
                  id,
                  event.type(),
                  event.payload(),
                  event.metadata().with("copiedfrom", source),
                  tags);
          String target = targetOf.apply(event);
          long version = versions.merge(target, 1L, Long::sum);
          Blocking.await(
              store.append(AppendEventInput.of(target, copy).withExpectedVersion(version - 1)));
        }
      }
    }
  }

  record Booked(String course, String room) {}

  static class Rooms {
    static DecisionModel<Integer> bookings(String room) {
      return DecisionModel.of(
          EventQuery.types(Booked.class),
          Booked.class,
          0,
          (count, event) -> event.room().equals(room) ? count + 1 : count,
          StatePolicy.immutable());
    }
  }

  /** A room takes one booking. */
  record OnePerRoom(Function<String, DecisionModel<Integer>> bookings)
      implements ModelDecider<Booked, Integer, Booked> {
    @Override
    public DecisionModel<Integer> model(Booked wish) {
      return bookings.apply(wish.room());
    }

    @Override
    public List<Booked> decide(Booked wish, Integer count) {
      if (count > 0) {
        throw new CommandRefusedException("the room is taken");
      }
      return List.of(wish);
    }

    @Override
    public Set<String> tags(Booked event) {
      return Set.of("room:" + event.room());
    }
  }

  private static final Booked MATHS = new Booked("maths", "a");
  private static final Booked ART = new Booked("art", "b");

  @Test
  void showsItsPrograms() {
    Guide.assertStandsIn(PAGE, Inventory.class, Regrouping.class, Rooms.class);
  }

  @Test
  @Tag("slow")
  @Tag("cli")
  void streamsAreRenamedSplitAndMergedAndGetANewRule(@TempDir Path folder) throws Exception {
    PageShell shell = new PageShell(PAGE, folder, KEYSPACES.empty());
    try (TestCluster cluster =
        TestCluster.start(
            CASSANDRA,
            shell.keyspace(),
            1,
            "",
            builder -> builder.serializer(JsonEventSerializer.of(Booked.class)))) {
      assertRenames(cluster.node(0).system(), cluster.store(0), shell);
      assertSplitsAndMerges(cluster.store(0));
      assertOnlyTheModelWithoutTheTagKeepsTheRule(cluster.store(0));
    }
  }

  private static void assertRenames(ActorSystem<?> system, EventStore store, PageShell shell)
      throws Exception {
    TypedStreams<Booked> baskets = store.streams("Basket", Booked.class);
    get(baskets.append("1", MATHS, ART));
    get(baskets.append("2", ART));
    get(store.streams("Baskets", Booked.class).append("3", ART));
    assertThat(get(Inventory.count(system, store, "Basket"))).isEqualTo(2);

    assertThat(shell.run(shell.block(0))).contains("Imported 3 events into 2 streams");
    assertThat(get(store.streams("Cart", Booked.class).read("1")).payloads())
        .containsExactly(MATHS, ART);
    assertThat(
            get(
                store
                    .readAll(FeedFilter.all(), FeedOffset.beginning())
                    .runWith(Sink.seq(), system)))
        .as("originals and copies")
        .hasSize(4 + 3);

    for (String id : get(Inventory.ids(system, store, "Basket").runWith(Sink.seq(), system))) {
      get(store.deleteStream(id, ExpectedVersion.any()));
    }
    assertThat(get(Inventory.count(system, store, "Basket"))).isZero();
    assertThat(get(Inventory.count(system, store, "Cart"))).isEqualTo(2);
  }

  private static void assertSplitsAndMerges(EventStore store) {
    TypedStreams<Booked> plans = store.streams("Plan", Booked.class);
    get(plans.append("all", MATHS, ART, MATHS));
    for (int run = 0; run < 2; run++) {
      Regrouping.copy(
          store, List.of("Plan|all"), event -> "Plan|" + event.payloadAs(Booked.class).room());
      Regrouping.copy(store, List.of("Plan|a", "Plan|b"), event -> "Plan|merged");
    }
    assertThat(get(plans.read("a")).payloads()).containsExactly(MATHS, MATHS);
    assertThat(get(plans.read("b")).payloads()).containsExactly(ART);
    assertThat(get(plans.read("merged")).payloads()).containsExactly(MATHS, MATHS, ART);
  }

  private static void assertOnlyTheModelWithoutTheTagKeepsTheRule(EventStore store) {
    get(store.streams("School", Booked.class).append("1", MATHS));
    Booked wish = new Booked("music", MATHS.room());
    var byType = CommandService.of(store, new OnePerRoom(Rooms::bookings));
    assertThatThrownBy(() -> Blocking.await(byType.handle("School|1", wish)))
        .isInstanceOf(CommandRefusedException.class);
    assertThat(get(byType.handle("School|1", ART)).events()).hasSize(1);

    var byTag =
        new OnePerRoom(room ->
            DecisionModel.of(
                EventQuery.types(Booked.class).withTags("room:" + room),
                Booked.class,
                0,
                (count, event) -> count + 1,
                StatePolicy.immutable()));
    assertThat(get(CommandService.of(store, byTag).handle("School|1", wish)).events()).hasSize(1);
  }
}

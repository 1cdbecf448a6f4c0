// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.erasure;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.EventStoreBuilder;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.eventstore.UnreadableEventException;
import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.eventstore.decider.CommandResult;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.DecisionModel;
import io.holdfast.eventstore.decider.ModelDecider;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StateSnapshots;
import io.holdfast.it.erasure.ErasureGuideTest.BookingEvent;
import io.holdfast.it.erasure.ErasureGuideTest.Bookings;
import io.holdfast.it.erasure.ErasureGuideTest.Guests;
import io.holdfast.it.erasure.ErasureGuideTest.Paid;
import io.holdfast.it.erasure.ErasureGuideTest.Placed;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.serialization.CompressingEventSerializer;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEvent;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.MasterKey;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Events after an erasure, with and without a redacted form, and the features next to that. */
class RedactionTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final EventSerializer JSON =
      JsonEventSerializer.lossless()
          .register(BookingEvent.class)
          .register("State", String.class)
          .build();

  private static final StateSnapshots<String> SNAPSHOTS =
      StateSnapshots.of("booking", 1, String.class).withInterval(1);

  private static TestCluster cluster;
  private static MasterKey masterKey;

  private final String guest = "guest; redacted=1+1\"" + UUID.randomUUID();
  private final String stream = "Booking|" + UUID.randomUUID();
  private final Placed placed = new Placed(guest, "Ann Lee", "101");
  private final Placed redacted = new Placed(guest, "", "101");
  private final EventStore store = redacting(JSON);
  private final EventStore withoutForms = encrypting(JSON).start();

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    String key = Base64.getEncoder().encodeToString(new byte[32]);
    masterKey = MasterKey.ofFile(Files.writeString(folder.resolve("key"), key));
    cluster = TestCluster.start(CASSANDRA, KEYSPACES.empty(), 1, "");
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static EventStoreBuilder plain(EventSerializer serializer) {
    return EventStore.builder(cluster.node(0).system()).serializer(serializer);
  }

  private static EventStoreBuilder encrypting(EventSerializer serializer) {
    return plain(serializer).encryption(masterKey, (type, payload) -> Guests.subjectOf(payload));
  }

  private static EventStore redacting(EventSerializer serializer) {
    return encrypting(serializer).redaction((type, payload) -> Guests.withoutName(payload)).start();
  }

  private AppendBatchInput batch(Object payload) {
    return AppendBatchInput.of(
        stream, List.of(NewEvent.of(payload).withId("first").withTags(Set.of("room"))));
  }

  private List<Object> payloads(EventStore reader) {
    return ErasureContract.payloads(reader, stream);
  }

  private CommandService<BookingEvent, String, BookingEvent> withSnapshots(Bookings decider) {
    return CommandService.of(store, decider, BookingEvent.class).withSnapshots(SNAPSHOTS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void recognizesARetryWhetherOrNotItHasTheForm(boolean isStoredWithForm) {
    get((isStoredWithForm ? store : withoutForms).appendBatch(batch(placed)));

    for (EventStore retrying : List.of(store, withoutForms)) {
      assertThat(get(retrying.tryAppend(batch(placed))))
          .isInstanceOf(AppendOutcome.AlreadyAppended.class);
      assertThat(get(retrying.tryAppend(batch(new Placed(guest, "Bob", "101")))))
          .isInstanceOf(AppendOutcome.Conflict.class);
      assertThat(payloads(retrying)).containsExactly(placed);
    }
  }

  @Test
  void upcastsTheFormOfATransactionsEventAndMarksEachPart() {
    get(
        store.appendAll(
            AppendToStreams.of(
                batch(placed),
                AppendBatchInput.of(stream + "b", List.of(NewEvent.of(new Paid(1)))))));
    EventStore later =
        encrypting(
                JsonEventSerializer.lossless()
                    .register("Booked", Placed.class)
                    .upcaster(
                        "Placed",
                        1,
                        Set.of("Booked"),
                        event ->
                            Collections.nCopies(2, new JsonEvent("Booked", 1, event.payload())))
                    .build())
            .start();
    get(later.subjects().erase(guest));

    var read =
        get(later.readStream(stream, ReadStreamOptions.all().matching(EventQuery.types("Booked"))));
    assertThat(read.events())
        .hasSize(2)
        .allMatch(part -> part.isRedacted() && part.payload().equals(redacted));
  }

  @Test
  void aModelMissesNoErasedEventOfAFormerType() {
    get(withoutForms.appendBatch(batch(placed)));
    EventStore later =
        encrypting(
                JsonEventSerializer.lossless()
                    .register("Booked", Placed.class)
                    .upcaster(
                        "Placed",
                        1,
                        Set.of("Booked"),
                        event -> List.of(new JsonEvent("Booked", 1, event.payload())))
                    .build())
            .start();
    get(later.subjects().erase(guest));
    var service =
        CommandService.of(
            later,
            new Deciding(
                _ ->
                    DecisionModel.of(
                        EventQuery.types(Placed.class),
                        BookingEvent.class,
                        "",
                        new Bookings()::evolve,
                        StatePolicy.immutable()),
                List.of()));

    failure(service.handle(stream, ""), UnreadableEventException.class);
  }

  private record Deciding(Function<String, DecisionModel<String>> models, List<BookingEvent> events)
      implements ModelDecider<String, String, BookingEvent> {
    @Override
    public DecisionModel<String> model(String command) {
      return models.apply(command);
    }

    @Override
    public List<BookingEvent> decide(String command, String state) {
      return events;
    }

    @Override
    public Set<String> tags(BookingEvent event) {
      return Set.of();
    }
  }

  /** A decider or a process makes such a payload from its redacted state. */
  @Test
  void takesAPayloadOfAnErasedSubjectOnlyIfItIsRedactedAlready() {
    get(store.appendBatch(batch(redacted)));
    get(store.subjects().erase(guest));

    assertThat(get(store.tryAppend(batch(redacted))))
        .isInstanceOf(AppendOutcome.AlreadyAppended.class);
    get(store.append(AppendEventInput.of(stream, redacted)));
    failure(store.append(AppendEventInput.of(stream, placed)), RejectedException.class);
    assertThat(payloads(store)).containsExactly(redacted, redacted);
  }

  @Test
  void compressesBothForms() {
    EventStore compressing = redacting(CompressingEventSerializer.of(JSON));
    String room = "é".repeat(20_000);
    get(compressing.appendBatch(batch(new Placed(guest, "Ann", room))));
    assertThat(payloads(compressing)).containsExactly(new Placed(guest, "Ann", room));

    get(compressing.subjects().erase(guest));
    assertThat(payloads(compressing)).containsExactly(new Placed(guest, "", room));
  }

  @Test
  void rejectsAFormThatIsNoCopyOfTheEvent() {
    Map<String, UnaryOperator<Object>> faults =
        Map.of(
            "the payload itself", payload -> payload,
            "a copy of the same class", payload -> new Paid(1),
            "IllegalStateException",
                payload -> {
                  throw new IllegalStateException(payload.toString());
                });
    faults.forEach((message, fault) -> {
      EventStore wrong =
          encrypting(JSON).redaction((type, payload) -> Optional.of(fault.apply(payload))).start();
      assertThat(failure(wrong.appendBatch(batch(placed)), RejectedException.class))
          .hasMessageContaining(message)
          .hasMessageNotContaining(placed.guestName());
    });
    assertThat(payloads(store)).isEmpty();
    assertThatThrownBy(() -> plain(JSON).redaction((type, payload) -> Optional.empty()).start())
        .hasMessageContaining("also call encryption");
  }

  private Optional<StreamSnapshot<?>> snapshot() {
    return get(store.readSnapshot(get(store.getStreamInfo(stream)), "booking.whole", 1));
  }

  @Test
  void replacesTheSnapshotAndAnswersARepeatedCommand() {
    get(withSnapshots(new Bookings()).handleOnce(stream, "place", placed));
    assertThat(await().until(this::snapshot, Optional::isPresent).orElseThrow().subject())
        .isEqualTo(guest);
    get(store.subjects().erase(guest));
    assertThat(snapshot()).isEmpty();

    assertThat(get(withSnapshots(new Bookings()).handleOnce(stream, "place", placed)).events())
        .map(StreamDomainEvent::payload)
        .containsExactly(redacted);
    get(store.append(AppendEventInput.of(stream, new Paid(1))));
    assertThat(get(withSnapshots(new Bookings()).load(stream)).state()).isEqualTo("PlacedPaid");
    assertThat(await().until(this::snapshot, Optional::isPresent).orElseThrow().subject()).isNull();
  }

  @Test
  void foldsAnEventWithoutAFormByItsType() {
    get(withoutForms.appendBatch(batch(placed)));
    get(store.subjects().erase(guest));
    Bookings byType =
        new Bookings() {
          @Override
          public String evolveErased(String state, String type) {
            return state + type;
          }
        };

    assertThat(payloads(store)).containsExactly(new ErasedPayload(guest));
    failure(withSnapshots(new Bookings()).load(stream), UnreadableEventException.class);
    assertThat(get(withSnapshots(byType).handle(stream, new Paid(1))).state())
        .isEqualTo("PlacedPaid");
  }

  private static String refuse(String state, String type) {
    throw new CommandRefusedException("lacks " + type + state);
  }

  @Test
  void refusesNewCommandsOnAStateThatHasLostAnEvent() {
    Bookings strict =
        new Bookings() {
          @Override
          public String evolveErased(String state, String type) {
            return refuse(state, type);
          }
        };
    get(withoutForms.appendBatch(batch(placed)));
    get(withSnapshots(strict).handleOnce(stream, "pay", new Paid(1)));
    get(store.subjects().erase(guest));

    for (int node = 0; node < 2; node++) {
      var service = withSnapshots(strict);
      failure(service.load(stream), CommandRefusedException.class);
      assertThat(get(service.tryHandle(stream, new Paid(2))))
          .isInstanceOf(CommandResult.Refused.class);
      assertThat(get(service.handleOnce(stream, "pay", new Paid(1))).events()).hasSize(1);
      var both =
          service.command(stream + "b", new Paid(1)).and(service.command(stream, new Paid(1)));
      assertThat(failure(both.commit(), CommandRefusedException.class)).hasMessage("lacks Placed");
    }
    assertThat(snapshot()).isEmpty();
  }

  @Test
  void refusesOnlyTheDecisionsOfASharedStreamThatNeedTheEvent() {
    get(withoutForms.appendBatch(batch(placed)));
    get(store.subjects().erase(guest));
    var service =
        CommandService.of(
            store,
            new Deciding(
                tag ->
                    DecisionModel.of(
                        EventQuery.tags(tag),
                        BookingEvent.class,
                        "",
                        new Bookings()::evolve,
                        StatePolicy.immutable(),
                        RedactionTest::refuse),
                List.of(new Paid(1))));

    failure(service.handle(stream, "room"), CommandRefusedException.class);
    assertThat(get(service.handle(stream, "other room")).events()).hasSize(1);
  }
}

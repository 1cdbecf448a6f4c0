// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.decider;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventSearch;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.eventstore.decider.CommandResult;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.decider.Seat.CourseOpened;
import io.holdfast.it.decider.Seat.SchoolEvent;
import io.holdfast.it.decider.Seat.StudentEnrolled;
import io.holdfast.it.fixtures.LoggedWarnings;
import io.holdfast.it.fixtures.OnBothStores;
import io.holdfast.it.fixtures.Wrapper;
import io.holdfast.serialization.BinaryEventSerializer;
import io.holdfast.serialization.CompositeEventSerializer;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEvent;
import io.holdfast.serialization.JsonEventSerializer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The types in queries and filters must be those of the serializer. */
class QueriedTypesTest extends OnBothStores {
  private static final EventSerializer JSON = JsonEventSerializer.of(SchoolEvent.class);

  private final String unique = "School" + UUID.randomUUID();
  private final String stream = unique + "|1";

  private CompletionStage<?> enrol(EventStore store, Seat seat) {
    return CommandService.of(store, seat).handle(stream, "ann");
  }

  private void assertOneSeat(EventStore store, Seat seat) {
    get(enrol(store, seat));
    failure(enrol(store, seat), CommandRefusedException.class);
  }

  private static EventSerializer renaming(String produces) {
    return JsonEventSerializer.lossless()
        .register(SchoolEvent.class)
        .upcaster(
            "Enrolled",
            1,
            Set.of(produces),
            old -> List.of(new JsonEvent("StudentEnrolled", 1, old.payload())))
        .build();
  }

  @ParameterizedTest
  @ValueSource(strings = {"Enrolled", "CourseOpened"})
  void aDecisionFailsIfATypeIsNeverReadAsItsClass(String type) {
    EventStore store = storeWith(JSON);
    Seat seat = new Seat(EventQuery.types(type));
    for (EventStore view :
        List.of(store, Wrapper.FORWARDING.around(store), Wrapper.PROXY.around(store))) {
      assertThat(failure(enrol(view, seat), RejectedException.class))
          .hasMessageContainingAll("'" + type + "'", "StudentEnrolled.class");
    }
    var seats = CommandService.of(store, seat);
    failure(
        seats.command(stream, "ann").and(seats.command(stream + "b", "ann")).commit(),
        RejectedException.class);
    assertThat(get(store.streamExists(stream))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(classes = {StudentEnrolled.class, SchoolEvent.class})
  void aQueryMayAlsoNameATypeWithoutAClass(Class<?> eventClass) {
    EventStore store = storeWith(JSON);
    EventQuery present = EventQuery.types("StudentEnrolled");
    try (LoggedWarnings log = new LoggedWarnings()) {
      for (EventQuery query :
          List.of(
              EventQuery.types("StudentEnrolled", unique).withTags("course:c1"),
              present.or(EventQuery.types(unique).withTags("course:c1")))) {
        String course = stream + UUID.randomUUID();
        var calls =
            Stream.of("ann", "bob", "cy")
                .map(student ->
                    CommandService.of(store, new Seat(query, eventClass))
                        .tryHandle(course, student))
                .toList();
        assertThat(calls.stream().map(call -> get(call) instanceof CommandResult.Accepted<?>))
            .containsExactlyInAnyOrder(true, false, false);
        assertThat(get(store.getStreamVersion(course))).isOne();
      }
      assertThat(log.containing("'" + unique + "'")).hasSize(1);
    }
  }

  @Test
  void aDecisionFailsIfATypeWithoutAClassMayStandForItsOwnEvent() {
    EventStore store = storeWith(JSON);
    EventQuery outdated = EventQuery.types("CourseOpened", "Enrolled").withTags("course:c1");
    for (EventQuery query :
        List.of(outdated, outdated.or(EventQuery.types("StudentEnrolled").withTags("student:s")))) {
      assertThat(failure(enrol(store, new Seat(query, SchoolEvent.class)), RejectedException.class))
          .hasMessageContainingAll("'Enrolled'", "StudentEnrolled");
    }
    assertThat(get(store.streamExists(stream))).isFalse();
  }

  @Test
  void aFormerNameSelectsOldAndNewEvents() {
    EventStore store = storeWith(renaming("StudentEnrolled"));
    Seat seat = new Seat(EventQuery.types("Enrolled"));
    assertOneSeat(store, seat);
    get(store.deleteStream(stream, ExpectedVersion.any()));
    get(store.append(AppendEventInput.of(stream, "Enrolled", Map.of("student", "bob"))));
    failure(enrol(store, seat), CommandRefusedException.class);
  }

  @Test
  void aClassSelectsItsRegisteredNameEverywhere() {
    EventStore store =
        storeWith(
            JsonEventSerializer.lossless()
                .register(unique, StudentEnrolled.class)
                .register(CourseOpened.class)
                .build());
    EventQuery enrolled = EventQuery.types(StudentEnrolled.class);
    get(store.append(AppendEventInput.of(stream, new CourseOpened("Logic"))));
    assertOneSeat(store, new Seat(enrolled.withTags("course:c1")));

    var both =
        get(store.readStream(
                stream, ReadStreamOptions.all().matching(EventQuery.types(SchoolEvent.class))))
            .events();
    assertThat(both).hasSize(2);
    StreamDomainEvent<?> event = both.get(1);
    assertThat(
            get(
                store
                    .streamEvents(stream, ReadStreamOptions.all().matching(enrolled))
                    .runWith(Sink.seq(), system())))
        .containsExactly(event);
    conditionalAppends(store, enrolled).forEach(call -> failure(call, ConcurrencyException.class));

    FeedFilter filter = FeedFilter.all().eventType(StudentEnrolled.class);
    assertThat(
            get(store.readAll(filter, FeedOffset.beginning()).runWith(Sink.head(), system()))
                .event())
        .isEqualTo(event);
    var search =
        EventSearch.between(both.get(0).recordedAt(), event.recordedAt().plusSeconds(1))
            .type(StudentEnrolled.class);
    assertThat(
            get(search.pages(store).mapConcat(page -> page.events()).runWith(Sink.seq(), system())))
        .containsExactly(event);
    CompletableFuture<StreamDomainEvent<?>> first = new CompletableFuture<>();
    var subscription =
        DurableSubscription.named(unique)
            .filter(filter)
            .start(store, item -> completedFuture(first.complete(item.event())));
    assertThat(get(first)).isEqualTo(event);
    get(subscription.stop());
  }

  private List<CompletionStage<?>> conditionalAppends(EventStore store, EventQuery query) {
    ExpectedVersion none = ExpectedVersion.noneMatching(query, 0);
    var batch =
        AppendBatchInput.of(stream, List.of(NewEvent.of(new StudentEnrolled("bob"))))
            .withExpectedVersion(none);
    return List.of(
        store.appendBatch(batch),
        store.appendAll(AppendToStreams.of(batch)),
        store.appendAll(AppendToStreams.of().checking(stream, none)));
  }

  @Test
  void anUnregisteredClassIsRejectedEverywhere() {
    EventStore store = storeWith(renaming("StudentEnrolled"));
    EventQuery query = EventQuery.types(StudentEnrolled.class, Seat.class);
    FeedFilter filter = FeedFilter.all().eventType(StudentEnrolled.class, Seat.class);
    List<CompletionStage<?>> calls = new ArrayList<>(conditionalAppends(store, query));
    calls.add(enrol(store, new Seat(query)));
    calls.add(store.readStream(stream, ReadStreamOptions.all().matching(query)));
    calls.add(store.streamEvents(stream, ReadStreamOptions.all().matching(query)).run(system()));
    calls.add(store.subscribeAll(filter, FeedOffset.beginning()).run(system()));
    calls.add(store.findLatest(filter, Instant.MAX, 1));
    calls.add(EventSearch.between(Instant.EPOCH, Instant.now()).type(Seat.class).readPage(store));
    assertThat(calls)
        .allSatisfy(call ->
            assertThat(failure(call, RejectedException.class))
                .hasMessageContainingAll("decider.Seat,", "register"));
    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            DurableSubscription.named(unique)
                .filter(filter)
                .start(store, event -> completedFuture(event)))
        .withMessageContaining("decider.Seat,");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> filter.eventType(SchoolEvent.class))
        .withMessageContaining("only once");
    assertThat(get(store.streamExists(stream))).isFalse();
  }

  @Test
  void combinedSerializersKnowTheirClasses() {
    EventSerializer binary =
        BinaryEventSerializer.builder("text/plain")
            .register(
                "Seated",
                StudentEnrolled.class,
                event -> new byte[1],
                bytes -> new StudentEnrolled("ann"))
            .build();
    EventStore store =
        storeWith(CompositeEventSerializer.of(JsonEventSerializer.of()).with("text/plain", binary));
    failure(enrol(store, new Seat(EventQuery.types("StudentEnrolled"))), RejectedException.class);
    assertOneSeat(store, new Seat(EventQuery.types(StudentEnrolled.class)));
  }

  @Test
  void aModelOfTreesTakesUnregisteredTypes() {
    EventStore store = storeWith(JSON);
    get(store.append(AppendEventInput.of(stream, "Imported", Map.of("student", "bob"))));
    for (Class<?> tree : List.of(Object.class, JsonNode.class, ObjectNode.class)) {
      failure(
          enrol(store, new Seat(EventQuery.types("Imported"), tree)),
          CommandRefusedException.class);
    }
  }

  @Test
  void aSubscriptionWarnsOfAnUnknownType() {
    try (LoggedWarnings log = new LoggedWarnings()) {
      DurableSubscription subscription =
          DurableSubscription.named(unique)
              .filter(FeedFilter.all().eventType("Enrolled", "CourseOpened", "Opened"))
              .start(storeWith(renaming("StudentEnrolled")), event -> completedFuture(event));
      get(subscription.started());
      get(subscription.stop());
      assertThat(log.containing(unique)).singleElement().asString().contains("'Opened'");
    }
  }

  @Test
  void aTypedSubscriptionIsRefusedForATypeThatItCouldNeverHandle() {
    EventStore store = storeWith(renaming("StudentEnrolled"));
    var seminars = store.streams("Seminar", StudentEnrolled.class);
    assertThatThrownBy(() ->
            DurableSubscription.named(unique)
                .filter(FeedFilter.all().eventType("StudentEnrolled", "Enroled"))
                .start(seminars, event -> completedFuture(event)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(unique, "'Enroled'", "FeedFilter.eventType");

    DurableSubscription formerAndOtherTypes =
        DurableSubscription.named(unique)
            .filter(FeedFilter.all().eventType("Enrolled", "CourseOpened"))
            .start(seminars, event -> completedFuture(event));
    get(get(formerAndOtherTypes.started()).stop());
  }

  @Test
  void aSubscriptionWarnsOfAMisspeltEntityType() {
    EventStore store = storeWith(JSON);
    String right = store.streams("Seminar", StudentEnrolled.class).entityType();
    FeedFilter filter =
        FeedFilter.all()
            .entityType("Seminars")
            .category(right, "seminar", "Semianr", "Seminar2", "Invoice");
    try (LoggedWarnings log = new LoggedWarnings()) {
      DurableSubscription subscription =
          DurableSubscription.named(unique)
              .filter(filter)
              .start(store, event -> completedFuture(event));
      get(subscription.started());
      get(subscription.stop());
      assertThat(log.containing(unique))
          .satisfiesExactlyInAnyOrder(
              swapped -> assertThat(swapped).contains("'Semianr'", "[Seminar]"),
              first -> assertThat(first).contains("'Seminars'", "[Seminar]"),
              second -> assertThat(second).contains("'seminar'", "[Seminar]"));
    }
  }

  @Test
  void aConditionWarnsOnceOfAnUnknownType() {
    EventStore store = storeWith(JSON);
    var input =
        AppendEventInput.of(stream, new StudentEnrolled("ann"))
            .withExpectedVersion(ExpectedVersion.noneMatching(EventQuery.types(unique), 0));
    try (LoggedWarnings log = new LoggedWarnings()) {
      get(store.append(input));
      get(store.append(input));
      assertThat(log.containing(unique)).hasSize(1);
    }
  }

  @Test
  void aSerializerWarnsIfAnUpcasterDeclaresAnUnknownType() {
    try (LoggedWarnings log = new LoggedWarnings()) {
      renaming("StudentEnrolled");
      renaming(unique);
      assertThat(log.containing("upcaster of 'Enrolled'"))
          .singleElement()
          .asString()
          .contains(unique);
    }
  }

  @Test
  void aServiceWarnsOnceIfAModelMissesTheTagsOfItsEvents() {
    EventStore store =
        storeWith(JsonEventSerializer.lossless().register(unique, StudentEnrolled.class).build());
    try (LoggedWarnings log = new LoggedWarnings()) {
      assertOneSeat(store, new Seat(EventQuery.types(unique).withTags("course:c1")));
      Seat misspelled = new Seat(EventQuery.types(unique).withTags("course-c1"));
      get(enrol(store, misspelled));
      get(enrol(store, misspelled));
      assertThat(log.containing(unique))
          .singleElement()
          .asString()
          .contains("course-c1", "course:c1");
    }
  }
}

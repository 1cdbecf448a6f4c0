// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.contract;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Events are stored once, however often they are appended with the same ids. */
interface RepeatedAppendsContract extends StoreUnderTest {
  @Test
  default void answersARepeatedAppendWithTheOriginalEvents() {
    EventMetadata first = EventMetadata.empty().withUserId("first");
    AppendBatchInput input =
        AppendBatchInput.of(
                streamId(), List.of(event("a").withMetadata(first), event("b").withMetadata(first)))
            .withExpectedVersion(0);
    AppendBatchResult original = get(store().appendBatch(input));
    fill(3);
    clock().advance(Duration.ofDays(400));

    List<NewEvent<String>> again =
        events("a", "b").stream()
            .map(event -> event.withMetadata(EventMetadata.empty().withUserId("second")))
            .toList();
    for (ExpectedVersion expected :
        List.of(ExpectedVersion.exactly(0), ExpectedVersion.noStream())) {
      AppendOutcome repeated =
          get(
              store()
                  .tryAppend(AppendBatchInput.of(streamId(), again).withExpectedVersion(expected)));
      assertThat(repeated).isEqualTo(new AppendOutcome.AlreadyAppended(original.events(), 2));
      forget(streamId());
    }
    assertThat(
            get(store().append(AppendEventInput.of(streamId(), event("a")).withExpectedVersion(0))))
        .satisfies(result -> {
          assertThat(result.event()).isEqualTo(original.events().get(0));
          assertThat(result.currentVersion()).isEqualTo(1);
        });
    assertThat(ids()).containsExactly("a", "b", "e1", "e2", "e3");
  }

  @Test
  default void answersARepeatedAppendToAnyVersionWithinTheWindow() {
    assertThat(tryAppend(ExpectedVersion.any(), "a", "b"))
        .isInstanceOf(AppendOutcome.Appended.class);
    clock().advance(APPEND_TIMEOUT.multipliedBy(2).plusMillis(1));
    for (int i = 0; i < WINDOW - 2; i++) {
      assertThat(tryAppend(ExpectedVersion.any(), "more-" + i))
          .isInstanceOf(AppendOutcome.Appended.class);
    }
    for (ExpectedVersion expected :
        List.of(ExpectedVersion.any(), ExpectedVersion.streamExists())) {
      assertThat(storedVersions(tryAppend(expected, "a", "b"), AppendOutcome.AlreadyAppended.class))
          .containsExactly(1L, 2L);
      forget(streamId());
      assertThat(storedVersions(tryAppend(expected, "a", "b"), AppendOutcome.AlreadyAppended.class))
          .containsExactly(1L, 2L);
    }
    assertThat(get(store().getStreamVersion(streamId()))).isEqualTo(WINDOW);
  }

  @Test
  default void knowsTheIdsOfAllEventsWithinTwiceTheAppendTimeout() {
    tryAppend(ExpectedVersion.any(), "a");
    clock().advance(APPEND_TIMEOUT.multipliedBy(2));
    fill(3 * WINDOW);
    assertThat(tryAppend(ExpectedVersion.any(), "a"))
        .isInstanceOf(AppendOutcome.AlreadyAppended.class);
    forget(streamId());
    assertThat(tryAppend(ExpectedVersion.any(), "a"))
        .isInstanceOf(AppendOutcome.AlreadyAppended.class);

    clock().advance(Duration.ofMillis(1));
    tryAppend(ExpectedVersion.any(), "later");
    assertThat(tryAppend(ExpectedVersion.any(), "a")).isInstanceOf(AppendOutcome.Appended.class);
  }

  @Test
  default void refusesTheSameIdWithAnotherPayloadOrType() {
    fill(1);
    for (ExpectedVersion expected :
        List.of(ExpectedVersion.exactly(0), ExpectedVersion.any(), ExpectedVersion.noStream())) {
      for (NewEvent<?> other :
          List.of(
              NewEvent.of("Told", "another payload").withId("e1"),
              NewEvent.of("Other", 1).withId("e1"))) {
        AppendOutcome outcome =
            get(
                store()
                    .tryAppend(
                        AppendEventInput.of(streamId(), other).withExpectedVersion(expected)));
        assertThat(conflict(outcome))
            .hasMessageContaining("'e1'")
            .hasMessageContaining("version 1")
            .hasMessageContaining("another type or payload")
            .hasMessageNotContaining("at any version");
      }
    }
    assertThat(ids()).containsExactly("e1");
  }

  @Test
  default void knowsAPayloadWhoseNamesStandInAnotherOrder() {
    Map<String, Object> payload = new LinkedHashMap<>();
    payload.put("a", Map.of("x", 1, "y", List.of(1, 2)));
    payload.put("b", new BigDecimal("1.50"));
    Map<String, Object> again = new LinkedHashMap<>();
    again.put("b", payload.get("b"));
    again.put("a", payload.get("a"));
    Map<String, Object> other = Map.of("a", Map.of("x", 1, "y", List.of(2, 1)), "b", 1.5);
    get(
        store()
            .append(AppendEventInput.of(streamId(), NewEvent.of("Mapped", payload).withId("e"))));
    assertThat(
            get(
                store()
                    .tryAppend(
                        AppendEventInput.of(streamId(), NewEvent.of("Mapped", again).withId("e")))))
        .isInstanceOf(AppendOutcome.AlreadyAppended.class);
    conflict(
        get(
            store()
                .tryAppend(
                    AppendEventInput.of(streamId(), NewEvent.of("Mapped", other).withId("e")))));
    forget(streamId());
    assertThat(
            get(
                store()
                    .tryAppend(
                        AppendEventInput.of(streamId(), NewEvent.of("Mapped", again).withId("e"))
                            .withExpectedVersion(0))))
        .isInstanceOf(AppendOutcome.AlreadyAppended.class);
  }

  @Test
  default void refusesABatchOfWhichAPartIsStored() {
    fill(2);
    for (ExpectedVersion expected :
        List.of(ExpectedVersion.exactly(0), ExpectedVersion.any(), ExpectedVersion.noStream())) {
      assertThat(conflict(tryAppend(expected, "e1", "e2", "new")))
          .hasMessageContaining("2 of the 3 events");
      assertThat(conflict(tryAppend(expected, "e1", "new"))).hasMessageContaining("1 of the 2");
      conflict(tryAppend(expected, "new", "e1"));
      conflict(tryAppend(expected, "e2", "e1"));
    }
    conflict(tryAppend(ExpectedVersion.exactly(1), "e2", "new"));
    assertThat(ids()).containsExactly("e1", "e2");
  }

  @Test
  default void doesNotStoreAnIdAgainAtTheExpectedVersion() {
    fill(3);
    assertThat(conflict(tryAppend(ExpectedVersion.exactly(3), "e2")))
        .hasMessageContaining("'e2'")
        .hasMessageContaining("version 2");
    conflict(tryAppend(ExpectedVersion.exactly(3), "new", "e3"));
    forget(streamId());
    conflict(tryAppend(ExpectedVersion.exactly(3), "e1", "e2", "e3"));
    assertThat(ids()).containsExactly("e1", "e2", "e3");
  }

  @Test
  default void rejectsABatchWithOneIdTwice() {
    assertThat(tryAppend(ExpectedVersion.any(), "a", "b", "a"))
        .isInstanceOfSatisfying(
            AppendOutcome.Rejected.class,
            rejected -> assertThat(rejected.exception()).hasMessageContaining("'a'"));
    assertThat(get(store().streamExists(streamId()))).isFalse();
  }

  @Test
  default void storesConcurrentRepetitionsOnce() {
    List<CompletionStage<AppendOutcome>> outcomes =
        IntStream.range(0, 20)
            .mapToObj(i -> store().tryAppend(AppendBatchInput.of(streamId(), events("a", "b"))))
            .toList();
    assertThat(outcomes.stream().map(outcome -> get(outcome)).toList())
        .allMatch(AppendOutcome.Stored.class::isInstance)
        .filteredOn(AppendOutcome.Appended.class::isInstance)
        .hasSize(1);
    assertThat(ids()).containsExactly("a", "b");
  }

  /** The limits are too short for a real store, at first. */
  @Test
  default void storesAnAppendOnceThatIsRepeatedAfterItsTimeLimit() {
    AppendBatchInput input = AppendBatchInput.of(streamId(), events("a", "b"));
    for (int millis = 1; millis < 100; millis *= 2) {
      assertThat(get(store().withTimeout(Duration.ofMillis(millis)).tryAppend(input)))
          .isInstanceOfAny(
              AppendOutcome.Stored.class,
              AppendOutcome.Unknown.class,
              AppendOutcome.Unavailable.class);
    }
    assertThat(storedVersions(get(store().tryAppend(input)), AppendOutcome.Stored.class))
        .containsExactly(1L, 2L);
    assertThat(ids()).containsExactly("a", "b");
  }

  @Test
  default void storesAnAppendWhoseStageWasCancelled() {
    store().append(AppendEventInput.of(streamId(), event("a"))).toCompletableFuture().cancel(true);
    await().untilAsserted(() -> assertThat(ids()).containsExactly("a"));
  }

  @Test
  default void keepsTheSignOfZeroInMetadata() {
    EventMetadata metadata = EventMetadata.empty().with("zero", -0.0);
    appendIf(ExpectedVersion.any(), event("a").withMetadata(metadata));
    assertThat(read().events().get(0).metadata().entries()).containsEntry("zero", -0.0);
  }
}

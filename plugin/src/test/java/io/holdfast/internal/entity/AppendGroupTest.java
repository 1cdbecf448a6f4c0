// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.criteria.Truncation;
import io.holdfast.internal.settings.BatchSettings;
import io.holdfast.serialization.RecordedEvent;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AppendGroupTest {
  private static final long NOW = 77;
  private static final EventStoreSettings SETTINGS = TestSettings.of(4, 10_000);
  private static final StreamReply.Unknown UNKNOWN = new StreamReply.Unknown("no answer");

  private static final AppendGroup.Comparison NO_COMPARISON =
      (append, compare, version) -> {
        throw new AssertionError(append);
      };

  private final PendingCommands pending =
      new PendingCommands(100, 1_000_000, "holdfast.event-store");
  private Answers answers;
  private StreamState state =
      new StreamState(SETTINGS, 0, 0, StreamProperties.NONE, Truncation.NONE);

  @BeforeEach
  void start() {
    answers = new Answers();
  }

  @AfterEach
  void stop() throws Exception {
    answers.stop();
  }

  private AppendGroup group(PendingAppend... appends) {
    return group(TestSettings.of(10, 10_000_000), 0, appends);
  }

  private AppendGroup group(long version, PendingAppend... appends) {
    return group(SETTINGS, version, appends);
  }

  private AppendGroup group(EventStoreSettings settings, long version, PendingAppend... appends) {
    for (PendingAppend append : appends) {
      assertThat(pending.offer(append)).isEmpty();
    }
    state = new StreamState(SETTINGS, version, 0, StreamProperties.NONE, Truncation.NONE);
    return take(settings);
  }

  private AppendGroup take(EventStoreSettings settings) {
    return AppendGroup.take(pending, state, NOW, append -> true, NO_COMPARISON, settings);
  }

  private static List<String> ids(AppendGroup group) {
    return group.events().stream().map(event -> event.data().id()).toList();
  }

  @Test
  void checksEachAppendAgainstTheVersionThatThoseBeforeItLeave() throws Exception {
    AppendGroup group =
        group(
            TestSettings.of(10, 10_000),
            7,
            answers.append("a", 1, 7),
            answers.append("b", 2, 8),
            answers.append("c", 1),
            answers.append("d", 1, 10));
    assertThat(ids(group)).containsExactly("a-1", "b-1", "b-2", "c-1");
    assertThat(group.events()).extracting(RecordedEvent::timestampMillis).containsOnly(NOW);
    assertThat(group.baseVersion()).isEqualTo(7);
    assertThat(state.version()).isEqualTo(11);
    group.succeed();
    assertThat(answers.next(4))
        .containsExactly(
            "a appended 8 at 77", "b appended 10 at 77", "c appended 11 at 77", "d conflict 10/11");
    assertThat(pending.isEmpty()).isTrue();
  }

  @Test
  void takesNoMoreEventsThanABatchHolds() throws Exception {
    AppendGroup group =
        group(0, answers.append("a", 2), answers.append("b", 2), answers.append("c", 1));
    assertThat(ids(group)).containsExactly("a-1", "a-2", "b-1", "b-2");
    AppendGroup rest = take(SETTINGS);
    assertThat(ids(rest)).containsExactly("c-1");
    assertThat(rest.baseVersion()).isEqualTo(4);
    group.succeed();
    rest.succeed();
    assertThat(answers.next(3))
        .containsExactly("a appended 2 at 77", "b appended 4 at 77", "c appended 5 at 77");
  }

  @Test
  void takesNoMoreBytesThanAWriteHolds() {
    AppendGroup group =
        group(
            TestSettings.of(100, 500),
            0,
            answers.append("a", 1),
            answers.append("b", 1),
            answers.append("c", 1));
    assertThat(ids(group)).containsExactly("a-1", "b-1");
    assertThat(pending.isEmpty()).isFalse();
  }

  @Test
  void takesNoMoreTagsThanTheLogHasRoomFor() {
    String tag = "x".repeat(BatchSettings.MAX_LOGGED_BYTES / 4 - 14);
    AppendGroup group =
        group(
            answers.appendWithTags("a", "1" + tag.substring(1)),
            answers.appendWithTags("b", "2" + tag.substring(1)),
            answers.appendWithTags("c", "3"));
    assertThat(ids(group)).containsExactly("a-1", "b-1");
  }

  /** Otherwise the journal would reject all appends of the group. */
  @Test
  void takesNoMoreTypesThanTheLogHasRoomFor() {
    String type = "x".repeat(BatchSettings.MAX_LOGGED_BYTES / 4 - 5);
    AppendGroup group =
        group(
            answers.appendOfType("a", "1" + type.substring(1)),
            answers.appendOfType("b", "2" + type.substring(1)),
            answers.appendOfType("c", "3"));
    assertThat(ids(group)).containsExactly("a-1", "b-1");
  }

  @Test
  void takesOneAppendHoweverLarge() {
    assertThat(ids(group(0, answers.append("a", 6)))).hasSize(6);
  }

  @Test
  void keepsTheOrderOfArrivalWhereALaterAppendWouldFit() {
    AppendGroup group =
        group(0, answers.append("a", 2), answers.append("b", 3), answers.append("c", 1));
    assertThat(ids(group)).containsExactly("a-1", "a-2");
  }

  @Test
  void knowsTheIdsOfANewStreamWhoseFirstAppendHadItsOwn() {
    AppendGroup group =
        group(0, answers.appendWithOwnIds("a", 1), answers.appendWithOwnIds("b", 1));
    assertThat(ids(group)).containsExactly("a-1", "b-1");
    assertThat(state.needsRecentIds(ExpectedVersion.any(), false)).isFalse();
  }

  @Test
  void looksForDrawnIdsWhereARetryMayHaveOvertakenThem() {
    assertThat(ids(group(5, answers.appendWithoutStamp("a", 1)))).isEmpty();
    assertThat(pending.isEmpty()).isFalse();
  }

  @Test
  void leavesWhatNeedsIdsThatAreNotKnown() {
    AppendGroup group = group(0, answers.append("a", 1), answers.appendWithOwnIds("b", 1));
    assertThat(ids(group)).containsExactly("a-1");
    assertThat(pending.isEmpty()).isFalse();
    assertThat(state.needsRecentIds(ExpectedVersion.any(), false)).isTrue();
    assertThat(state.needsRecentIds(ExpectedVersion.any(), true)).isFalse();
  }

  @Test
  void answersNoConflictWithAVersionThatIsNotConfirmed() throws Exception {
    AppendGroup group = group(3, answers.append("a", 1, 2), answers.append("b", 1, 3));
    assertThat(ids(group)).containsExactly("b-1");
    group.fail(UNKNOWN);
    assertThat(answers.next(2)).containsExactly("a Unavailable", "b Unknown");
  }

  @Test
  void answersNothingThatRestsOnAWriteThatFailed() throws Exception {
    AppendGroup group =
        group(
            3,
            answers.append("a", 1, 3),
            answers.append("b", 1, 3),
            answers.append("c", 0),
            answers.append("d", 1));
    assertThat(ids(group)).containsExactly("a-1", "d-1");
    group.fail(UNKNOWN);
    assertThat(answers.next(4))
        .containsExactly("a Unknown", "b Unavailable", "c Unavailable", "d Unknown");
  }

  @Test
  void answersConflictsBehindTheWriteWithTheVersionThatItMade() throws Exception {
    group(3, answers.append("a", 1, 3), answers.append("b", 1, 3), answers.append("c", 0))
        .succeed();
    assertThat(answers.next(3))
        .containsExactly("a appended 4 at 77", "b conflict 3/4", "c appended 4 at 77");
  }

  private static ExpectedVersion noneTagged(String tag, long after) {
    return ExpectedVersion.noneMatching(EventQuery.tags(tag), after);
  }

  private AppendGroup groupWithConditions() {
    return group(
        TestSettings.of(10, 10_000),
        7,
        answers.appendWithTags("a", noneTagged("x", 7), "x"),
        answers.appendWithTags("b", noneTagged("x", 7), "x"),
        answers.appendWithTags("c", noneTagged("y", 7), "y"),
        answers.appendWithTags("d", noneTagged("x", 8), "x"));
  }

  @Test
  void checksConditionsAgainstTheEventsBeforeThemInTheGroup() throws Exception {
    AppendGroup group = groupWithConditions();
    assertThat(ids(group)).containsExactly("a-1", "c-1", "d-1");
    group.succeed();
    assertThat(answers.next(4))
        .containsExactly(
            "a appended 8 at 77",
            "b conflict: event 8 of type 'type' matches, with the id 'a-1'",
            "c appended 9 at 77",
            "d appended 10 at 77");
  }

  @Test
  void answersNoConflictWithAnEventThatMayNotBeStored() throws Exception {
    groupWithConditions().fail(UNKNOWN);
    assertThat(answers.next(4))
        .containsExactly("a Unknown", "b Unavailable", "c Unknown", "d Unknown");
  }

  /** Storage does not have the events of the group yet. */
  @Test
  void leavesAConditionThatNeedsASearchForTheNextGroup() {
    AppendGroup group =
        group(7, answers.append("a", 1), answers.appendWithTags("b", noneTagged("x", 6), "x"));
    assertThat(ids(group)).containsExactly("a-1");
    AppendGroup next = take(SETTINGS);
    assertThat(next.isEmpty()).isTrue();
    assertThat(next.search())
        .hasValueSatisfying(
            search -> assertThat(List.of(search.above(), search.to())).isEqualTo(List.of(6L, 8L)));
  }

  @Test
  void answersEmptyBatchesWithoutAWrite() throws Exception {
    AppendGroup group =
        group(5, answers.append("a", 0), answers.append("b", 0, 5), answers.append("c", 0, 4));
    assertThat(group.events()).isEmpty();
    assertThat(state.version()).isEqualTo(5);
    group.succeed();
    assertThat(answers.next(3))
        .containsExactly("a appended 5 at 77", "b appended 5 at 77", "c conflict 4/5");
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.criteria.Truncation;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.SerializedPayload;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

/** Decisions with an index that soon forgets, compared with a look at all events. */
class EventIndexTest {
  private static final EventStoreSettings SETTINGS = TestSettings.of(10, 10_000);
  private static final SerializedPayload PAYLOAD =
      new SerializedPayload("x", ByteString.emptyByteString());

  private final List<EventData> events = new ArrayList<>();
  private StreamState state =
      new StreamState(SETTINGS, 0, 0, StreamProperties.NONE, Truncation.NONE);
  private int searches;
  private int searched;

  private void append(String type, String... tags) {
    EventData event =
        new EventData("id-" + events.size(), type, PAYLOAD, null).withTags(Set.of(tags));
    events.add(event);
    state.append(List.of(event), true, 0);
  }

  /** As after a recovery. */
  private void forget() {
    state =
        new StreamState(
            SETTINGS, events.size(), state.deletedTo(), StreamProperties.NONE, Truncation.NONE);
  }

  /** The version that stands in the way; 0 if none does. */
  private long decide(EventQuery query, long after) {
    ExpectedVersion expected = ExpectedVersion.noneMatching(query, after);
    List<EventData> nothing = List.of();
    StreamState.Decision decision =
        state.decide(nothing, expected, true, ConflictSearch.Result.NONE);
    if (decision instanceof StreamState.Search needed) {
      ConflictSearch search = needed.stored();
      searches++;
      search.in(version -> {
        searched++;
        return events.get((int) version - 1);
      });
      state.addSearched(search);
      decision = state.decide(nothing, expected, true, search.result());
    }
    if (decision instanceof StreamState.Append) {
      return 0;
    }
    StreamReply.Conflict conflict = (StreamReply.Conflict) ((StreamState.Refuse) decision).reply();
    assertThat(conflict.expectedVersion()).isEqualTo(expected);
    return Long.parseLong(String.valueOf(conflict.reason()).split(" ", 3)[1]);
  }

  private long lastMatch(EventQuery query, long after) {
    for (int version = events.size(); version > Math.max(after, state.deletedTo()); version--) {
      EventData event = events.get(version - 1);
      if (query.matches(event.type(), event.tags())) {
        return version;
      }
    }
    return 0;
  }

  private static EventQuery draw(Random random) {
    List<EventQuery.Item> items = new ArrayList<>();
    for (int i = 1 + random.nextInt(2); i > 0; i--) {
      Set<String> types = names(random, "type-", 3, 2);
      items.add(new EventQuery.Item(types, names(random, "tag-", 1 + random.nextInt(20), 2)));
    }
    return new EventQuery(items);
  }

  private static Set<String> names(Random random, String prefix, int different, int most) {
    Set<String> names = new HashSet<>();
    for (int i = random.nextInt(most + 1); i > 0; i--) {
      names.add(prefix + random.nextInt(different));
    }
    return names;
  }

  @Test
  void findsWhatALookAtAllEventsFinds() {
    long seed = System.nanoTime();
    System.out.println("seed " + seed);
    Random random = new Random(seed);
    for (int round = 0; round < 300; round++) {
      events.clear();
      state = new StreamState(SETTINGS, 0, 0, StreamProperties.NONE, Truncation.NONE);
      for (int step = 0; step < 100; step++) {
        int choice = random.nextInt(100);
        if (choice < 60) {
          append("type-" + random.nextInt(3), names(random, "tag-", 20, 3).toArray(String[]::new));
        } else if (choice < 62) {
          forget();
        } else if (choice < 63) {
          state.change(state.effectOfExpiry(random.nextInt(events.size() + 1)));
        } else {
          EventQuery query = draw(random);
          long after = random.nextInt(events.size() + 1);
          assertThat(decide(query, after))
              .as("seed %d, round %d, step %d: %s after %d", seed, round, step, query, after)
              .isEqualTo(lastMatch(query, after));
        }
      }
    }
    assertThat(searches).isPositive();
  }

  @Test
  void searchesNothingForConditionsNearTheEnd() {
    for (int i = 0; i < 100; i++) {
      append("type", "tag-" + i % 50);
    }
    forget();
    assertThat(decide(EventQuery.tags("tag-1"), 100)).isZero();
    for (int i = 0; i < 100; i++) {
      append("type", "tag-" + i % 50);
      long after = Math.max(100, events.size() - 3);
      assertThat(decide(EventQuery.types("type").withTags("tag-" + i % 50), after))
          .isEqualTo(events.size());
      assertThat(decide(EventQuery.tags("tag-" + (i + 10) % 50), after)).isZero();
    }
    assertThat(searches).isZero();
  }

  @Test
  void remembersTagsOfOldEventsOnlyAfterAConditionHasAskedForThem() {
    for (int i = 0; i < 100; i++) {
      assertThat(decide(EventQuery.tags("tag-" + i % 7), i)).isZero();
      append("type", "tag-" + i % 7);
    }
    assertThat(searches).isZero();
    assertThat(decide(EventQuery.tags("none"), 0)).isZero();
    assertThat(searches).isEqualTo(1);
    for (int i = 0; i < 100; i++) {
      append("type", "tag-" + i % 7);
    }
    assertThat(decide(EventQuery.tags("another"), 0)).isZero();
    assertThat(searches).isEqualTo(1);
  }

  @Test
  void readsOldEventsOnceWhereItRemembersTheirTags() {
    for (int i = 0; i < 1_000; i++) {
      append("type", "tag-" + i % 7);
    }
    forget();
    assertThat(decide(EventQuery.tags("none"), 0)).isZero();
    assertThat(searched).isEqualTo(1_000);
    for (int i = 0; i < 100; i++) {
      assertThat(decide(EventQuery.tags("none-" + i), 0)).isZero();
      append("type", "tag-2");
    }
    assertThat(searches).isEqualTo(1);
    // The search begins at the last event with the tag.
    assertThat(decide(EventQuery.tags("tag-5"), 0)).isEqualTo(1_000);
    assertThat(searched).isEqualTo(1_001);
  }
}

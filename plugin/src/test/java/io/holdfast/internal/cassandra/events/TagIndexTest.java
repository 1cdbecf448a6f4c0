// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.criteria.QueryItem;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.SerializedPayload;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

class TagIndexTest {
  private static final SerializedPayload PAYLOAD =
      new SerializedPayload("x", ByteString.emptyByteString());
  private static final List<QueryItem> ABSENT = List.of(new QueryItem(Set.of(), Set.of("none")));

  private static EventRow row(String id, long sequenceNr, String type, Set<String> tags) {
    EventData data = new EventData("id", type, PAYLOAD, null).withTags(tags);
    return new EventRow(id, sequenceNr, 0, "", "", tags, new EventRow.StreamEvent(data), null);
  }

  /** Types and tags share their names. */
  private static Set<String> names(Random random, int different) {
    Set<String> names = new HashSet<>();
    for (int i = random.nextInt(3); i > 0; i--) {
      names.add("n" + random.nextInt(different));
    }
    return names;
  }

  @Test
  void namesTheRowsThatMatchOrAreUnknownAndNeverLosesOneThatMatches() {
    long seed = Long.getLong("holdfast.test.seed", System.nanoTime());
    System.out.println("holdfast.test.seed=" + seed);
    Random random = new Random(seed);
    List<EventRow> rows =
        LongStream.rangeClosed(1, 5_000)
            .mapToObj(n -> row("s", n, "n" + random.nextInt(4), names(random, 30)))
            .toList();
    TagIndex large = new TagIndex(1 << 30);
    TagIndex small = new TagIndex(80_000);
    Set<EventRow> known = new HashSet<>();
    for (int step = 0; step < 100; step++) {
      int from = random.nextInt(rows.size());
      List<EventRow> read =
          rows.subList(from, Math.min(rows.size(), from + 1 + random.nextInt(300)));
      large.add("s", read);
      small.add("s", read);
      known.addAll(read);

      List<QueryItem> query = new ArrayList<>();
      for (int i = random.nextInt(2); i >= 0; i--) {
        query.add(new QueryItem(names(random, 4), names(random, 30)));
      }
      int start = 1 + random.nextInt(rows.size());
      int end = 1 + random.nextInt(rows.size());
      List<Long> expected = new ArrayList<>();
      for (int i = 0; i <= Math.abs(end - start); i++) {
        EventRow row = rows.get((end < start ? start - i : start + i) - 1);
        if (!known.contains(row)
            || query.stream().anyMatch(item -> item.matches(row.type(), row.tags()))) {
          expected.add(row.sequenceNr());
        }
      }
      assertThat(large.candidates("s", query, start, end).boxed().toList()).isEqualTo(expected);
      Set<Long> ofSmall = new HashSet<>(small.candidates("s", query, start, end).boxed().toList());
      assertThat(expected).allMatch(ofSmall::contains);
    }
  }

  /** Each row has a type and a tag, and so takes 16 bytes. */
  private static void read(TagIndex index, String id, int rows) {
    for (int from = 1; from <= rows; from += 500) {
      index.add(
          id,
          LongStream.range(from, from + 500)
              .mapToObj(n -> row(id, n, "Noted", Set.of("command:" + n)))
              .toList());
    }
  }

  private static long known(TagIndex index, String id, int rows) {
    return rows - index.candidates(id, ABSENT, 1, rows).count();
  }

  @Test
  void aStreamKeepsItsLatestRowsWithinHalfOfTheLimit() {
    TagIndex index = new TagIndex(200_000);
    read(index, "long", 20_000);
    long known = known(index, "long", 20_000);
    assertThat(16 * known).isBetween(80_000L, 100_000L);
    assertThat(index.candidates("long", ABSENT, 20_000, 1).findFirst()).hasValue(20_000 - known);

    read(index, "long", 10_000);
    assertThat(known(index, "long", 20_000)).isEqualTo(known);
  }

  @Test
  void theLeastRecentlyUsedStreamLosesOnlyAsMuchAsIsNeeded() {
    TagIndex index = new TagIndex(200_000);
    read(index, "used", 5_000);
    read(index, "idle", 5_000);
    assertThat(known(index, "used", 5_000)).isEqualTo(5_000);

    read(index, "new", 5_000);

    assertThat(known(index, "used", 5_000)).isEqualTo(5_000);
    assertThat(known(index, "new", 5_000)).isEqualTo(5_000);
    assertThat(16 * known(index, "idle", 5_000)).isBetween(20_000L, 40_000L);
  }
}

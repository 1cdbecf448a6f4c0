// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.console.internal.http.StreamChanges.Change;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StreamChangesTest {
  private final StreamChanges changes = new StreamChanges(3);

  private static Change change(String stream, long version, int second) {
    return new Change(stream, version, "T" + version, Instant.ofEpochSecond(second), null);
  }

  @Test
  void hasTheLastEventOfEachStreamAlsoIfTheFeedRepeatsEvents() {
    changes.add(change("a", 1, 1));
    changes.add(change("b", 1, 2));
    changes.add(change("a", 2, 3));
    changes.add(change("a", 1, 1));

    assertThat(changes.latestFirst()).containsExactly(change("a", 2, 3), change("b", 1, 2));
    assertThat(changes.hasForgotten()).isFalse();
  }

  @Test
  void forgetsTheStreamThatHasNotChangedForLongest() {
    changes.add(change("a", 1, 1));
    changes.add(change("b", 1, 2));
    changes.add(change("c", 1, 3));
    changes.add(change("a", 2, 4));
    changes.add(change("d", 1, 5));

    assertThat(changes.latestFirst()).extracting(Change::streamId).containsExactly("d", "a", "c");
    assertThat(changes.hasForgotten()).isTrue();
    changes.clear();
    assertThat(changes.latestFirst()).isEmpty();
    assertThat(changes.hasForgotten()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"order-17-a, order", "Order|17, Order", "plain, ''", "-x, ''", "a|b-c, a"})
  void knowsTheCategoryOfAStream(String stream, String category) {
    assertThat(change(stream, 1, 1).category()).isEqualTo(category);
  }
}

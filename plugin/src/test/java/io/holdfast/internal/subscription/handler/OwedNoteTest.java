// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.handler;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.subscription.handler.OwedNote.Change;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Notes that continue in pages. */
class OwedNoteTest {
  private static Map<String, Set<Long>> streams(int count) {
    Map<String, Set<Long>> all = new HashMap<>();
    for (int i = 0; i < count; i++) {
      all.put("Order-" + new UUID(0, i), Set.of(1L, 2L));
    }
    return all;
  }

  private static OwedNote noteOf(int count) {
    return OwedNote.NONE.after(Change.adding(OwedEvents.of(streams(count))));
  }

  private static Map<String, Set<Long>> read(OwedNote note, Map<String, String> pages) {
    String text = OwedNote.textIn(Optional.of(note.addTo("1/", 1)));
    return OwedNote.read(text, id -> completedFuture(pages.getOrDefault(id, "")))
        .toCompletableFuture()
        .join()
        .events()
        .byStream();
  }

  @Test
  void namesTenThousandStreams() {
    OwedNote note = noteOf(10_000);
    assertThat(note.text()).hasSizeLessThanOrEqualTo(3_000);
    assertThat(read(note, note.pages())).isEqualTo(streams(10_000));
  }

  @Test
  void needsFewPagesWhileEventsComeAndGo() {
    OwedNote note = noteOf(100);
    for (int i = 0; i < 500; i++) {
      OwedEvents event = OwedEvents.of("!~" + new UUID(1, i), 1);
      note = note.after(Change.adding(event)).after(Change.removing(event));
      assertThat(note.pages()).hasSizeLessThan(8);
      assertThat(read(note, note.pages())).isEqualTo(streams(100));
    }
    assertThat(note.after(Change.removing(note.events())).text()).isEmpty();
  }

  @Test
  void keepsTheEventsAfterALostPage() {
    assertThat(read(noteOf(200), Map.of())).containsKey("Order-" + new UUID(0, 199));
  }
}

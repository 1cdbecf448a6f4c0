// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.handler;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.subscription.handler.OwedAnnotation.Change;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Annotations that continue in pages. */
class OwedAnnotationTest {
  private static Map<String, Set<Long>> streams(int count) {
    Map<String, Set<Long>> all = new HashMap<>();
    for (int i = 0; i < count; i++) {
      all.put("Order-" + new UUID(0, i), Set.of(1L, 2L));
    }
    return all;
  }

  private static OwedAnnotation annotationOf(int count) {
    return OwedAnnotation.NONE.after(Change.adding(OwedEvents.of(streams(count))));
  }

  private static Map<String, Set<Long>> read(OwedAnnotation annotation, Map<String, String> pages) {
    String text = OwedAnnotation.textIn(Optional.of(annotation.addTo("1/", 1)));
    return OwedAnnotation.read(text, id -> completedFuture(pages.getOrDefault(id, "")))
        .toCompletableFuture()
        .join()
        .events()
        .byStream();
  }

  @Test
  void namesTenThousandStreams() {
    OwedAnnotation annotation = annotationOf(10_000);
    assertThat(annotation.text()).hasSizeLessThanOrEqualTo(3_000);
    assertThat(read(annotation, annotation.pages())).isEqualTo(streams(10_000));
  }

  @Test
  void needsFewPagesWhileEventsComeAndGo() {
    OwedAnnotation annotation = annotationOf(100);
    for (int i = 0; i < 500; i++) {
      OwedEvents event = OwedEvents.of("!~" + new UUID(1, i), 1);
      annotation = annotation.after(Change.adding(event)).after(Change.removing(event));
      assertThat(annotation.pages()).hasSizeLessThan(8);
      assertThat(read(annotation, annotation.pages())).isEqualTo(streams(100));
    }
    assertThat(annotation.after(Change.removing(annotation.events())).text()).isEmpty();
  }

  @Test
  void keepsTheEventsAfterALostPage() {
    assertThat(read(annotationOf(200), Map.of())).containsKey("Order-" + new UUID(0, 199));
  }
}

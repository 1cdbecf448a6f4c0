// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.reading;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.test.Patience;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class BurstsTest {
  private static final ActorSystem<Void> SYSTEM = ActorSystem.create(Behaviors.empty(), "bursts");

  private final Bursts<Integer> bursts = new Bursts<>(10, i -> i, SYSTEM.executionContext());

  @AfterAll
  static void stop() {
    SYSTEM.terminate();
  }

  @Test
  void aBurstIsOneGroupWithoutALaterElement() throws Exception {
    var group = Source.range(1, 3).concat(Source.never()).via(bursts).runWith(Sink.head(), SYSTEM);

    assertThat(Patience.get(group)).containsExactly(1, 2, 3);
  }

  @Test
  void onlyASingleElementExceedsTheWeight() throws Exception {
    var groups = Source.from(List.of(4, 6, 1, 11, 2)).via(bursts).runWith(Sink.seq(), SYSTEM);

    assertThat(Patience.get(groups))
        .containsExactly(List.of(4, 6), List.of(1), List.of(11), List.of(2));
  }

  @Test
  void aFailureStaysBehindTheElementsThatWait() {
    CompletableFuture<Boolean> failed = new CompletableFuture<>();
    List<Integer> handled = new CopyOnWriteArrayList<>();

    CompletionStage<Done> end =
        Source.range(1, 6)
            .map(i -> {
              if (i == 6) {
                failed.complete(true);
                throw new IllegalStateException("damaged");
              }
              return i;
            })
            .via(bursts)
            .mapAsync(1, group -> failed.thenApplyAsync(done -> group))
            .runForeach(handled::addAll, SYSTEM);

    assertThatThrownBy(() -> Patience.get(end)).hasMessageContaining("damaged");
    assertThat(handled).containsExactly(1, 2, 3, 4, 5);
  }
}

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
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Test;

class StreamedFeedTest {
  @Test
  void aFailureStaysBehindTheElementsThatWait() throws Exception {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "turn");
    try {
      CompletableFuture<Boolean> failed = new CompletableFuture<>();
      List<Integer> handled = new CopyOnWriteArrayList<>();
      Source<Integer, NotUsed> failing =
          Source.range(1, 4)
              .map(
                  i -> {
                    if (i == 4) {
                      failed.complete(true);
                      throw new IllegalStateException("damaged");
                    }
                    return i;
                  });

      CompletionStage<Done> end =
          StreamedFeed.grouped(failing, 10, i -> 1)
              .mapAsync(1, group -> failed.thenApply(done -> handled.addAll(group)))
              .run(system);

      assertThatThrownBy(() -> Patience.get(end)).hasMessageContaining("damaged");
      assertThat(handled).containsExactly(1, 2, 3);
    } finally {
      system.terminate();
    }
  }
}

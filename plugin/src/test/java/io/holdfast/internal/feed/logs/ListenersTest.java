// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.logs;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.async.Clocks;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ListenersTest {
  private final Queue<CompletableFuture<Void>> pauses = new ArrayDeque<>();
  private final Listeners listeners =
      new Listeners(new Clocks(() -> Instant.EPOCH, () -> 0, time -> pause()));
  private int calls;

  private CompletableFuture<Void> pause() {
    CompletableFuture<Void> pause = new CompletableFuture<>();
    pauses.add(pause);
    return pause;
  }

  private void wakeThreeTimes(int readers) {
    for (int i = 0; i < readers; i++) {
      listeners.add(() -> calls++);
    }
    for (int i = 0; i < 3; i++) {
      listeners.wake();
    }
  }

  @Test
  void wakesFewReadersImmediately() {
    wakeThreeTimes(10);
    assertThat(calls).isEqualTo(30);
    assertThat(pauses).isEmpty();
  }

  @Test
  void wakesManyReadersOnceForAllNewsOfAPause() {
    wakeThreeTimes(100);
    assertThat(calls).isEqualTo(100);
    pauses.remove().complete(null);
    assertThat(calls).isEqualTo(200);
    pauses.remove().complete(null);
    assertThat(calls).isEqualTo(200);
    listeners.wake();
    assertThat(calls).isEqualTo(300);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplyDeliveryTest {
  private final Deque<Runnable> streams = new ArrayDeque<>();
  private final Deque<Runnable> callbacks = new ArrayDeque<>();
  private final ReplyDelivery delivery = new ReplyDelivery(streams::add, callbacks::add);
  private final List<String> seen = new ArrayList<>();

  private void deliver(String streamId, int number) {
    delivery.deliver(streamId, () -> seen.add(streamId + number));
  }

  /** A pool may run its tasks in any order. */
  private void runAll() {
    while (!streams.isEmpty() || !callbacks.isEmpty()) {
      (streams.isEmpty() ? callbacks.removeLast() : streams.remove()).run();
    }
  }

  @Test
  void handsOverABurstWithOneTask() {
    deliver("a", 1);
    deliver("b", 1);
    deliver("c", 1);
    streams.remove().run();

    assertThat(streams).isEmpty();
    assertThat(callbacks).hasSize(1);
    assertThat(seen).isEmpty();
    runAll();
    assertThat(seen).containsExactlyInAnyOrder("a1", "b1", "c1");
  }

  @Test
  void delaysOnlyTheRepliesOfItsOwnStreamForASlowCallback() {
    delivery.deliver(
        "a",
        () -> {
          deliver("a", 3);
          deliver("c", 1);
          runAll(); // as other threads do meanwhile
          assertThat(seen).containsExactlyInAnyOrder("b1", "c1");
          seen.add("a1");
        });
    deliver("a", 2);
    deliver("b", 1);
    runAll();
    deliver("a", 4);
    runAll();

    assertThat(seen).hasSize(6).endsWith("a1", "a2", "a3", "a4");
  }
}

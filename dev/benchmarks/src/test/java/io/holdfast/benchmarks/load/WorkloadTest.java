// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.benchmarks.load.Workload.Order;
import io.holdfast.benchmarks.load.WorkloadConsumer.Delivered;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class WorkloadTest {
  private static final EventLog LOG = EventLog.generate();

  private final Workload workload = new Workload(LOG, 1_000, Order.LOG);
  private final WorkloadConsumer consumer = new WorkloadConsumer(workload, "a-");

  @ParameterizedTest
  @EnumSource
  void writesEachEventAtItsVersionAndThenStopsItsStream(Order order) throws Exception {
    Workload written = new Workload(LOG, 5_000, order);
    WorkloadConsumer checking = new WorkloadConsumer(written, "a-");
    Set<String> busy = ConcurrentHashMap.newKeySet();
    Set<String> stopped = ConcurrentHashMap.newKeySet();
    ExecutorService answers = Executors.newFixedThreadPool(2);
    Appends.Streams streams =
        new Appends.Streams() {
          @Override
          public CompletionStage<?> append(String stream, long expected, List<StreamEvent> events) {
            assertThat(busy.add(stream) && !stopped.contains(stream)).isTrue();
            checking.accept(new Delivered(stream, expected + 1, events.get(0).type()));
            return CompletableFuture.runAsync(() -> busy.remove(stream), answers);
          }

          @Override
          public void stop(String stream) {
            stopped.add(stream);
          }
        };
    try {
      new WorkloadWriter(written, "a-", streams).write();
    } finally {
      answers.shutdownNow();
    }

    checking.ended(null);
    checking.await();
    assertThat(stopped).hasSize(written.streams());
  }

  @Test
  void scatteredEventsRarelyFollowOneOfTheirStream() {
    assertThat(neighbours(workload)).isGreaterThan(900);
    assertThat(neighbours(new Workload(LOG, 1_000, Order.SCATTERED))).isLessThan(100);
  }

  @Test
  void theConsumerRefusesAGapADuplicateAndAForeignEvent() {
    consumer.accept(event(0, 1));

    assertThatThrownBy(() -> consumer.accept(event(0, 1))).hasMessageContaining("of version 2");
    assertThatThrownBy(() -> consumer.accept(event(1, 2))).hasMessageContaining("of version 1");
    assertThatThrownBy(() -> consumer.accept(new Delivered("a-2", 1, "Other")))
        .hasMessageContaining("another type");
    assertThatThrownBy(() -> consumer.accept(new Delivered("b-3", 1, "Other")))
        .hasMessageContaining("not written");
  }

  @Test
  void theConsumerFailsIfItsSourceEndsEarly() {
    consumer.accept(event(0, 1));
    consumer.ended(null);

    assertThatThrownBy(consumer::await).hasMessageContaining("1 of 1000 events were delivered");
  }

  private Delivered event(int stream, int version) {
    return new Delivered("a-" + stream, version, workload.event(stream, version).type());
  }

  private static long neighbours(Workload workload) {
    return IntStream.range(1, workload.events())
        .filter(event -> workload.streamOf(event) == workload.streamOf(event - 1))
        .count();
  }
}

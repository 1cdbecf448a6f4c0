// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.stress;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.benchmarks.database.Contact;
import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.harness.UsedHeap;
import io.holdfast.benchmarks.harness.Worker;
import io.holdfast.benchmarks.load.ClosedLoop;
import io.holdfast.benchmarks.subject.HoldfastNode;
import io.holdfast.benchmarks.subject.WriterSystem;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.Blocking;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.serialization.JsonEventSerializer;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;

/** A node with default settings that appends to ever new streams, which a subscription follows. */
interface NewStreams {
  /** Creates further streams, and then measures the live heap. */
  Figures create(int streams) throws Exception;

  record Opened(int number) {}

  record Start(Contact cassandra) implements Worker<NewStreams> {
    private static final int IN_FLIGHT = 500;

    @Override
    public NewStreams start() throws Exception {
      WriterSystem node = HoldfastNode.start(cassandra, "streams", WriterSystem.CLUSTER);
      node.join(node);
      EventStore store =
          EventStore.builder(node.system())
              .serializer(JsonEventSerializer.of(Opened.class))
              .start();
      Blocking.await(store.ready());
      DurableSubscription all =
          DurableSubscription.named("all")
              .startInBatches(store, IN_FLIGHT, events -> completedFuture(true));
      return streams -> {
        long began = System.nanoTime();
        ClosedLoop.send(
            streams,
            IN_FLIGHT,
            i ->
                store.append(
                    AppendEventInput.of("Order|" + UUID.randomUUID(), new Opened(i))
                        .withExpectedVersion(ExpectedVersion.noStream())));
        double rate = streams * 1e9 / (System.nanoTime() - began);
        Blocking.await(all.awaitCaughtUp(Duration.ofMinutes(1)));
        return new Figures(streams, Map.of("heap MiB", (double) UsedHeap.bytes() / (1 << 20)))
            .with(Figures.APPEND_RATE, rate);
      };
    }
  }
}

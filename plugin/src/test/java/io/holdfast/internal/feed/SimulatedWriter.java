// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.fence.Adoption;
import io.holdfast.internal.fence.Batch;
import io.holdfast.internal.fence.Writer;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** A node of a {@link FeedWorld} that writes to all streams with a real {@link Writer}. */
final class SimulatedWriter {
  final SimulatedProcess process;
  private final FeedWorld world;
  private final Writer<String> writer;
  private final Set<String> busy = new HashSet<>();
  private boolean hasStopped;

  SimulatedWriter(FeedWorld world) {
    this.world = world;
    this.process = new SimulatedProcess(world);
    this.writer = world.newWriter(process);
    maintainLater();
  }

  private void maintainLater() {
    process.after(
        5_000,
        () -> {
          if (!hasStopped) {
            world.tolerate(writer.maintain());
            maintainLater();
          }
        });
  }

  boolean canWrite() {
    return !hasStopped && !writer.isLogClosed();
  }

  /** Appends one or two events, or rarely deletes all. */
  void use(String id) {
    process.after(
        world.random.nextInt(10),
        () -> {
          if (busy.add(id)) {
            world.tolerate(
                writer
                    .recover(id)
                    .thenCompose(stream ->
                        world.random.nextInt(25) == 0
                            ? writer.deleteTo(id, Long.MAX_VALUE)
                            : append(id, stream.highestSequenceNr()))
                    .whenComplete((done, failure) -> busy.remove(id)));
          }
        });
  }

  private CompletionStage<Void> append(String id, long after) {
    List<String> rows = Collections.nCopies(world.random.nextInt(3) == 0 ? 2 : 1, "event");
    Batch<String> batch = new Batch<>(id, after + 1, after + rows.size(), rows, Set.of(), Set.of());
    return writer
        .write(id, completedFuture(List.of(batch)))
        .thenRun(() -> world.acknowledge(id, batch.lastSequenceNr()));
  }

  void crash() {
    hasStopped = true;
    process.kill();
  }

  void stopInOrder() {
    hasStopped = true;
    Adoption own = world.adoption(process, writer.id()::equals);
    process.after(
        0,
        () ->
            world.tolerate(
                writer
                    .end(doubts -> own.inspectDoubts(doubts).thenCompose(done -> own.finish()))
                    .thenCompose(ended -> writer.seal())));
  }
}

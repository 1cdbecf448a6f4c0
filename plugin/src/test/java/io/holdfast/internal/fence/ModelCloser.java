// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.search.Model.Choice;
import io.holdfast.internal.search.Model.Violation;
import io.holdfast.internal.writerlog.RegisteredWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A node that closes one log, by the code that production runs. Anything may happen between the
 * notice, the limit, the sweep and the look at the lost streams. Each of these is one step: the
 * other writers stand for claims that are cut off. The end follows at once, since a later one only
 * has more rows.
 */
final class ModelCloser {

  private final World world;
  private final Fault fault;
  private final int index;
  private final Clocks clocks;
  private final ModelStorage.View view;
  private @Nullable UUID closed;
  private String step = "";
  private CompletableFuture<Void> next = completedFuture(null);
  private int temporaryWriters;

  ModelCloser(World world, Bounds bounds, Fault fault) {
    this.world = world;
    this.fault = fault;
    this.index = bounds.writers() + 6;
    this.clocks = world.clock(0, () -> Duration.ZERO, time -> completedFuture(null));
    this.view =
        world.storage.new View(index, new ArrayList<>()) {
          @Override
          public CompletionStage<Void> revoke(UUID owner, Map<String, Long> streams) {
            return streams.isEmpty() && fault == Fault.CLOSED_WITHOUT_NOTICE
                ? completedFuture(null)
                : super.revoke(owner, streams);
          }

          @Override
          public CompletionStage<Void> limitLog(UUID logger, long position) {
            return later("stores the limit " + position)
                .thenCompose(now -> super.limitLog(logger, position));
          }

          @Override
          public CompletionStage<List<Revocation>> readRevocations(UUID writer) {
            if (!writer.equals(closed)) {
              return super.readRevocations(writer);
            }
            return fault == Fault.LOST_STREAMS_NOT_INSPECTED
                ? completedFuture(List.of())
                : later("inspects lost streams, and ends the log")
                    .thenCompose(now -> super.readRevocations(writer));
          }
        };
    view.immediate = true;
  }

  private CompletionStage<Void> later(String label) {
    step = label;
    next = new CompletableFuture<>();
    return next;
  }

  void addChoices(List<Choice> choices) {
    if (closed == null) {
      world
          .storage
          .listed()
          .forEach(
              writer -> choices.add(new Choice(() -> "C tells W" + writer, () -> close(writer))));
    } else if (!next.isDone()) {
      choices.add(new Choice(() -> "C " + step, this::goOn));
    }
  }

  private void goOn() {
    step = "";
    next.complete(null);
    world.storage.prune();
  }

  private void close(UUID writer) {
    closed = writer;
    new LogClosing(view, clocks)
        .run(
            List.of(new RegisteredWriter(1, writer, Instant.EPOCH, OptionalLong.empty())),
            () -> later("sweeps").thenCompose(now -> sweep(writer)),
            adoption(writer))
        .exceptionally(failure -> {
          world.violate("the closing fails: " + failure);
          return null;
        });
  }

  private CompletionStage<Void> sweep(UUID writer) {
    StreamOwnership row = world.storage.ownership();
    Adoption adoption = adoption(writer);
    return row == null || fault == Fault.CLOSED_WITHOUT_SWEEP
        ? completedFuture(null)
        : adoption.inspect(Map.of(World.STREAM, row)).thenCompose(done -> adoption.finish());
  }

  private Adoption adoption(UUID from) {
    return new Adoption(
        view,
        clocks,
        () ->
            new Writer<>(
                new UUID(index, temporaryWriters++),
                view,
                clocks,
                new WriterSettings(1, 1, 10, 10),
                WriterListener.NONE),
        from::equals);
  }

  /** A claim takes a batch before the beginning of a log for one that readers have got. */
  void check() {
    if (closed != null && world.storage.logBegin(closed) > world.storage.closedAt(closed)) {
      throw new Violation("the log of W" + closed + " begins after its end");
    }
  }

  void describe(StringBuilder state) {
    state.append("|C").append(closed).append(step).append(temporaryWriters);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.protocol.AppendAll.Part;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.failover.ReroutedException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Three transactions compete for three streams, and a seed orders all messages and writes. Writes
 * may fail, and nothing times out. Like an earlier release, a stream may not report that it is
 * reserved. The fence's search shows the rest: a prepared part follows the decision, whenever the
 * other parts are written.
 */
class RivalTransactionsTest {
  private static final int SEEDS = 1_000;
  private static final List<String> IDS = List.of("a", "b", "c");

  enum Bug {
    NONE,
    RESERVED_ON_ARRIVAL,
    WAITS_AGAIN_AFTER_A_TAKEOVER
  }

  private final List<ActorRef<StreamCommand>> actors =
      IDS.stream().map(id -> TestInbox.<StreamCommand>create(id).getRef()).toList();

  private record Request(
      UUID transaction,
      @Nullable Runnable onReserved,
      CompletableFuture<StreamReply.ToPrepare> reply) {}

  private final class World implements StreamTransaction.Access {
    private final Random random;
    private final Bug bug;
    private final List<Runnable> steps = new ArrayList<>();
    private final List<UUID> written = new ArrayList<>();
    private final Map<UUID, Integer> sizes = new HashMap<>();
    private final List<String> findings = new ArrayList<>();

    /** The first request of a queue has the stream. */
    private final List<Queue<Request>> queues =
        IDS.stream().<Queue<Request>>map(id -> new ArrayDeque<>()).toList();

    World(long seed, Bug bug) {
      this.random = new Random(seed);
      this.bug = bug;
    }

    List<String> run() {
      List<CompletionStage<?>> calls = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        List<Part> parts =
            random
                .ints(4, 0, IDS.size())
                .distinct()
                .mapToObj(at -> new Part(IDS.get(at), List.of(), ExpectedVersion.any()))
                .toList();
        sizes.put(new UUID(0, i), parts.size());
        calls.add(new StreamTransaction(this, parts, new UUID(0, i), Duration.ofDays(1)).run());
      }
      while (!steps.isEmpty()) {
        steps.remove(random.nextInt(steps.size())).run();
      }
      if (!Stages.all(calls).thenApply(ended -> true).getNow(false)) {
        findings.add("deadlock");
      } else if (!queues.stream().allMatch(Queue::isEmpty)) {
        findings.add("a stream hears no decision");
      }
      return findings;
    }

    @Override
    public CompletionStage<StreamReply.ToPrepare> prepare(
        Part part, Optional<UUID> transaction, Duration timeout, @Nullable Runnable onReserved) {
      if (transaction.isEmpty()) {
        return completedFuture(new StreamReply.Prepared(null));
      }
      Request request = new Request(transaction.get(), onReserved, new CompletableFuture<>());
      steps.add(() -> arrive(IDS.indexOf(part.streamId()), request));
      return request.reply();
    }

    private void arrive(int stream, Request request) {
      queues.get(stream).add(request);
      if (queues.get(stream).size() == 1) {
        begin(stream);
      } else if (bug == Bug.RESERVED_ON_ARRIVAL) {
        report(request);
      }
    }

    private void report(Request request) {
      if (request.onReserved() != null && random.nextInt(4) > 0) {
        steps.add(request.onReserved());
      }
    }

    private void begin(int stream) {
      Request request = queues.get(stream).peek();
      if (request != null) {
        report(request);
        steps.add(() -> write(stream, request));
      }
    }

    private void write(int stream, Request request) {
      if (random.nextInt(6) > 0) {
        written.add(request.transaction());
        steps.add(() -> request.reply().complete(new StreamReply.Prepared(actors.get(stream))));
        return;
      }
      free(stream);
      steps.add(
          bug == Bug.WAITS_AGAIN_AFTER_A_TAKEOVER
              ? () -> arrive(stream, request)
              : () ->
                  request.reply().completeExceptionally(new ReroutedException(IDS.get(stream))));
    }

    private void free(int stream) {
      queues.get(stream).remove();
      begin(stream);
    }

    @Override
    public CompletionStage<Boolean> decide(UUID transaction, boolean commit) {
      if (commit
          != (Collections.frequency(written, transaction) == sizes.getOrDefault(transaction, 0))) {
        findings.add("the decision does not fit the written parts");
      }
      return CompletableFuture.supplyAsync(() -> commit, steps::add);
    }

    @Override
    public CompletionStage<StreamReply.ToAppend> tell(
        ActorRef<StreamCommand> stream, UUID transaction, boolean committed) {
      steps.add(() -> free(actors.indexOf(stream)));
      return completedFuture(new StreamReply.Appended(1, 1));
    }
  }

  @Test
  void neverDeadlockAndCommitOnlyWithAllParts() {
    for (int seed = 0; seed < SEEDS; seed++) {
      assertThat(new World(seed, Bug.NONE).run()).as("seed %s", seed).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void findsAPlantedBug(Bug bug) {
    assertThat(
            IntStream.range(0, SEEDS)
                .anyMatch(seed -> new World(seed, bug).run().contains("deadlock")))
        .isTrue();
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.failure;

import static io.holdfast.it.fixtures.Stages.get;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.it.fixtures.TestCluster.Node;
import io.holdfast.it.fixtures.TextActor;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Props;

/** Persistent actors and readers that make one call after the other, and never retry. */
final class SteadyCallers {
  private static final int OF_EACH_KIND = 6;

  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private final List<Caller> callers = new ArrayList<>();
  private volatile boolean isOver;

  private record Caller(AtomicInteger answers, CompletableFuture<Void> ended) {}

  private SteadyCallers() {}

  /** The failures of calls on these nodes, from before the event until after it. */
  static List<Throwable> failuresDuring(List<Node> nodes, Runnable event) {
    SteadyCallers load = new SteadyCallers();
    try {
      for (Node node : nodes) {
        for (int i = 0; i < OF_EACH_KIND; i++) {
          load.start(actor(node));
          load.start(reader(node));
        }
      }
      load.awaitAnswers();
      event.run();
      load.awaitAnswers();
    } finally {
      load.isOver = true;
    }
    load.callers.forEach(caller -> get(caller.ended));
    return List.copyOf(load.failures);
  }

  private static Supplier<CompletionStage<?>> actor(Node node) {
    String id = UUID.randomUUID().toString();
    ActorRef<TextActor.Command> actor =
        node.system().systemActorOf(TextActor.create(id), id, Props.empty());
    return () -> {
      CompletableFuture<Long> stored = new CompletableFuture<>();
      actor.tell(new TextActor.Append(List.of("text"), stored));
      return stored;
    };
  }

  private static Supplier<CompletionStage<?>> reader(Node node) {
    String id = "Order|" + UUID.randomUUID();
    get(node.store().appendBatch(AppendBatchInput.of(id, List.of(NewEvent.of("Noted", "text")))));
    return () -> node.store().readStream(id);
  }

  private void start(Supplier<CompletionStage<?>> call) {
    Caller caller = new Caller(new AtomicInteger(), new CompletableFuture<>());
    callers.add(caller);
    next(caller, call);
  }

  private void next(Caller caller, Supplier<CompletionStage<?>> call) {
    call.get()
        .whenComplete((answer, failure) -> {
          caller.answers.incrementAndGet();
          if (failure != null) {
            failures.add(failure);
          }
          if (failure != null || isOver) {
            caller.ended.complete(null);
          } else {
            next(caller, call);
          }
        });
  }

  private void awaitAnswers() {
    for (Caller caller : callers) {
      int before = caller.answers.get();
      await().until(() -> caller.ended.isDone() || caller.answers.get() > before + 1);
    }
  }
}

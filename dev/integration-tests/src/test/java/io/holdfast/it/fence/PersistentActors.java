// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.fence;

import io.holdfast.internal.journal.JournalSetup;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.it.fixtures.TextActor;
import io.holdfast.testkit.CassandraExtension;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/**
 * A contender with a persistent actor to a stream. One whose write failed is followed by another,
 * which recovers with the next request. (Pekko could restart it; but then, in 1.7, what waits for
 * an actor that failed to persist several events waits until one more message comes.)
 */
final class PersistentActors implements Contender {
  private record Actor(
      ActorRef<TextActor.Command> ref, CompletionStage<Throwable> failedRecovery) {}

  private final ActorSystem system;
  private final Map<String, Actor> actors = new ConcurrentHashMap<>();

  private PersistentActors(ActorSystem system) {
    this.system = system;
  }

  static PersistentActors start(
      CassandraExtension cassandra, String keyspace, String settings, InstantSource clock) {
    return new PersistentActors(
        ActorSystem.create(
            "contender",
            ActorSystemSetup.create(
                BootstrapSetup.create(TestConfig.journal(cassandra, keyspace, settings)),
                new JournalSetup(clock))));
  }

  private Actor spawn(String stream) {
    CompletableFuture<Throwable> failed = new CompletableFuture<>();
    return new Actor(
        Adapter.spawnAnonymous(system, TextActor.create(stream, failed::complete)), failed);
  }

  private <T> CompletableFuture<T> ask(
      String stream, Function<CompletableFuture<T>, TextActor.Command> command) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    Actor actor = actors.computeIfAbsent(stream, this::spawn);
    actor.failedRecovery().thenAccept(answer::completeExceptionally);
    actor.ref().tell(command.apply(answer));
    return answer.whenComplete((result, failure) -> {
      if (failure != null) {
        actors.remove(stream, actor);
      }
    });
  }

  @Override
  public CompletionStage<Answer> append(String stream, List<String> texts) {
    return Answer.of(ask(stream, stored -> new TextActor.Append(texts, stored)));
  }

  @Override
  public CompletionStage<List<String>> read(String stream) {
    return ask(stream, TextActor.Read::new);
  }

  @Override
  public void close() {
    Stages.end(system);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.journal;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.StateWriter;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.testkit.CassandraExtension;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.state.javadsl.GetObjectResult;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.state.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.state.javadsl.DurableStateBehavior;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The advice of {@code docs/guide/durable-state.md} in place of the effect {@code delete}. */
class EmptiedStateTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final String PLUGIN = "holdfast.durable-state-store";

  /** Stores a text, or only reads if it has none. */
  private record Command(@Nullable String text, CompletableFuture<String> state) {}

  private final CompletableFuture<Boolean> allSent = new CompletableFuture<>();

  private final class Slate extends DurableStateBehavior<Command, String> {
    Slate() {
      super(PersistenceId.ofUniqueId("slate"));
    }

    @Override
    public String emptyState() {
      return "";
    }

    @Override
    public CommandHandler<Command, String> commandHandler() {
      return (state, command) -> {
        get(allSent); // So the first write finds all other commands waiting, and stashes them.
        return (command.text() == null ? Effect().none() : Effect().persist(command.text()))
            .thenRun(stored -> command.state().complete(stored));
      };
    }
  }

  @Test
  void anEmptyStateIsStoredInTurnWithStashedQueriesAndWrites() {
    ActorSystem<Command> slate =
        ActorSystem.create(
            new Slate(),
            "slate",
            TestConfig.journal(
                CASSANDRA, KEYSPACES.empty(), "pekko.persistence.state.plugin = " + PLUGIN));
    try {
      CompletableFuture<String> first = send(slate, "first");
      CompletableFuture<String> emptied = send(slate, "");
      List<CompletableFuture<String>> queries =
          Stream.generate(() -> send(slate, null)).limit(4_000).toList();
      CompletableFuture<String> cleared = send(slate, "");
      CompletableFuture<String> last = send(slate, "last");
      allSent.complete(true);

      assertThat(Stream.of(first, emptied, cleared, last).map(Stages::get))
          .containsExactly("first", "", "", "last");
      assertThat(queries.stream().map(Stages::get)).containsOnly("");
      assertThat(get(StateWriter.store(slate, PLUGIN).getObject("slate")))
          .isEqualTo(new GetObjectResult<>(Optional.of("last"), 4));
    } finally {
      Stages.end(slate);
    }
  }

  private static CompletableFuture<String> send(ActorSystem<Command> slate, @Nullable String text) {
    Command command = new Command(text, new CompletableFuture<>());
    slate.tell(command);
    return command.state();
  }
}

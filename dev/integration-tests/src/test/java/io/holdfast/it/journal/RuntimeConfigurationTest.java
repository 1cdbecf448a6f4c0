// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.journal;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestEvent;
import io.holdfast.query.HoldfastReadJournal;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.JournalProtocol.ReplayMessagesFailure;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A module gives Pekko the sections of its journal and of its read journal at run time. */
class RuntimeConfigurationTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final Config MODULE =
      ConfigFactory.parseString(
              TestEventAdapter.SETTINGS
                  + """
                  module-journal = ${holdfast.journal}
                  module-query = ${holdfast.query} { write-plugin = module-journal }
                  """)
          .withFallback(ConfigFactory.defaultReference().withOnlyPath("holdfast"))
          .resolve()
          .withoutPath("holdfast");

  private static final class Writer
      extends EventSourcedBehavior<CompletableFuture<Void>, TestEvent, String> {
    Writer() {
      super(PersistenceId.ofUniqueId("a"));
    }

    @Override
    public String journalPluginId() {
      return "module-journal";
    }

    @Override
    public Optional<Config> journalPluginConfig() {
      return Optional.of(MODULE);
    }

    @Override
    public String emptyState() {
      return "";
    }

    @Override
    public CommandHandler<CompletableFuture<Void>, TestEvent, String> commandHandler() {
      return (state, stored) ->
          Effect().persist(new TestEvent("x")).thenRun(() -> stored.complete(null));
    }

    @Override
    public EventHandler<String, TestEvent> eventHandler() {
      return (state, event) -> state;
    }
  }

  @Test
  void aQueryAppliesTheAdaptersOfAJournalThatStartsAfterIt() {
    String keyspace = KEYSPACES.empty();
    TestEvent adapted = new TestEvent("x adapted-1");
    try (JournalSystem node = JournalSystem.start(CASSANDRA, keyspace, "")) {
      assertThat(get(query(node.system()))).isEmpty();
      write(node.system());
      assertThat(get(query(node.system()))).containsExactly(adapted);
    }
    try (JournalSystem node = JournalSystem.start(CASSANDRA, keyspace, "")) {
      assertThat(failure(query(node.system()), RuntimeException.class))
          .hasMessageContaining("module-journal")
          .hasMessageContaining("configuration of the actor system");
      write(node.system());
      assertThat(get(query(node.system()))).containsExactly(adapted, adapted);
    }
  }

  @Test
  void refusesUnknownSettings() {
    Config wrong =
        ConfigFactory.parseString("module-journal.fencing = off, module-query.page-size = 5")
            .withFallback(MODULE);
    try (JournalSystem node = JournalSystem.start(CASSANDRA, KEYSPACES.empty(), "")) {
      TestKit actor = new TestKit(node.system());
      Persistence.get(node.system())
          .journalFor("module-journal", wrong)
          .tell(new JournalProtocol.ReplayMessages(1, 1, 1, "a", actor.getRef()), actor.getRef());
      assertThat(actor.expectMsgClass(Patience.LIMIT, ReplayMessagesFailure.class).cause())
          .hasMessageContaining("module-journal.fencing: there is no such setting");

      assertThatThrownBy(() ->
              PersistenceQuery.get(node.system())
                  .getReadJournalFor(HoldfastReadJournal.class, "module-query", wrong))
          .hasStackTraceContaining(
              "module-query.page-size: there is no such setting; the nearest is holdfast.advanced.page-size");
    }
  }

  private static void write(ActorSystem system) {
    CompletableFuture<Void> stored = new CompletableFuture<>();
    Adapter.spawnAnonymous(system, new Writer()).tell(stored);
    get(stored);
  }

  private static CompletionStage<List<Object>> query(ActorSystem system) {
    return PersistenceQuery.get(system)
        .getReadJournalFor(HoldfastReadJournal.class, "module-query", MODULE)
        .currentEventsByPersistenceId("a", 0, Long.MAX_VALUE)
        .map(EventEnvelope::event)
        .runWith(Sink.seq(), system);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.journal;

import static io.holdfast.it.fixtures.Stages.get;
import static io.holdfast.it.journal.Diary.inFeed;
import static io.holdfast.it.journal.Diary.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.journal.JournalSetup;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.QueryLog;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.it.journal.Diary.Delete;
import io.holdfast.it.journal.Diary.Write;
import io.holdfast.journal.Cleanup;
import io.holdfast.testkit.CassandraExtension;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ActorRef;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The limits of {@code feed.keep-deleted-events}: its time, and the event store. */
@Tag("slow")
@Tag("store")
class KeptDeletionsExpiryTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static String keep(String time) {
    return "holdfast.feed.keep-deleted-events = " + time + "\n";
  }

  @Test
  void aLaterNodeErasesOnlyTheEventsThatHaveExpired() {
    String keyspace = CASSANDRA.newKeyspaceName();
    for (int hours : List.of(30, 10)) {
      JournalSetup earlier =
          new JournalSetup(InstantSource.offset(InstantSource.system(), Duration.ofHours(-hours)));
      try (JournalSystem node =
          JournalSystem.start(
              CASSANDRA, keyspace, keep("1 day") + TestConfig.ORDERLY_END, earlier)) {
        run(node, "a", new Write(hours == 30 ? "ab" : "cd"), new Delete(Long.MAX_VALUE));
      }
    }
    try (JournalSystem node = JournalSystem.start(CASSANDRA, keyspace, keep("1 day"))) {
      await().untilAsserted(() -> assertThat(inFeed(node, "a")).isEqualTo("cd"));
      assertThat(run(node, "a")).isEqualTo(" at 4");
    }
  }

  @Test
  void expiryDisturbsNoRunningActor() {
    String keyspace = KEYSPACES.empty();
    try (JournalSystem other = JournalSystem.start(CASSANDRA, keyspace, keep("1 ms"))) {
      run(other, "b");
      try (JournalSystem owner = JournalSystem.start(CASSANDRA, keyspace, keep("1 ms"))) {
        ActorRef actor = Diary.open(owner, "a");
        Diary.ask(actor, new Write("abc"));
        Diary.ask(actor, new Delete(2));

        await().untilAsserted(() -> assertThat(inFeed(other, "a")).isEqualTo("c"));
        assertThat(Diary.ask(actor, new Write("d"))).isEqualTo("abcd at 4");
      }
    }
  }

  /** Prints the requests of one scan. Nodes that lose the turn make one or two requests. */
  @ParameterizedTest
  @ValueSource(ints = {1, 10})
  @Tag("exhaustive")
  void onlyOneNodeScans(int nodes) {
    String keyspace = CASSANDRA.newKeyspaceName();
    JournalSetup earlier =
        new JournalSetup(InstantSource.offset(InstantSource.system(), Duration.ofDays(-2)));
    try (JournalSystem node = JournalSystem.start(CASSANDRA, keyspace, keep("forever"), earlier)) {
      IntStream.range(0, 1000 * nodes).forEach(i -> node.store("idle-" + i, 1, "a"));
      IntStream.range(0, 20).forEach(i -> run(node, "due-" + i, new Write("a"), new Delete(1)));
    }
    QueryLog.QUERIES.clear();
    List<JournalSystem> all = new ArrayList<>();
    try {
      while (all.size() < nodes) {
        all.add(JournalSystem.start(CASSANDRA, keyspace, keep("1 day") + QueryLog.SETTING));
      }
      await()
          .until(() ->
              CASSANDRA
                      .session()
                      .execute(
                          "SELECT * FROM %s.streams WHERE deleted_to = 1 ALLOW FILTERING"
                              .formatted(keyspace))
                      .all()
                      .size()
                  == 20);
      for (JournalSystem node : all) {
        boolean isFree =
            get(
                CassandraStorage.of(node.system(), "holdfast")
                    .with(tables ->
                        tables.settings().takeExpiryScan(Instant.now(), Duration.ofHours(6))));
        assertThat(isFree).isFalse();
      }
      long pages =
          QueryLog.QUERIES.stream()
              .filter(query -> query.contains(keyspace + ".streams WHERE token"))
              .count();
      System.out.println(
          "%s nodes, %s ids: %s pages scanned".formatted(nodes, 1000 * nodes, pages));
      assertThat(pages).isBetween(1L, 5 + 10L * nodes);
    } finally {
      all.forEach(JournalSystem::close);
    }
  }

  @Test
  void theEventStoreKeepsNothing() {
    String keyspace = KEYSPACES.empty();
    try (TestCluster cluster = TestCluster.start(CASSANDRA, keyspace, 1, keep("forever"));
        JournalSystem node = JournalSystem.start(CASSANDRA, keyspace, keep("forever"))) {
      EventStore store = cluster.store(0);
      get(
          store.appendBatch(
              AppendBatchInput.of(
                  "stream", List.of(NewEvent.of("Told", "x").withTags(Set.of(Diary.TAG))))));
      run(node, "actor", new Write("ab"), new Delete(2));

      for (String id : List.of("stream", "actor")) {
        assertThat(inFeed(node, id)).isNotEmpty();
        get(store.deleteStream(id, ExpectedVersion.any()));
        assertThat(inFeed(node, id)).as(id).isEmpty();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"holdfast.journal.feed = off", TestConfig.PURGING})
  void keepsNothingWith(String setting) {
    String keyspace = KEYSPACES.empty();
    try (JournalSystem node = JournalSystem.start(CASSANDRA, keyspace, setting)) {
      run(node, "a", new Write("abc"), new Delete(2));
    }
    assertThat(CASSANDRA.session().execute("SELECT * FROM %s.events".formatted(keyspace)).all())
        .hasSize(1);
  }

  @Test
  void refusesAnotherValue() {
    try (JournalSystem node = JournalSystem.start(CASSANDRA, "unused", keep("on"))) {
      assertThatThrownBy(() -> get(new Cleanup(node.system()).deleteAll("a")))
          .hasMessageContaining("keep-deleted-events = on: must be off, forever, or a time");
    }
  }
}

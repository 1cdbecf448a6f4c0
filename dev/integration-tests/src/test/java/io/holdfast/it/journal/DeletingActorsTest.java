// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.journal;

import static io.holdfast.it.fixtures.Stages.get;
import static io.holdfast.it.journal.Diary.inFeed;
import static io.holdfast.it.journal.Diary.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.it.fixtures.Guide;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.StoredOwner;
import io.holdfast.it.fixtures.TestEvent;
import io.holdfast.it.fixtures.WriterLogs;
import io.holdfast.it.journal.Diary.Delete;
import io.holdfast.it.journal.Diary.Save;
import io.holdfast.it.journal.Diary.SaveUnreadable;
import io.holdfast.it.journal.Diary.Write;
import io.holdfast.journal.Cleanup;
import io.holdfast.journal.HoldfastHealthCheck;
import io.holdfast.journal.JournalException;
import io.holdfast.metrics.HoldfastMetrics;
import io.holdfast.testkit.CassandraExtension;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Actors that save snapshots and delete events. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("store")
class DeletingActorsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final String ACCEPT = "holdfast.recovery.accept-deleted-events";
  private static final Save SAVE = new Save();
  private static final SaveUnreadable UNREADABLE = new SaveUnreadable(TestEvent.NEWER);

  private final String keyspace = KEYSPACES.empty();
  private JournalSystem node;

  static class Housekeeping {
    static CompletionStage<Done> prune(ActorSystem system, List<String> ids) {
      return new Cleanup(system).cleanupBeforeSnapshot(ids, 2);
    }
  }

  @BeforeAll
  void start() {
    node = JournalSystem.start(CASSANDRA, keyspace, "");
  }

  @AfterAll
  void stop() {
    node.close();
  }

  /** A backup that takes the snapshots before the events leaves the same rows. */
  @Test
  void aRecoveryFailsIfEventsAreDeletedBeyondItsSnapshot() {
    run(node, "gap-open", new Write("ab"), SAVE, new Write("cd"), new Delete(3));
    run(node, "gap-to-end", new Write("ab"), SAVE, new Write("c"), new Delete(3));
    run(node, "gap-from-start", SAVE, new Write("abcd"), new Delete(3));

    for (String id : List.of("gap-open", "gap-to-end", "gap-from-start")) {
      assertThatThrownBy(() -> run(node, id))
          .hasMessageContainingAll(id, "deleted up to 3", ACCEPT);
    }
  }

  @Test
  void aRecoveryFailsIfItSkipsTheSnapshotOfDeletedEvents() {
    run(node, "skipped", new Write("a"), SAVE, new Write("b"), SAVE, new Write("c"), new Delete(2));

    for (var criteria :
        List.of(
            SnapshotSelectionCriteria.none(),
            SnapshotSelectionCriteria.create(1, Long.MAX_VALUE))) {
      assertThatThrownBy(() -> Diary.open(node, "skipped", Recovery.create(criteria)))
          .hasMessageContainingAll("deleted up to 2", ACCEPT);
    }
  }

  @Test
  @Tag("slow")
  void aSnapshotIsOptionalOnlyIfNoEventIsDeleted() {
    String optional = "holdfast.snapshot-store.snapshot-is-optional = on";
    try (JournalSystem lenient = JournalSystem.start(CASSANDRA, keyspace, optional)) {
      run(lenient, "optional", new Write("ab"), UNREADABLE, new Write("c"));
      assertThat(run(lenient, "optional", new Delete(2))).isEqualTo("abc at 3");

      assertThatThrownBy(() -> run(lenient, "optional"))
          .hasMessageContainingAll("deleted up to 2", ACCEPT);
    }
  }

  @Test
  void recoversIfItNeedsNoDeletedEventOrHasNoSnapshot() {
    run(node, "covered", new Write("ab"), SAVE, new Write("cd"), new Delete(2));
    run(node, "unsaved", new Write("abcd"), new Delete(3));
    run(node, "unneeded", new Write("ab"), SAVE, new Write("cd"), new Delete(3));

    assertThat(run(node, "covered")).isEqualTo("abcd at 4");
    assertThat(run(node, "unsaved")).isEqualTo("d at 4");
    Recovery toSnapshot = Recovery.create(2);
    assertThat(Diary.ask(Diary.open(node, "unneeded", toSnapshot), new Write("")))
        .startsWith("ab ");
    assertThat(Diary.ask(Diary.open(node, "unneeded", Recovery.none()), new Write("e")))
        .isEqualTo("e at 5");
  }

  /** An emptied stream skips a gap of a whole batch, as if its events were deleted. */
  @Test
  @Tag("slow")
  void rejectedEventsDoNotCountAsDeleted() {
    run(node, "rejected", new Write("a"), SAVE);
    get(new Cleanup(node.system()).deleteAllEvents("rejected"));
    node.replay("rejected");
    String[] tooMany = Collections.nCopies(10_001, "x").toArray(String[]::new);

    var written =
        node.write(
            JournalSystem.atomic("rejected", 2, tooMany),
            JournalSystem.atomic(List.of(JournalSystem.event("rejected", 10_003, "b"))));

    assertThat(written.stored()).containsExactly(10_003L);
    assertThat(run(node, "rejected")).isEqualTo("ab at 10003");
  }

  /** The recovery page's way to abandon a damaged event. */
  @Test
  void anActorGoesOnAfterItsLossIsAccepted() {
    List<String> ids = List.of("Lost|1", "lost-2", "lost-20");
    for (String id : ids) {
      run(node, id, new Write("ab"), SAVE, new Write("c"), new Write("d"));
      awaitLog(id);
      CASSANDRA
          .session()
          .execute(
              "DELETE FROM %s.events WHERE persistence_id = ? AND partition_nr = 0 AND seq_nr = 3"
                  .formatted(keyspace),
              id);
      get(new Cleanup(node.system()).deleteEventsTo(id, 3));
    }

    String accepted = ACCEPT + " = [\"Lost|*\", lost-2]";
    try (JournalSystem accepting = JournalSystem.start(CASSANDRA, keyspace, accepted)) {
      assertThat(run(accepting, "Lost|1", SAVE)).isEqualTo("abd at 4");
      assertThat(run(accepting, "lost-2")).isEqualTo("abd at 4");
      assertThatThrownBy(() -> run(accepting, "lost-20")).hasMessageContaining(ACCEPT);
    }
    assertThat(run(node, "Lost|1")).isEqualTo("abd at 4");
    assertThat(inFeed(node, "Lost|1")).matches("d+"); // A claim may have logged it again.
  }

  @Test
  void keepsNothingOfShardingOrAfterACleanup() {
    String shard = "/sharding/CartShard/7";
    Cleanup cleanup = new Cleanup(node.system());
    run(node, shard, new Write("abc"), new Delete(2));
    run(node, "purged-to", new Write("abc"), new Delete(1));
    run(node, "purged-all", new Write("abc"), new Delete(1));
    assertThat(rows("events", "purged-to")).isEqualTo(3);

    get(cleanup.deleteEventsTo("purged-to", 2));
    get(cleanup.deleteAllEvents("purged-all"));

    assertThat(rows("events", shard)).isEqualTo(1);
    assertThat(rows("events", "purged-to")).isEqualTo(1);
    assertThat(rows("events", "purged-all")).isZero();
  }

  @Test
  @Tag("slow")
  void aLiveQueryGetsAllEventsOfActorsThatDeleteThem() {
    Source<EventEnvelope, NotUsed> live =
        Diary.queries(node)
            .eventsByTag(Diary.TAG, Offset.noOffset())
            .filter(event -> event.persistenceId().startsWith("live-"))
            .takeWhile(event -> !event.persistenceId().equals("live-end"));
    CompletionStage<List<EventEnvelope>> following = live.runWith(Sink.seq(), node.system());
    for (int i = 0; i < 100; i++) {
      run(node, "live-" + i, new Write("abcde"), new Delete(5));
    }
    run(node, "live-end", new Write("z"));

    assertThat(get(following).size()).isEqualTo(500);
    assertThat(get(live.runWith(Sink.seq(), node.system())).size())
        .as("a late reader")
        .isEqualTo(500);
  }

  @Test
  void onlyTheFeedHasDeletedEvents() {
    run(
        node,
        "kept",
        new Write("abc"),
        new Delete(Long.MAX_VALUE),
        new Write("de"),
        new Delete(4),
        new Delete(1));

    assertThat(run(node, "kept")).isEqualTo("e at 5");
    assertThat(
            get(
                Diary.queries(node)
                    .currentEventsByPersistenceId("kept", 0, Long.MAX_VALUE)
                    .map(EventEnvelope::event)
                    .runWith(Sink.seq(), node.system())))
        .containsExactly("e");
    assertThat(inFeed(node, "kept")).isEqualTo("abcde");
    assertThat(get(Diary.queries(node).<String>loadEnvelope("kept", 2)).event()).isEqualTo("b");
  }

  @Test
  void recoversFromOneOfTheLastThreeSnapshots() {
    run(
        node,
        "back",
        new Write("ab"),
        SAVE,
        new Delete(2),
        new Write("c"),
        new SaveUnreadable(TestEvent.UNLINKED),
        new Write("d"),
        UNREADABLE,
        new Write("e"));

    assertThat(run(node, "back", UNREADABLE)).isEqualTo("abcde at 5");
    assertThat(new HoldfastHealthCheck(node.system()).recentProblems().get("snapshot-unreadable"))
        .contains("'back' at 4", "unknown manifest", "the one at 2");
    assertThatThrownBy(() -> run(node, "back")).hasMessageContaining("'back' at 5");
  }

  @Test
  void usesNoOlderSnapshotWithoutTheEventsAfterIt() {
    run(node, "pruned", new Write("a"), SAVE, new Write("bc"), UNREADABLE, new Delete(2));
    // As after an import: the snapshot has a state for which there are only fillers.
    run(node, "filled", new Write("a"), SAVE);
    node.store("filled", 4, "d");
    run(node, "filled", UNREADABLE);

    for (String id : List.of("pruned", "filled")) {
      assertThatThrownBy(() -> run(node, id))
          .hasMessageContainingAll("cannot be read", "the events after the snapshot at 1");
    }
  }

  @Test
  void cleansUpBeforeSnapshots() {
    Cleanup cleanup = new Cleanup(node.system());
    run(
        node,
        "old",
        new Write("a"),
        SAVE,
        new Write("b"),
        SAVE,
        new Write("c"),
        SAVE,
        new Write("d"));
    run(node, "plain", new Write("ab"));

    awaitLog("old");
    get(cleanup.dryRun().cleanupBeforeSnapshot("old", 1));
    assertThat(get(cleanup.deleteBeforeSnapshot("old", 1, 0)).map(SnapshotMetadata::sequenceNr))
        .contains(1L);
    get(Housekeeping.prune(node.system(), List.of("plain", "absent", "old")));

    assertThat(rows("snapshots", "old")).isEqualTo(2);
    assertThat(rows("streams", "absent")).isZero();
    assertThat(run(node, "plain")).isEqualTo("ab at 2");
    assertThat(run(node, "old")).isEqualTo("abcd at 4");
    get(cleanup.deleteAllSnapshots("old"));
    assertThat(run(node, "old")).isEqualTo("cd at 4");
    assertThat(inFeed(node, "old")).isEqualTo("cd");
    Guide.assertStandsIn("guide/pekko.md", Housekeeping.class);
  }

  @Test
  void erasesAnIdWithItsKeptEventsAndFencesItsActor() {
    Cleanup cleanup = new Cleanup(node.system());
    @SuppressWarnings("unchecked")
    DurableStateUpdateStore<Object> states =
        DurableStateStoreRegistry.get(node.system())
            .getDurableStateStoreFor(DurableStateUpdateStore.class, "holdfast.durable-state-store");
    get(states.upsertObject("state", 1, "s", ""));
    run(node, "erased", new Write("ab"), SAVE, new Delete(2));
    ActorRef running = Diary.open(node, "erased");
    List<String> ids = List.of("erased", "state");

    get(cleanup.dryRun().deleteAll(ids));
    assertThatThrownBy(() -> cleanup.deleteAll(List.of("erased", "")))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> cleanup.cleanupBeforeSnapshot(ids, 0))
        .hasMessage("snapshotsToKeep = 0: must be 1 or above");
    assertThat(Diary.ask(running, new Write("c"))).isEqualTo("abc at 3");
    assertThat(get(states.getObject("state")).value()).contains("s");
    get(cleanup.deleteAll(ids));

    assertThat(inFeed(node, "erased")).isEmpty();
    for (String table : List.of("events", "snapshots", "durable_states")) {
      assertThat(rows(table, "erased")).as(table).isZero();
    }
    assertThat(get(states.getObject("state")).value()).isEmpty();
    assertThatThrownBy(() -> Diary.ask(running, new Write("d")))
        .isInstanceOf(JournalException.class);
  }

  @Test
  void aReaderCountsTheDeletedEventsThatItPasses() {
    run(node, "Counted|1", new Write("ab"), new Write("cde"), new Delete(3));
    awaitLog("Counted|1");
    get(new Cleanup(node.system()).eraseDeletedEvents("Counted|1"));
    try (JournalSystem reader = JournalSystem.start(CASSANDRA, keyspace, "")) {
      SimpleMeterRegistry meters = new SimpleMeterRegistry();
      HoldfastMetrics.get(reader.system()).bindTo(meters);

      assertThat(
              get(
                  Diary.queries(reader)
                      .currentEventsBySlices("Counted", 0, 1023, Offset.noOffset())
                      .runWith(Sink.seq(), reader.system())))
          .hasSize(2);
      assertThat(meters.get("holdfast.feed.deleted").counter().count()).isEqualTo(3);
    }
  }

  /** A claim before the log's marker would log the last batch again. */
  private void awaitLog(String id) {
    WriterLogs.awaitSettled(
        new CassandraStorage(node.system()),
        StoredOwner.of(CASSANDRA.session(), keyspace, id).writer());
  }

  private int rows(String table, String id) {
    return CASSANDRA
        .session()
        .execute(
            "SELECT * FROM %s.%s WHERE persistence_id = ? ALLOW FILTERING"
                .formatted(keyspace, table),
            id)
        .all()
        .size();
  }

  @Test
  void callbacksOfACleanupMayBlock() {
    // The driver refuses a blocking request on its own threads.
    int left =
        get(
            new Cleanup(node.system())
                .deleteAllSnapshots("none")
                .thenApply(done -> rows("snapshots", "none")));
    assertThat(left).isZero();
  }
}

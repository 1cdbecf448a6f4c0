// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.holdfast.cli.Application;
import io.holdfast.cli.Diary;
import io.holdfast.query.HoldfastReadJournal;
import io.holdfast.test.Patience;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.PersistentEnvelope;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotProtocol;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.stream.javadsl.Sink;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The kept records of Pekko's own API: a snapshot in chunks, metadata of events and snapshots, a
 * deletion whose events the feed keeps, and a deleted durable state.
 */
record KeptActors(KeptScene scene) implements KeptPart {
  private static final String SETTINGS =
      """
      holdfast.snapshot-store.chunk-size = 1 KiB
      holdfast.feed.keep-deleted-events = 36500 days
      """;
  private static final String DIARY = "Diary|1";
  private static final String REPLICA = "Replica|1";
  private static final int SNAPSHOT_BYTES = 1_500;

  @Override
  public void write() throws Exception {
    try (Application node =
        scene.start(SETTINGS + "holdfast.advanced.feed.retention-interval = 1 s")) {
      ActorRef diary = Diary.open(node.system().classicSystem(), DIARY);
      for (Diary.Command command :
          List.of(new Diary.Write(5), new Diary.Save(SNAPSHOT_BYTES), new Diary.Delete(3))) {
        Diary.ask(diary, command);
      }
      writeMetadata(node);
      get(KeptHistory.states(node).upsertObject("deleted-state", 1, "kept", "red"));
      get(KeptHistory.states(node).deleteObject("deleted-state", 2));
      scene.awaitIn("settings", "expiry-scan");
    }
  }

  /** Only the protocols of the plugins let a test set metadata. */
  private static void writeMetadata(Application node) throws Exception {
    PersistentRepr event =
        PersistentRepr.apply(
                new Tagged("event", Set.of("blue")),
                1,
                REPLICA,
                "manifest",
                /* deleted= */ false,
                ActorRef.noSender(),
                "writer")
            .withMetadata("of the event");
    var writes =
        CollectionConverters.asScala(List.<PersistentEnvelope>of(AtomicWrite.apply(event)));
    get(
        Patterns.askWithReplyTo(
            Persistence.get(node.system()).journalFor("", ConfigFactory.empty()),
            replyTo -> new JournalProtocol.WriteMessages(writes.toList(), replyTo, 1),
            Patience.LIMIT));
    SnapshotMetadata metadata =
        new SnapshotMetadata(REPLICA, 1, 0, Option.apply("of the snapshot"));
    askSnapshots(node, new SnapshotProtocol.SaveSnapshot(metadata, "state"));
  }

  @Override
  public void assertGoesOn() throws Exception {
    try (Application node = scene.start(SETTINGS)) {
      HoldfastReadJournal queries =
          PersistenceQuery.get(node.system())
              .getReadJournalFor(HoldfastReadJournal.class, HoldfastReadJournal.IDENTIFIER);
      assertThat(snapshot(node, DIARY).snapshot()).isEqualTo("s".repeat(SNAPSHOT_BYTES));
      ActorRef diary = Diary.open(node.system().classicSystem(), DIARY);
      assertThat(Diary.ask(diary, new Diary.Write(1))).isEqualTo(6);
      assertThat(
              get(
                  queries
                      .currentEventsByPersistenceId(DIARY, 0, 9)
                      .runWith(Sink.seq(), node.system())))
          .extracting(event -> event.sequenceNr())
          .containsExactly(4L, 5L, 6L);
      assertThat(
              get(
                  queries
                      .currentEventsBySlices("Diary", 0, 1023, Offset.noOffset())
                      .runWith(Sink.seq(), node.system())))
          .extracting(event -> event.sequenceNr())
          .containsExactly(1L, 2L, 3L, 4L, 5L, 6L);

      assertThat(
              get(
                  queries
                      .currentEventsByTag("blue", Offset.noOffset())
                      .runWith(Sink.seq(), node.system())))
          .extracting(event -> event.event() + ", " + event.getEventMetaData().orElseThrow())
          .containsExactly("event, of the event");
      assertThat(snapshot(node, REPLICA).metadata().metadata().get()).isEqualTo("of the snapshot");

      assertThat(get(KeptHistory.states(node).getObject("deleted-state")).value()).isEmpty();
      get(KeptHistory.states(node).upsertObject("deleted-state", 3, "again", "red"));
    }
  }

  private static SelectedSnapshot snapshot(Application node, String id) throws Exception {
    var load =
        new SnapshotProtocol.LoadSnapshot(id, SnapshotSelectionCriteria.latest(), Long.MAX_VALUE);
    return ((SnapshotProtocol.LoadSnapshotResult) askSnapshots(node, load)).snapshot().get();
  }

  private static Object askSnapshots(Application node, Object request) throws Exception {
    ActorRef store = Persistence.get(node.system()).snapshotStoreFor("", ConfigFactory.empty());
    return get(Patterns.ask(store, request, Patience.LIMIT));
  }
}

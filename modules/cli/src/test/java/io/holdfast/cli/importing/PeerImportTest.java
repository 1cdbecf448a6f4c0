// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import static io.holdfast.cli.importing.Account.ask;
import static io.holdfast.cli.importing.OldTables.findings;
import static io.holdfast.cli.importing.PeerSystems.stop;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.cli.Tool;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.importing.Account.Add;
import io.holdfast.cli.importing.Account.Delete;
import io.holdfast.cli.importing.Account.DeleteSnapshots;
import io.holdfast.cli.importing.Account.Read;
import io.holdfast.cli.importing.Account.Save;
import io.holdfast.eventstore.projection.SourceProviders;
import io.holdfast.feed.FeedOffset;
import io.holdfast.query.HoldfastReadJournal;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.projection.eventsourced.EventEnvelope;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.javadsl.SourceProvider;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * An application moves from the real pekko-persistence-cassandra to Holdfast, as the guide says.
 */
@Tag("slow")
class PeerImportTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final List<String> IDS =
      List.of(
          "Account|kept",
          "Account|pruned",
          "emptied",
          "unused",
          "above",
          "split",
          "border",
          "tied",
          "tied-twice",
          "erased");

  private final String old = CASSANDRA.newKeyspaceName();
  private final Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());
  private int amount;
  private long tagged;

  @Test
  void actorsAndProjectionsGoOn() throws Exception {
    Map<String, String> states = new HashMap<>();
    ActorSystem before = start("pekko.persistence.cassandra", "snapshot");
    try {
      ActorRef kept = open(before, "Account|kept");
      ActorRef pruned = open(before, "Account|pruned");
      ActorRef emptied = open(before, "emptied");
      // Partitions have 7 events, so most of these batches cross a border.
      ask(kept, add(3), add(7), new Save(), add(6), new Save(), add(1));
      ask(pruned, add(6), new Save(), add(6), new Save(), new Delete(6));
      ask(emptied, add(4));
      ask(open(before, "erased"), add(2));
      ask(open(before, "unused"), new Save());
      ask(open(before, "above"), untagged(2));
      CASSANDRA
          .session()
          .execute(
              ("INSERT INTO %s_snapshot.snapshots (persistence_id, sequence_nr, timestamp, ser_id,"
                      + " ser_manifest, snapshot_data) VALUES ('above', 9, 1, %s, '', 0x61)")
                  .formatted(old, OldTables.STRINGS));
      writeTwice(before, "split", 2, 3, 2);
      writeTwice(before, "border", 4, 2, 4);
      ask(open(before, "split"), untagged(1));
      ask(open(before, "border"), untagged(1));
      writeTwice(before, "tied", 2, 1, 1);
      writeTwice(before, "tied-twice", 2, 2, 2);

      Tool.Result dry = run("--dry-run");
      assertThat(dry.code()).as(dry.err()).isEqualTo(ExitCode.NEGATIVE);
      assertThat(findings(dry.json()))
          .containsExactly(
              "note gap above 3",
              "duplicate border 5",
              "duplicate border 6",
              "duplicate split 3",
              "duplicate split 4",
              "duplicate split 5",
              "duplicate tied 3",
              "duplicate tied-twice 3",
              "duplicate tied-twice 4",
              "duplicate tied-twice 4");
      assertThat(run("--duplicates", "discard").code()).isEqualTo(ExitCode.FINE);

      ask(kept, add(2));
      ask(pruned, add(7), add(7), new Save(), new Delete(24), new DeleteSnapshots(12), add(1));
      ask(emptied, new Delete(Long.MAX_VALUE));
      Total.createTables(Adapter.toTyped(before));
      Total.start(
          Adapter.toTyped(before), "total", byTag(before, "pekko.persistence.cassandra.query"));
      await().until(() -> Total.sum() == tagged);
      for (String id : IDS) {
        states.put(id, ask(open(before, id), new Read()));
      }
    } finally {
      stop(before);
    }

    Tool.Result last = run();
    assertThat(last.code()).as(last.out() + last.err()).isEqualTo(ExitCode.FINE);
    assertThat(last.json().get("eventsWritten").asInt()).isEqualTo(2 + 3);
    Tool.Result repair = tool.run("repair", "--restored", "--apply", "--yes");
    assertThat(repair.code()).as(repair.out() + repair.err()).isEqualTo(ExitCode.FINE);

    ActorSystem after = start("holdfast", "snapshot-store");
    try {
      for (String id : IDS) {
        assertThat(ask(open(after, id), new Read())).as(id).isEqualTo(states.get(id));
      }
      FeedOffset offset = FeedOffset.parse(last.json().get("offset").asText());
      Total.start(
          Adapter.toTyped(after),
          "moved",
          SourceProviders.beginningAt(offset, byTag(after, HoldfastReadJournal.IDENTIFIER)));
      ask(Account.open(after, "above", SnapshotSelectionCriteria.none()), add(1));
      assertThat(ask(open(after, "above"), new Read())).isEqualTo("a+" + amount + " at 10");
      ask(open(after, "Account|kept"), add(2), new Save(), new Delete(10), new DeleteSnapshots(16));
      await().until(() -> Total.sum() >= tagged);
      assertThat(Total.sum()).isEqualTo(tagged);

      // Late writes: to an id that has gone on in Holdfast, and to one that has only recovered.
      writeLate("above", 1, 10);
      writeLate("emptied", 0, 5);
      Tool.Result late = run();
      assertThat(findings(late.json()))
          .filteredOn(finding -> !finding.startsWith("note"))
          .containsExactly("clash above");
      assertThat(late.json().get("eventsWritten").asInt()).isEqualTo(1);
      assertThat(late.json().get("snapshotsWritten").asInt()).isZero();
      assertThat(late.json().has("offset")).isFalse();
      assertThat(ask(open(after, "emptied"), new Read())).isEqualTo("+0 at 5");
      erasesKeptEvents(after);
    } finally {
      stop(after);
    }
  }

  /**
   * Both sides delete an event. A late write gives the id back to the import, and then it is
   * removed.
   */
  private void erasesKeptEvents(ActorSystem system) throws Exception {
    ask(open(system, "erased"), new Delete(1));
    assertThat(inFeed(system, "erased")).containsExactly(1L, 2L);
    CASSANDRA
        .session()
        .execute(
            "INSERT INTO %s.metadata (persistence_id, deleted_to) VALUES ('erased', 1)"
                .formatted(old));
    writeLate("erased", 0, 3);
    assertThat(run().json().get("eventsWritten").asInt()).isEqualTo(1);
    CASSANDRA
        .session()
        .execute("DELETE FROM %s.metadata WHERE persistence_id = 'erased'".formatted(old));
    CASSANDRA
        .session()
        .execute(
            "DELETE FROM %s.messages WHERE persistence_id = 'erased' AND partition_nr = 0"
                .formatted(old));
    assertThat(findings(run("--delete-removed").json())).contains("note removed erased");
    assertThat(inFeed(system, "erased")).isEmpty();
  }

  private static List<Long> inFeed(ActorSystem system, String id) throws Exception {
    return Patience.get(
        PersistenceQuery.get(system)
            .getReadJournalFor(HoldfastReadJournal.class, HoldfastReadJournal.IDENTIFIER)
            .currentEventsByTag(Account.TAG, FeedOffset.beginning())
            .filter(event -> event.persistenceId().equals(id))
            .map(event -> event.sequenceNr())
            .runWith(Sink.seq(), system));
  }

  private Tool.Result run(String... options) {
    return tool.run(
        Stream.concat(
                Stream.of("import", "pekko-cassandra", "--from-keyspace", old, "--json", "--yes"),
                Stream.of(options))
            .toArray(String[]::new));
  }

  private Add untagged(int events) {
    return new Add(Stream.generate(() -> ++amount).limit(events).toList(), false);
  }

  private Add add(int events) {
    List<Integer> amounts = untagged(events).amounts();
    amounts.forEach(one -> tagged += one);
    return new Add(amounts, true);
  }

  /** Two actors recover the same events, and both write. */
  private void writeTwice(ActorSystem system, String id, int common, int first, int second)
      throws Exception {
    ActorRef one = open(system, id);
    ask(one, untagged(common));
    ActorRef other = open(system, id);
    ask(other, new Read());
    ask(one, untagged(first));
    ask(other, untagged(second));
  }

  private void writeLate(String id, long partition, long sequenceNr) {
    CASSANDRA
        .session()
        .execute(
            ("INSERT INTO %s.messages (persistence_id, partition_nr, sequence_nr, timestamp, ser_id,"
                    + " writer_uuid, event) VALUES (?, ?, ?, now(), 19, 'late', 0x00000000)")
                .formatted(old),
            id,
            partition,
            sequenceNr);
  }

  private static ActorRef open(ActorSystem system, String id) {
    return Account.open(system, id, SnapshotSelectionCriteria.latest());
  }

  private static SourceProvider<Offset, EventEnvelope<Integer>> byTag(
      ActorSystem system, String journal) {
    return EventSourcedProvider.eventsByTag(Adapter.toTyped(system), journal, Account.TAG);
  }

  private ActorSystem start(String plugins, String snapshots) {
    return PeerSystems.start(CASSANDRA, plugins, snapshots, old, tool.keyspace());
  }
}

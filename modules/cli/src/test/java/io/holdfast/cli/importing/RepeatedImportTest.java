// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import static io.holdfast.cli.importing.OldTables.findings;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.cql.Row;
import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.Tool;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.snapshots.SnapshotCriteria;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs that follow an earlier import. */
@Tag("slow")
@Tag("cli")
class RepeatedImportTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private final Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());
  private final OldTables old = new OldTables(CASSANDRA.session(), CASSANDRA.newKeyspaceName());

  @Test
  void passesOverUnchangedIdsAndMissesNoChange() throws Exception {
    for (String id :
        List.of(
            "same",
            "longer",
            "border",
            "pruned",
            "emptied",
            "saved",
            "resaved",
            "unsaved",
            "reborn",
            "rival",
            "cleaned",
            "lost-snapshot")) {
      old.events(id, 0, 1, 5, "a");
      old.snapshot(id, 2, 1);
      old.snapshot(id, 4, 1);
    }
    old.events("gap", 0, 3, 4, "a");
    assertThat(findings(run())).containsExactly("gap gap 1");

    old.events("new", 0, 1, 1, "a");
    old.events("longer", 0, 6, 6, "a");
    old.events("border", 2, 6, 6, "a");
    old.deleteTo("pruned", 2);
    old.deleteTo("emptied", 5);
    old.snapshot("saved", 3, 1);
    old.snapshot("resaved", 2, 2);
    old.deleteSnapshots("unsaved", 2, 2);
    old.removeEvents("reborn");
    old.events("reborn", 0, 1, 5, "a");
    old.events("rival", 0, 5, 5, "b");
    old.removeEvents("cleaned");

    try (KeyspaceReader keyspace = tool.open();
        LocalNode node = LocalNode.start(keyspace)) {
      Patience.get(node.snapshots().delete("lost-snapshot", SnapshotCriteria.between(2, 2)));
    }
    JsonNode second = run("--gaps", "keep");
    assertThat(findings(second))
        .containsExactlyInAnyOrder(
            "note gap gap 1", "different reborn", "note duplicate rival 5", "removed cleaned");
    assertThat(second.path("idsUnchanged").asInt()).isEqualTo(1);
    assertThat(second.get("eventsWritten").asInt()).isEqualTo(1 + 1 + 1 + 2);
    assertThat(second.get("snapshotsWritten").asInt()).isEqualTo(3);
    assertThat(second.get("expectedStopSeconds").asLong()).isPositive();

    JsonNode third = run("--delete-removed");
    assertThat(findings(third))
        .containsExactlyInAnyOrder(
            "different reborn", "note duplicate rival 5", "note removed cleaned");
    assertThat(third.get("idsUnchanged").asInt()).isEqualTo(14 - 3);
    assertThat(findings(run("--verify")))
        .containsExactlyInAnyOrder("different reborn", "note duplicate rival 5");
  }

  @Test
  void findsLateWritesBelowTheLastEvent() throws Exception {
    for (String id : List.of("same", "rival", "rival-and-longer", "overwritten", "thinned")) {
      old.events(id, 0, 1, 3, "a");
      old.events(id, 1, 4, 5, "a");
    }
    old.events("filled", 0, 1, 1, "a");
    old.events("filled", 0, 3, 5, "a");
    assertThat(findings(run("--gaps", "keep"))).containsExactly("note gap filled 2");

    old.events("filled", 0, 2, 2, "a");
    old.events("rival", 0, 2, 2, "b");
    old.events("rival-and-longer", 0, 2, 2, "b");
    old.events("rival-and-longer", 1, 6, 6, "a");
    old.change("overwritten", "event = 0x00");
    old.run(
        "DELETE FROM %s.journal WHERE persistence_id = 'thinned' AND partition_nr = 0 AND sequence_nr = 2");
    for (int again = 0; again < 2; again++) {
      JsonNode late = run();
      assertThat(findings(late))
          .filteredOn(finding -> finding.startsWith("different"))
          .containsExactlyInAnyOrder(
              "different filled",
              "different rival",
              "different rival-and-longer",
              "different overwritten",
              "different thinned");
      assertThat(late.get("idsUnchanged").asInt()).isEqualTo(1);
      assertThat(late.get("eventsWritten").asInt()).isZero();
    }
  }

  @Test
  void restoresLastEventsThatTheTargetHasLost() throws Exception {
    for (String id : List.of("same", "emptied", "shortened")) {
      old.events(id, 0, 1, 5, "a");
    }
    run();
    old.events("shortened", 0, 6, 7, "a");
    run();
    inTarget("DELETE FROM %s.events WHERE persistence_id = 'emptied' AND partition_nr = 0");
    inTarget(
        "DELETE FROM %s.events WHERE persistence_id = 'shortened' AND partition_nr = 0 AND seq_nr > 5");
    assertThat(findings(run("--verify")))
        .containsExactlyInAnyOrder("behind emptied", "behind shortened");

    JsonNode again = run();
    assertThat(findings(again)).isEmpty();
    assertThat(again.get("eventsWritten").asInt()).isEqualTo(5 + 2);
    assertThat(again.get("idsUnchanged").asInt()).isEqualTo(1);
    assertThat(findings(run("--verify"))).isEmpty();
  }

  @Test
  void comparesAllEventsWithoutFingerprints(@TempDir Path folder) throws Exception {
    old.events("same", 0, 1, 5, "a");
    old.events("lost", 0, 1, 5, "a");
    run();
    inTarget("DELETE FROM %s.events WHERE persistence_id = 'lost' AND partition_nr = 0");
    inTarget("DROP TABLE %s.import_fingerprints");
    Path config =
        Files.writeString(folder.resolve("a.conf"), "holdfast.cassandra.schema.create = off");
    Tool.Result without = tool.run(old.command("--json", "--config", config.toString()));
    assertThat(without.code()).as(without.err()).isEqualTo(ExitCode.FINE);
    assertThat(without.err())
        .contains("CREATE TABLE IF NOT EXISTS %s.import_fingerprints".formatted(tool.keyspace()));
    assertThat(without.json().get("events").asInt()).isEqualTo(10);
    assertThat(without.json().get("eventsWritten").asInt()).isEqualTo(5);
  }

  @Test
  void printsAnOffsetAfterTheBatchesOfKilledRuns(@TempDir Path folder) throws Exception {
    String config =
        Files.writeString(folder.resolve("a.conf"), "holdfast.feed.settle-timeout = 1 s")
            .toString();
    old.events("unlogged", 0, 1, 2, "a");
    old.events("refused", 0, 1, 1, "a");
    run();
    killLastRunBefore(1);
    old.events("refused", 0, 5, 5, "a");
    old.change("refused", "event = 0x00");
    run();
    old.events("unsettled", 0, 1, 1, "a");
    run();
    killLastRunBefore(2);
    FeedOffset offset = FeedOffset.parse(run("--config", config).get("offset").asText());

    for (int start = 0; start < 2; start++) {
      Imported.recover(tool, List.of("unlogged", "refused", "unsettled"));
    }
    assertThat(Imported.feed(tool, offset)).isEmpty();
    assertThat(Imported.feed(tool, FeedOffset.beginning()))
        .containsExactlyInAnyOrder("unlogged 1", "unlogged 2", "refused 1", "unsettled 1");
  }

  /** Leaves the tables as a kill does that comes just before a row of the run's log is stored. */
  private void killLastRunBefore(long position) {
    List<Row> writers = inTarget("SELECT number, writer_id FROM %s.writers WHERE bucket = 0");
    Row last = writers.get(writers.size() - 1);
    inTarget(
        "DELETE retired_at, log_end FROM %s.writers WHERE bucket = 0 AND number = "
            + last.getLong(0));
    inTarget(
        "DELETE FROM %s.commit_log WHERE bucket = 0 AND writer_id = "
            + last.getUuid(1)
            + " AND position >= "
            + position);
  }

  private List<Row> inTarget(String cql) {
    return CASSANDRA.session().execute(cql.replace("%s", tool.keyspace())).all();
  }

  private JsonNode run(String... options) throws Exception {
    Tool.Result result =
        tool.run(
            old.command(
                Stream.concat(Stream.of("--json"), Stream.of(options)).toArray(String[]::new)));
    assertThat(result.code())
        .as(result.out() + result.err())
        .isIn(ExitCode.FINE, ExitCode.NEGATIVE);
    return result.json();
  }

  /** A recovery would fail if those numbers counted as deleted. */
  @Test
  void fillsAKeptGapAfterASnapshot() throws Exception {
    old.events("late", 0, 8, 9, "a");
    old.deleteTo("late", 2);
    old.snapshot("late", 4, 1);

    assertThat(findings(run("--gaps", "keep"))).containsExactly("note gap late 3");

    try (KeyspaceReader keyspace = tool.open();
        LocalNode node = LocalNode.start(keyspace)) {
      assertThat(node.settled("late").deletedTo()).isEqualTo(4);
      assertThat(node.settled("late").sequenceNr()).isEqualTo(9);
    }
    assertThat(findings(run("--verify"))).allMatch(finding -> finding.startsWith("note"));
  }
}

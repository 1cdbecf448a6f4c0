// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import static io.holdfast.cli.importing.OldTables.findings;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.cli.Tool;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.copy.EventReads;
import io.holdfast.cli.importing.IdListing.Fact;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.serialization.SerializedObject;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Imports unusual tables while they change. */
@Tag("cli")
class ImportTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final String ODD = "Konto|ü '%s\"\n😀|";

  @Test
  @Tag("slow")
  void importsInPasses(@TempDir Path folder) throws Exception {
    Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());
    OldTables old = new OldTables(CASSANDRA.session(), CASSANDRA.newKeyspaceName());
    old.events(ODD, 0, 1, 4, "a");
    old.events(ODD, 2, 5, 40, "b");
    old.change(ODD, "tag2 = 'old', meta = 0x01, meta_ser_id = 7, meta_ser_manifest = 'm'");
    old.events("pruned", 9_000, 4_999_999_990L, 5_000_000_005L, "a");
    old.deleteTo("pruned", 5_000_000_000L);
    old.deleteTo("deleted", 700_000);
    old.snapshot("only-snapshots", 0, 1);
    old.snapshot("only-snapshots", 900, 2);
    old.events("above", 0, 1, 3, "a");
    old.snapshot("above", 250, 3);
    old.events("removed", 0, 1, 2, "a");
    old.run(
        "UPDATE %s.journal SET used = true WHERE persistence_id = 'removed' AND partition_nr = 0");
    old.events("gap", 0, 1, 2, "a");
    old.events("gap", 0, 5, 6, "a");
    old.events("split", 0, 1, 5, "a");
    old.events("split", 0, 3, 4, "b");
    old.events("envelope", 0, 1, 1, "a");
    old.change("envelope", "message = 0x01");
    CASSANDRA.session().execute(old.batch("large", 0, 1, 1, "a", 5_000));
    String config =
        Files.writeString(folder.resolve("a.conf"), "holdfast.journal.max-batch-bytes = 4 KiB")
            .toString();

    Tool.Result first = tool.run(old.command("--json", "--config", config));
    assertThat(first.code()).as(first.err()).isEqualTo(ExitCode.NEGATIVE);
    assertThat(findings(first.json()))
        .containsExactlyInAnyOrder(
            "note gap above 4",
            "note gap only-snapshots 1",
            "gap gap 3",
            "duplicate split 3",
            "duplicate split 4",
            "duplicate split 5",
            "unreadable envelope 1",
            "too-large large 1");
    assertThat(first.json().get("eventsWritten").asInt()).isEqualTo(40 + 5 + 3 + 2);

    old.events(ODD, 2, 41, 42, "c");
    old.events("pruned", 9_002, 5_000_000_021L, 5_000_000_022L, "a");
    old.deleteTo("pruned", 5_000_000_020L);
    old.events("above", 1, 251, 251, "b");
    old.snapshot("above", 250, 4);
    old.run("DELETE FROM %s.states WHERE persistence_id = 'only-snapshots' AND sequence_nr = 0");
    old.removeEvents("removed");
    old.change("envelope", "message = null");
    Tool.Result second =
        tool.run(
            old.command("--json", "--duplicates", "discard", "--gaps", "keep", "--delete-removed"));
    assertThat(second.code()).as(second.out() + second.err()).isEqualTo(ExitCode.FINE);
    assertThat(second.json().get("eventsWritten").asInt()).isEqualTo(2 + 2 + 1 + 4 + 4 + 1 + 1);
    assertThat(second.json().get("events").asInt())
        .as("and one each of ODD and above")
        .isEqualTo(15 + 2);

    try (KeyspaceReader keyspace = tool.open();
        LocalNode node = LocalNode.start(keyspace)) {
      assertThat(Stream.of("pruned", "deleted", "only-snapshots", "above", "removed", "split"))
          .map(node::settled)
          .map(stream -> stream.deletedTo() + "-" + stream.sequenceNr())
          .containsExactly(
              "5000000020-5000000022", "700000-700000", "900-900", "0-251", "2-2", "0-5");
      assertThat(Patience.get(keyspace.readSnapshotTimes("above"))).isEqualTo(Map.of(250L, 4L));
      assertThat(Patience.get(keyspace.readSnapshotTimes("only-snapshots"))).containsOnlyKeys(900L);
      assertThat(events(node, "split", 5))
          .map(EventRow::writerUuid)
          .containsExactly("a", "a", "b", "b");
      byte[] payload = new byte[8];
      new Random(1).nextBytes(payload);
      assertThat(events(node, ODD, 42))
          .hasSize(42)
          .startsWith(
              new EventRow(
                  ODD,
                  1,
                  OldTables.TIME,
                  "a",
                  "v1",
                  Set.of("all", "old"),
                  new EventRow.ActorEvent(
                      new SerializedObject(OldTables.STRINGS, "", ByteString.fromArray(payload))),
                  new SerializedObject(7, "m", ByteString.fromInts(1))));
    }

    old.change("gap", "event = 0x00");
    old.events("split", 0, 6, 6, "a");
    old.events(ODD, 2, 43, 43, "c");
    old.run(
        "UPDATE %s.states SET snapshot_data = 0x62 WHERE persistence_id = 'above' AND sequence_nr = 250");
    old.run("DELETE FROM %s.states WHERE persistence_id = 'only-snapshots'");
    Path report = folder.resolve("ids.jsonl");
    Tool.Result verified = tool.run(old.command("--verify", "--report", report.toString()));
    assertThat(verified.code()).as(verified.err()).isEqualTo(ExitCode.NEGATIVE);
    assertThat(verified.out())
        .contains(
            "different: gap: the events from 1 on differ",
            "different: above: the bytes of a snapshot",
            "\nduplicate: split at 6",
            "removed: only-snapshots",
            "\\u000a😀|: 1 event is new",
            "must not be used in Holdfast yet: 5");
    List<String> equal = new ArrayList<>();
    for (String line : Files.readAllLines(report)) {
      JsonNode id = new ObjectMapper().readTree(line);
      if (id.get("equal").asBoolean()) {
        assertThat(id.get("source")).isEqualTo(id.get("target"));
        equal.add(id.get("persistenceId").asText() + " " + id.at("/target/events"));
      }
    }
    assertThat(equal).containsExactlyInAnyOrder("pruned 2", "deleted 0", "envelope 1", "large 1");
  }

  @Test
  @Tag("slow")
  void dryRunNamesTheSettingsThatNeedAction(@TempDir Path folder) throws Exception {
    Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());
    OldTables old = new OldTables(CASSANDRA.session(), CASSANDRA.newKeyspaceName());
    old.events("pruned", 0, 1, 2, "a");
    old.deleteTo("pruned", 1);
    Path config =
        Files.writeString(
            folder.resolve("a.conf"),
            """
            pekko.persistence.journal.plugin = "pekko.persistence.cassandra.journal"
            pekko.persistence.cassandra {
              session-provider = "shop.Sessions"
              service-discovery.name = "secret"
              datastax-java-driver-config = "shop.driver"
              journal.event-adapters { one = "shop.One", two = "shop.Two" }
              journal.circuit-breaker.max-failures = 7
              events-by-tag.bucket-size = Day
            }
            holdfast.journal.circuit-breaker.max-failures = 7
            """);
    Tool.Result dry = tool.run(old.command("--dry-run", "--config", config.toString()));
    assertThat(dry.code()).as(dry.err()).isEqualTo(ExitCode.FINE);
    assertThat(dry.out().lines().filter(line -> line.startsWith("setting: ")))
        .map(line -> line.split(": ", -1)[1])
        .containsExactlyInAnyOrder(
            "pekko.persistence.journal.plugin",
            "pekko.persistence.cassandra.session-provider",
            "pekko.persistence.cassandra.service-discovery",
            "pekko.persistence.cassandra.datastax-java-driver-config",
            "pekko.persistence.cassandra.journal.event-adapters");
    assertThat(dry.out())
        .contains("SessionSetup", "holdfast.journal.event-adapters", "Expect a stop of")
        .doesNotContain("secret");
  }

  private static List<EventRow> events(LocalNode node, String id, long to) {
    List<EventRow> rows = new ArrayList<>();
    new EventReads(node.storage(), node.reads()).forEachPage(id, 1, to, rows::addAll);
    return rows;
  }

  @Test
  void keepsLongListsInFiles() {
    try (IdListing listing = new IdListing()) {
      // These ids share a bucket.
      List<String> ids = List.of(ODD + "a", ODD + (char) ('a' + 1024));
      for (String id : ids) {
        LongStream.range(0, 10_000).forEach(nr -> listing.add(id, Fact.PARTITION, nr, 0));
        listing.add(id, Fact.SNAPSHOT, 7, 1);
      }
      assertThat(listing.buckets()).hasSize(1);
      List<ListedId> found = new ArrayList<>();
      listing.read(
          listing.buckets()[0],
          slice -> {
            assertThat(slice).hasSizeLessThan(2);
            found.addAll(slice);
          });
      assertThat(found).map(ListedId::id).containsExactlyInAnyOrderElementsOf(ids);
      assertThat(found).map(id -> id.partitions().size()).containsOnly(10_000);
      assertThat(found).map(ListedId::latestSnapshot).containsOnly(7L);
    }
  }
}

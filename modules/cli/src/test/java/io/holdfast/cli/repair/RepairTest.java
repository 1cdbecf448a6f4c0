// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.cql.Row;
import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.Application;
import io.holdfast.cli.Diary;
import io.holdfast.cli.Tool;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.cli.verify.Damages;
import io.holdfast.cli.verify.Finding;
import io.holdfast.cli.verify.FindingKind;
import io.holdfast.cli.verify.LoggedBatch;
import io.holdfast.cli.verify.Report;
import io.holdfast.testkit.CassandraExtension;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorRef;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A keyspace that is damaged with CQL, and repaired. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RepairTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final Instant LONG_AGO = Instant.parse("2020-01-01T00:00:00Z");

  private final Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());
  private Application node;

  private Tool.Result run(String... arguments) {
    return tool.run(
        Stream.concat(Stream.of(arguments), Stream.of("--pause", "200")).toArray(String[]::new));
  }

  @BeforeAll
  void fill() throws Exception {
    node = Application.start(CASSANDRA.config(), tool.keyspace());
    for (String stream :
        List.of("Running", "Deleted", "Cleared", "Unlogged", "Returned", "Continued")) {
      node.append(stream, 3);
      node.append(stream, 1);
      node.append(stream, 1);
    }
    node.append("Continued", 1);
    for (String claimed : List.of("Running", "Deleted", "Cleared")) {
      get(node.store().truncateStream(claimed, 2));
    }
    for (String actor : List.of("beyond", "broken")) {
      ActorRef diary = Diary.open(node.system().classicSystem(), actor);
      Diary.ask(diary, new Diary.Write(5));
      Diary.ask(diary, new Diary.Save(actor.equals("beyond") ? 10 : 100_000));
      Diary.ask(diary, new Diary.Write(1));
    }
    ActorRef changed = Diary.open(node.system().classicSystem(), "changed");
    for (int snapshot = 1; snapshot <= 3; snapshot++) {
      Diary.ask(changed, new Diary.Write(1));
      Diary.ask(changed, new Diary.Save(10));
    }
    ActorRef shortened = Diary.open(node.system().classicSystem(), "shortened");
    Diary.ask(shortened, new Diary.Write(5));
    Diary.ask(shortened, new Diary.Save(100_000));
    Diary.ask(shortened, new Diary.Delete(4));
    try (Application second = Application.start(CASSANDRA.config(), tool.keyspace())) {
      second.append("Second", 1);
    }
  }

  private Damages damages(KeyspaceReader reader) {
    return new Damages(CASSANDRA.session(), reader);
  }

  /** Earlier builds left the copy of a damaged event behind when they deleted the event. */
  @Test
  @Order(0)
  void removesTheCopiesOfEventsThatWereLostBeforeTheirDeletion() throws Exception {
    node.append("Stale", 1);
    node.append("Stale", 1);
    String table = tool.keyspace() + ".event_copies";
    List<Row> copies =
        await()
            .until(
                () ->
                    CASSANDRA.session().execute("SELECT * FROM " + table).all().stream()
                        .filter(row ->
                            row
                                .getMap("lane_copies", Long.class, ByteBuffer.class)
                                .values()
                                .stream()
                                .anyMatch(copy ->
                                    StandardCharsets.ISO_8859_1
                                        .decode(copy)
                                        .toString()
                                        .contains("Stale")))
                        .toList(),
                found -> !found.isEmpty());
    get(node.store().truncateStream("Stale", 2));
    CASSANDRA
        .session()
        .execute(
            "UPDATE %s USING TIMESTAMP 1 SET lane_copies = lane_copies + ? WHERE writer_id = ? AND bucket = 0 AND position = 0"
                .formatted(table),
            copies.get(0).getMap("lane_copies", Long.class, ByteBuffer.class),
            copies.get(0).getUuid("writer_id"));
    assertThat(mended(run("repair", "--apply", "--yes", "--json"))).containsExactly("stale-copies");
    node.assertWhole(List.of("Stale"));
  }

  @Test
  @Order(1)
  void leavesStreamsToOwnersThatRun() {
    try (KeyspaceReader reader = tool.open()) {
      damages(reader).deleteHalf("Running", 4);
      Tool.Result repaired = run("repair", "--apply", "--yes");
      assertThat(repaired.code()).isEqualTo(ExitCode.FINE);
      assertThat(repaired.out())
          .containsPattern("Running: events 2 to 4, left to its owner, writer 1 at .*, which is");
      Tool.Result refused = run("repair", "--stopped");
      assertThat(refused.code()).isEqualTo(ExitCode.WRONG_USE);
      assertThat(refused.err()).contains("The node pekko://test@127.0.0.1", "was still running");
    } finally {
      node.close();
    }
  }

  @Test
  @Order(2)
  void mendsWhatHasOneRightEnd(@TempDir Path folder) throws Exception {
    node.close();
    try (KeyspaceReader reader = tool.open()) {
      Damages damages = damages(reader);
      damages.deleteHalf("Running", 4);
      damages.deleteHalf("Deleted", 4);
      damages.forgetLogged("Cleared", 5);
      damages.claimHalf("Cleared");
      damages.forgetLogged("Unlogged", 5);
      damages.bringBack("Continued", "Returned");
      damages.addSnapshot("beyond", 99);
      damages.loseChunk("broken");
      damages.changeSnapshot("changed", 1);
      damages.changeSnapshot("changed", 3);
      damages.orphanChunk(LONG_AGO);
      damages.addSilentWriter();
      damages.loseSecondWriter();
    }
    Path record = folder.resolve("record");
    String[] repair = {
      "repair",
      "--apply",
      "--yes",
      "--stopped",
      "--json",
      "--give-up-snapshots=beyond",
      "--record",
      record.toString()
    };

    // A take-over relies on the list of writers, so that is mended before.
    Tool.Result first = run(repair);
    assertThat(first.code()).isEqualTo(ExitCode.FINE);
    assertThat(mended(first))
        .containsExactlyInAnyOrder(
            "epochs-out-of-order",
            "snapshot-beyond-stream",
            "missing-chunks",
            "changed-snapshot",
            "changed-snapshot",
            "orphaned-chunks",
            "silent-writer",
            "missing-writer",
            "unlisted-writer");
    assertThat(first.json().at("/left/findings").findValuesAsText("detail"))
        .hasSize(4)
        .containsOnly("not mended before the writer logs are");
    assertThat(mended(run(repair)))
        .containsExactlyInAnyOrder(
            "undeleted-events", "undeleted-events", "uncleared-events", "unadopted-batch");

    assertThat(run("verify").out()).contains("nothing found");
    assertThat(tool.run("stream", "show", "Deleted", "--json").json().get("firstVersion").asLong())
        .isEqualTo(5);
    try (KeyspaceReader reader = tool.open()) {
      assertThat(get(reader.readSnapshots("changed")))
          .singleElement()
          .satisfies(kept -> assertThat(kept.sequenceNr()).isEqualTo(2));
    }
    assertThat(version("Cleared")).isEqualTo(4);
    assertThat(version("Unlogged")).isEqualTo(5);
    assertThat(version("Returned")).isEqualTo(5);
    assertThat(Files.readAllLines(record))
        .hasSize(22)
        .allSatisfy(line -> assertThat(line).contains(tool.keyspace()))
        .filteredOn(line -> line.contains("\"done\""))
        .hasSize(11);
  }

  private static List<String> mended(Tool.Result repaired) throws Exception {
    JsonNode changes = repaired.json().get("changes");
    assertThat(changes.findValuesAsText("state")).containsOnly("done");
    return changes.findValuesAsText("kind");
  }

  private long version(String stream) throws Exception {
    return tool.run("stream", "show", stream, "--json").json().get("version").asLong();
  }

  @Test
  @Order(3)
  void changesNothingUnlessAsked() throws Exception {
    try (KeyspaceReader reader = tool.open()) {
      damages(reader).loseChunk("shortened");
      UUID orphan = damages(reader).orphanChunk(LONG_AGO.plusSeconds(1));

      Tool.Result planned = run("repair", "--stopped");
      assertThat(planned.code()).isEqualTo(ExitCode.NEGATIVE);
      assertThat(planned.out())
          .contains(
              "orphaned-chunks: " + orphan,
              "  planned: delete the parts of the snapshot",
              "shortened: snapshot 5, 1 of 2 parts; not mended, since the events up to 4 are deleted",
              "Findings without a change: 1");
      assertThat(get(reader.countChunks(orphan))).isEqualTo(1);

      Reads reads = new Reads(reader);
      Set<LoggedBatch> lost =
          LongStream.rangeClosed(1, Report.MOST_LOST)
              .mapToObj(i -> new LoggedBatch(new UUID(0, 1), i, 0, "Lost", i, i, 1))
              .collect(Collectors.toSet());
      Finding missing =
          new Finding(FindingKind.MISSING_EVENTS, "Lost", 1, 2L * Report.MOST_LOST, "");
      Report many =
          new Report(tool.keyspace(), 1, 1, Duration.ZERO, false, 0, List.of(missing), lost);
      assertThat(new Planner(reads, many, true, true, Consent.NONE).plan().left())
          .extracting(Finding::subject)
          .containsExactly("Lost");

      Finding finding =
          new Finding(FindingKind.ORPHANED_CHUNKS, orphan.toString(), 0, 0, "saved long ago");
      Repair repair =
          new Repair(
              reads,
              List.of(new DeleteChunks(List.of(finding))),
              new ChangeRecord(tool.keyspace(), null));
      reads.stop();
      assertThatThrownBy(() -> repair.run(1, line -> {})).isInstanceOf(CancellationException.class);
      assertThat(repair.results())
          .extracting(result -> result.state().toString())
          .containsExactly("planned");
      assertThat(get(reader.countChunks(orphan))).isEqualTo(1);
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import static io.holdfast.cli.Application.get;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.Application;
import io.holdfast.cli.Diary;
import io.holdfast.cli.Tool;
import io.holdfast.cli.Tool.Result;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.criteria.Truncation;
import io.holdfast.internal.entity.StreamProperties;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** {@code stream export} of many streams, while a node runs. */
@Tag("slow")
@Tag("cli")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BulkExportTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private final Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());
  private Application node;

  @TempDir private Path folder = Path.of("");

  @BeforeAll
  void start() throws Exception {
    node = Application.start(CASSANDRA.config(), tool.keyspace());
    get(node.store().ready());
  }

  @AfterAll
  void stop() {
    node.close();
  }

  private Path out() {
    return folder.resolve("out");
  }

  private Result export(int code, String option, Object value) {
    Result result =
        tool.run("stream", "export", option, value.toString(), "--out", out().toString());
    assertThat(result.code()).as(result.toString()).isEqualTo(code);
    return result;
  }

  private static List<Path> files(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.sorted().toList();
    }
  }

  @Test
  void writesTheSameLinesAsTheExportsOfSingleStreams() throws Exception {
    for (String id : List.of("Order|short", "Order|long", "Order|last", "Order|gone", "Orders|1")) {
      node.append(id, 3);
    }
    node.append("Order|long", 10);
    node.append("Order|long", 10);
    get(node.store().truncateStream("Order|long", 3));
    get(node.store().setStreamMetadata("Order|last", StreamMetadata.none().withMaxCount(1)));
    get(node.store().deleteStream("Order|gone", ExpectedVersion.any()));
    Diary.ask(Diary.open(node.system().classicSystem(), "Order|actor"), new Diary.Write(2));

    assertThat(export(0, "--prefix", "Order|").out())
        .contains(
            "25 events of 3 streams to 1 file",
            "2 events of 1 persistent actor",
            "1 stream has no events");

    Path events = out().resolve("events-000001.jsonl");
    assertThat(files(folder)).containsExactly(out());
    assertThat(files(out())).containsExactly(out().resolve("actors.jsonl"), events);
    assertThat(Files.readAllLines(events))
        .containsExactlyInAnyOrderElementsOf(singly("Order|short", "Order|long", "Order|last"));
    assertThat(Files.readAllLines(out().resolve("actors.jsonl"))).isEqualTo(singly("Order|actor"));
    assertThat(export(2, "--prefix", "Order|").err()).contains("exists already");
  }

  private List<String> singly(String... ids) {
    return Stream.of(ids).flatMap(id -> tool.run("stream", "export", id).out().lines()).toList();
  }

  @Test
  void takesAFileOfIdsAsPeopleSaveIt() throws Exception {
    List<String> ids = IntStream.range(0, 30).mapToObj(i -> "Café|a " + i).toList();
    for (String id : ids) {
      node.append(id, 2);
    }
    String text = "\ufeff" + String.join("\r\n", ids.subList(1, 30)) + "\r\n\r\n \r\n" + ids.get(1);
    Path file = folder.resolve("ids.txt");

    assertThat(IdFile.read(Files.writeString(file, text, UTF_16LE).toString()))
        .containsExactlyElementsOf(ids.subList(1, 30));
    assertThat(export(2, "--id-file", Files.writeString(file, ids.get(0), ISO_8859_1)).err())
        .contains("Save it in UTF-8");
    assertThat(export(1, "--id-file", Files.writeString(file, text + "\nCafé|typo")).err())
        .contains("no stream for 1 id", "'Café|typo'");
    assertThat(files(folder)).containsExactly(file);
    assertThat(export(0, "--id-file", Files.writeString(file, text)).out())
        .contains("58 events of 29 streams");
  }

  @Test
  void leavesNothingUnlessItIsComplete() throws Exception {
    node.append("Bill|1", 3);
    node.append("Bill|2", 3);
    node.append("Bill|2", 3);
    Result interrupted =
        tool.failingAt(
            "Exporting", "stream", "export", "--prefix", "Bill|", "--out", out().toString());
    assertThat(interrupted.code()).as(interrupted.toString()).isEqualTo(3);
    assertThat(export(1, "--prefix", "Bills|").err()).contains("no events");
    assertThat(tool.run("stream", "export", "--prefix=Bills|", "--out=" + out()).err())
        .contains("no events in the streams whose ids begin with 'Bills|'");
    assertThat(tool.run("stream", "export", "--prefix", "Bill|").code()).isEqualTo(2);

    CASSANDRA
        .session()
        .execute(
            "DELETE FROM %s.events WHERE persistence_id = 'Bill|2' AND partition_nr = 0 AND seq_nr = 2"
                .formatted(tool.keyspace()));
    assertThat(export(1, "--prefix", "Bill|").err()).contains("Nothing was exported", "Bill|2");

    assertThat(files(folder)).isEmpty();
  }

  private static EventRow row(String id, long version) {
    var data =
        new EventData(
            "e" + version, "Counted", SerializedPayload.json(1, ByteString.fromString("1")), null);
    return new EventRow(id, version, 0, "", "", Set.of(), new EventRow.StreamEvent(data), null);
  }

  @Test
  void dividesOnlyLongStreamsAndThoseWithGapsAndAnImportJoinsThem() throws Exception {
    var uncut = StreamProperties.NONE.info(/* version= */ 8, /* deletedTo= */ 0, Truncation.NONE);
    try (ExportFolder export = new ExportFolder(out(), /* fullFileBytes= */ 400)) { // 3 lines
      IntStream.rangeClosed(1, 8).forEach(version -> export.add(row("Part|long", version), uncut));
      IntStream.of(1, 2, 5).forEach(version -> export.add(row("Part|gap", version), uncut));
      export.add(row("Part|short", 1), uncut);
      assertThat(files(files(folder).get(0)))
          .allMatch(file -> file.toString().endsWith(".incomplete"));
      export.complete();
    }

    List<Integer> lines = new ArrayList<>();
    for (Path file : files(out())) {
      lines.add(Files.readAllLines(file).size());
      Result result = tool.run("stream", "import", file.toString(), "-y");
      if (file.endsWith("events-000004.jsonl")) {
        assertThat(result.err()).contains("--after 2");
        result = tool.run("stream", "import", file.toString(), "-y", "--after", "2");
      }
      assertThat(result.code()).as(result.toString()).isZero();
    }
    assertThat(lines).containsExactly(6, 2, 2, 1, 1);
    assertThat(get(node.store().getStreamVersion("Part|long"))).isEqualTo(8);
    assertThat(get(node.store().readStream("Part|gap")).events())
        .map(StreamDomainEvent::id)
        .containsExactly("e1", "e2", "e5");
  }
}

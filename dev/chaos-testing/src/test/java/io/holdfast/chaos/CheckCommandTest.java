// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.holdfast.chaos.history.Consistency;
import io.holdfast.chaos.history.Event;
import io.holdfast.chaos.history.Expected;
import io.holdfast.chaos.history.HistoryWriter;
import io.holdfast.chaos.history.Observation;
import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Outcome;
import io.holdfast.chaos.history.Result;
import io.holdfast.chaos.page.RunResult;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Document;
import org.xml.sax.InputSource;
import picocli.CommandLine;

class CheckCommandTest {
  private static final String STREAM = "Order|<1>";

  @TempDir Path folder;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private Path file() {
    return folder.resolve("history.jsonl");
  }

  private int check(String... options) {
    CommandLine command =
        ChaosMain.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(err));
    return command.execute(
        Stream.concat(Stream.of("check", file().toString()), Stream.of(options))
            .toArray(String[]::new));
  }

  /** An event that is acknowledged, and is or is not there in the end. */
  private void record(List<Event> inTheEnd) {
    try (HistoryWriter history = HistoryWriter.create(file(), 42, Map.of("nodes", "3"))) {
      history.startConsumer("reader", "feed", "", 0);
      long fault = history.beginFault("freeze", "app-2", "for 3 s");
      long append =
          history.invoke(
              "client-1", new Operation.Append(STREAM, List.of("a"), Expected.exactly(0)));
      history.complete(append, Outcome.ok(new Result.Appended(1, 1, false)));
      history.deliver("reader", STREAM, 1, "a");
      history.endFault(fault);
      long unknown =
          history.invoke("client-2", new Operation.Append(STREAM, List.of("b"), Expected.any()));
      long version =
          history.invoke("client-3", new Operation.GetVersion(STREAM, Consistency.OWNER));
      history.complete(version, Outcome.ok(new Result.Version(1)));
      history.complete(unknown, new Outcome.Unknown("no answer"));
      history.caughtUp("reader");
      long last = history.invoke("last", Operation.Read.last(STREAM, 1));
      history.complete(last, Outcome.ok(new Result.Events(1, 0, inTheEnd)));
    }
  }

  @Test
  void saysThatNothingWasFound() {
    record(List.of(new Event(1, "a")));
    assertThat(check()).isZero();
    assertThat(out.toString())
        .contains("Verdict: nothing found in 4 operations, 3 of them acknowledged.")
        .contains("Calls that ended unknown: 1 of 4")
        .contains("Faults: freeze 1")
        .contains("Events delivered, with duplicates: feed reader 1")
        .containsPattern("append +1 +0 +0 +0 +1")
        .doesNotContain("Note:");
    assertThat(folder).isDirectoryNotContaining("glob:**violations");
  }

  @Test
  void drawsWhatItHasFound() throws Exception {
    record(List.of());
    Path json = folder.resolve("verdict.json");
    assertThat(check("--json", json.toString())).isEqualTo(1);
    Path drawing = folder.resolve("history.jsonl.violations").resolve("01-LOST-Order__1_.html");
    assertThat(out.toString())
        .contains("LOST in stream 'Order|<1>'")
        .contains("Look at " + drawing);

    JsonNode verdict = JsonMapper.builder().build().readTree(json.toFile());
    assertThat(verdict.at("/violations/0/kind").asText()).isEqualTo("LOST");
    assertThat(folder.resolve(verdict.at("/violations/0/drawing").asText()))
        .as("named relative to the verdict")
        .isEqualTo(drawing);
    assertThat(verdict.at("/operations/append/ok").asInt()).isEqualTo(1);
    assertThat(verdict.at("/seed").asInt()).isEqualTo(42);

    String page = Files.readString(drawing);
    assertThat(page)
        .as("needs no other file")
        .doesNotContain("http:", "https:", "src=", "href=", "url(", "@import", "{{")
        .contains("prefers-color-scheme: dark", "Order|&lt;1&gt;");
    String svg = page.substring(page.indexOf("<svg"), page.indexOf("</svg>") + 6);
    Document picture =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(new InputSource(new StringReader(svg)));
    assertThat(svg)
        .contains("class=\"fault\"", "client-1", "client-2", "reader", "freeze app-2")
        .contains("class=\"ok marked\"", "class=\"unknown other\"", "class=\"delivery other\"");
    assertThat(picture.getElementsByTagName("rect").getLength()).isEqualTo(1 + 4);
  }

  /**
   * From a run with the planted bug {@code epoch_read_repairs_one_row} and seed 4: the writes of
   * one actor, and the recovery that got only the first event of the last batch.
   */
  @Test
  void findsTheTornBatchOfARecordedRun() throws Exception {
    Files.copy(Path.of("src", "test", "resources", "torn-batch.jsonl"), file());

    assertThat(check()).isOne();
    assertThat(out.toString())
        .contains("Verdict: 1 violations", "TORN_BATCH in stream 'actors-6-actor-0'", "#6212");
  }

  @Test
  void itsVerdictIsKeptAndGoesIntoThePage() throws Exception {
    record(List.of(new Event(1, "a")));
    Path json = folder.resolve("verdict.json");
    check("--json", json.toString());
    Path page = folder.resolve("page.md");
    Files.writeString(
        page,
        """
        <!-- runs: begin -->
        <!-- runs: end -->
        <!-- planted bugs: begin -->
        <!-- planted bugs: end -->
        """);
    Path runs = Files.createDirectories(folder.resolve("runs"));

    for (String[] verdicts : new String[][] {{folder.toString()}, {json.toString()}, {}}) {
      int exit =
          ChaosMain.commandLine()
              .execute(
                  Stream.concat(
                          Stream.of("page", "--page=" + page, "--runs=" + runs),
                          Stream.of(verdicts))
                      .toArray(String[]::new));

      assertThat(exit).isZero();
      assertThat(page)
          .content()
          .contains("In 1 run, 3 operations were acknowledged", "No kept run has a planted bug.");
    }
    assertThat(runs).isDirectoryContaining("glob:**/seed-42.json");
  }

  @Test
  void anAppendThatWasUnderWayIsNotTheNextOneAfterAFault() throws Exception {
    try (HistoryWriter history = HistoryWriter.create(file(), 42, Map.of())) {
      history.endFault(history.beginFault("freeze", "app-1", ""));
      long append =
          history.invoke("client-1", new Operation.Append(STREAM, List.of("a"), Expected.any()));
      history.beginFault("kill", "cassandra-*", "");
      history.complete(append, Outcome.ok(new Result.Appended(1, 1, false)));
    }
    Path json = folder.resolve("verdict.json");

    check("--json", json.toString());

    assertThat(RunResult.read(json).faultTimes())
        .filteredOn(fault -> fault.nextAppendMillis() != null)
        .extracting(RunResult.FaultTime::kind)
        .containsExactly("freeze");
  }

  @Test
  void thePageRefusesAFolderWithoutVerdicts() {
    CommandLine command = ChaosMain.commandLine().setErr(new PrintWriter(err));

    assertThat(command.execute("page", folder.toString())).isEqualTo(2);
    assertThat(err.toString()).contains(folder + " has no verdict.json");
  }

  @Test
  void failsIfAStreamWasNotReadInTheEnd() throws Exception {
    try (HistoryWriter history = HistoryWriter.create(file(), 42, Map.of())) {
      long append =
          history.invoke("client-1", new Operation.Append(STREAM, List.of("a"), Expected.any()));
      history.complete(append, Outcome.ok(new Result.Appended(1, 1, false)));
    }

    assertThat(check("--json", folder.resolve("verdict.json").toString())).isOne();
    assertThat(out.toString())
        .contains("Note:", "could not be checked completely")
        .doesNotContain("nothing found");
    CommandLine command = ChaosMain.commandLine().setErr(new PrintWriter(err));
    assertThat(command.execute("page", "--runs=" + folder.resolve("runs"), folder.toString()))
        .isEqualTo(2);
    assertThat(err.toString()).contains("verdict.json is not kept");
  }

  private int checkRunWithSteps(String steps, Observation... observations) throws Exception {
    Files.deleteIfExists(file());
    out.getBuffer().setLength(0);
    try (HistoryWriter history = HistoryWriter.create(file(), 42, Map.of("steps", steps))) {
      history.endFault(history.beginFault("silence", "app-1", "until its log is closed"));
      history.endFault(history.beginFault("restart", "app-1", ""));
      Stream.of(observations).forEach(history::observed);
      long last = history.invoke("last", Operation.Read.last(STREAM, 1));
      history.complete(last, Outcome.ok(new Result.Events(0, 0, List.of())));
    }
    return check("--json", folder.resolve("verdict.json").toString());
  }

  @Test
  void failsIfTheResultOfAScheduledStepWasNotObserved() throws Exception {
    String both = "CLOSED_LOG,ROLLING_RESTART";
    Observation closed = new Observation.ClosedAlive("app-1");
    Observation restarted = new Observation.RollingRestart(3);

    assertThat(checkRunWithSteps(both, closed, new Observation.Stop("app-1", true))).isOne();
    assertThat(out.toString())
        .contains("missed its scheduled rolling restart")
        .doesNotContain("scheduled closing", "nothing found");
    assertThat(RunResult.read(folder.resolve("verdict.json")).isInconclusive()).isTrue();

    assertThat(checkRunWithSteps(both, restarted)).isOne();
    assertThat(out.toString()).contains("missed its scheduled closing of a live writer's log");

    assertThat(checkRunWithSteps(both, closed, restarted)).isZero();
    assertThat(checkRunWithSteps("")).isZero();
    assertThat(checkRunWithSteps("FLOOD")).isEqualTo(2);
    assertThat(err.toString()).contains("the steps 'FLOOD'");
  }

  @Test
  void aResultWithViolationsIsNotReplacedByOneWithout() throws Exception {
    Path json = folder.resolve("verdict.json");
    Path runs = folder.resolve("runs");
    record(List.of());
    check("--json", json.toString());
    RunResult.read(json).keep(runs);
    Files.delete(file());
    record(List.of(new Event(1, "a")));
    check("--json", json.toString());

    CommandLine command = ChaosMain.commandLine().setErr(new PrintWriter(err));
    assertThat(command.execute("page", "--runs=" + runs, json.toString())).isEqualTo(2);
    assertThat(err.toString()).contains("would replace a result with violations");
    assertThat(RunResult.read(runs.resolve("seed-42.json")).violations()).isNotEmpty();
  }

  /** A result that was added, and a page that was not written again. */
  @Test
  void thePageOfTheDocumentationShowsAllRuns() throws Exception {
    Path docs = Path.of("../..", "docs", "reliability.md");
    Path page = Files.copy(docs, folder.resolve("reliability.md"));

    PageCommand.write(Path.of("runs"), page);

    assertThat(page).as("run ./chaos page").hasSameTextualContentAs(docs);
  }

  @Test
  void saysWhatItCannotUse() throws Exception {
    Files.writeString(file(), "no history\n");
    assertThat(check()).isEqualTo(2);
    assertThat(err.toString()).contains("line 1 is no record of a history");
    Files.delete(file());
    assertThat(check()).isEqualTo(2);
    assertThat(check("--nonsense")).isEqualTo(2);
    assertThat(err.toString()).contains("cannot be read", "Unknown option");
  }
}

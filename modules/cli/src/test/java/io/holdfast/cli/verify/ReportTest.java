// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReportTest {
  private static Report report(Finding... findings) {
    Findings all = new Findings();
    all.addAll(List.of(findings));
    return new Report("shop", 3, 1_234, Duration.ofSeconds(5), false, 0, all.all(), Set.of());
  }

  private static String text(Report report) {
    StringWriter text = new StringWriter();
    report.print(new PrintWriter(text));
    return text.toString();
  }

  @Test
  void groupsFindingsByKindAndSaysWhatToDo() {
    Report report =
        report(
            new Finding(FindingKind.UNDELETED_EVENTS, "Order|8", 1, 4),
            new Finding(FindingKind.MISSING_EVENTS, "Order|9", 7, 7),
            new Finding(FindingKind.MISSING_EVENTS, "Order|9", 5, 6),
            new Finding(FindingKind.MISSING_EVENTS, "Order|17", 3, 3));
    assertThat(text(report))
        .containsSubsequence(
            "missing-events (damage)",
            "Order|17: event 3",
            "Order|9: events 5 to 7",
            "Means: ",
            "To do: Run `nodetool repair --full shop events`",
            "undeleted-events (leftover)",
            "Order|8: events 1 to 4",
            "3 streams with 1,234 events were read in 5 s: 2 damaged places, 1 leftover.");
    assertThat(report.hasDamage()).isTrue();
  }

  @Test
  void isFineWithLeftovers() {
    assertThat(report(new Finding(FindingKind.SILENT_WRITER, "a", 0, 0)).hasDamage()).isFalse();
    assertThat(text(report())).endsWith("in 5 s: nothing found.\n");
  }

  @Test
  void namesTheSubjectInJson() {
    JsonNode json =
        report(new Finding(FindingKind.INCOMPLETE_EVENTS, "Order|9", 5, 5, "lacks [json]"))
            .toJson();
    assertThat(json.at("/keyspace").asText()).isEqualTo("shop");
    JsonNode finding = json.at("/findings/0");
    assertThat(finding.at("/kind").asText()).isEqualTo("incomplete-events");
    assertThat(finding.at("/level").asText()).isEqualTo("damage");
    assertThat(finding.at("/persistenceId").asText()).isEqualTo("Order|9");
    assertThat(finding.at("/first").asLong()).isEqualTo(5);
    assertThat(finding.at("/detail").asText()).isEqualTo("lacks [json]");
    assertThat(finding.at("/remedy").asText()).contains("nodetool repair");
  }

  @Test
  void theManualExplainsEachKindInTheSameWords() throws IOException {
    assertThat(Files.readAllLines(Path.of("../../docs/reference/findings.md")))
        .filteredOn(line -> line.startsWith("| `") || line.startsWith("### "))
        .containsExactlyElementsOf(
            Stream.concat(section("### Damage", true), section("### Leftovers", false)).toList());
  }

  private static Stream<String> section(String heading, boolean isDamage) {
    return Stream.concat(
        Stream.of(heading),
        Stream.of(FindingKind.values())
            .filter(kind -> kind.isDamage() == isDamage)
            .map(kind -> "| `%s` | %s |".formatted(kind, kind.meaning)));
  }

  /** The documentation's test then checks that these headings exist. */
  @Test
  void theManualLinksToEachHeadingThatARemedyNames() throws IOException {
    Pattern heading = Pattern.compile("docs/(\\S+\\.md), ([^)]+)");
    String[] links =
        Stream.of(FindingKind.values())
            .flatMap(kind -> heading.matcher(kind.remedy("KEYSPACE")).results())
            .map(page ->
                page.group(1) + "#" + page.group(2).toLowerCase(Locale.ROOT).replace(' ', '-'))
            .toArray(String[]::new);
    assertThat(Files.readString(Path.of("../../docs/reference/findings.md"))).contains(links);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Tests of all modules wait for conditions, with the limit of {@link Patience} and no other. The
 * helpers that several packages of integration tests share are in one package. Classes that start
 * several Cassandra nodes have the tag {@code alone}. No main source deprecates anything.
 */
class TestSourcesTest {
  private static final Pattern PACKAGE = Pattern.compile("package (io\\.holdfast\\.it\\.\\w+);");
  private static final Pattern IMPORT =
      Pattern.compile("import (?:static )?(io\\.holdfast\\.it\\.[a-z]\\w*)\\.");

  /** The look-ahead has the first characters of all alternatives. It only saves time. */
  private static final Pattern OWN_LIMIT =
      Pattern.compile(
          "(?=[.@aefr])(\\.sleep\\(|\\.atMost\\((?!Patience\\.WHOLE_JOB\\))"
              + "|\\.(get|poll|await|tryAcquire|tryLock|waitFor|awaitTermination|orTimeout)\\(\\s*\\d[\\d_]*L?,\\s*(TimeUnit\\.)?[A-Z]*(SECONDS|MINUTES)\\)"
              + "|\\bfailsWithin\\(|\\b(receive|expect|fishFor)\\w*\\(\\s*Duration\\.|expectNoM"
              + "|assertTimeout|@Timeout\\b)");

  /** A cluster of the embedded Cassandra, or a chaos run or benchmark with several replicas. */
  private static final Pattern SEVERAL_NODES =
      Pattern.compile("EmbeddedCassandraCluster\\s*\\.builder\\(|--replicas(=|\", \"| )[2-9]");

  /** It only checks that the builder refuses a setting. */
  private static final String STARTS_NO_NODE = "NodeSettingsTest";

  private static final Pattern ALONE = Pattern.compile("^@Tag\\(\"alone\"\\)$", Pattern.MULTILINE);

  @Test
  void noMainSourceIsDeprecated() throws IOException {
    List<Path> sources = SourceFiles.in("src/main/java");
    List<Path> deprecating = new ArrayList<>();
    for (Path file : sources) {
      if (Files.readString(file).contains("@Deprecated")) {
        deprecating.add(file);
      }
    }
    assertThat(sources).map(TestSourcesTest::name).contains("EventStore");
    assertThat(deprecating)
        .as("delete the member; if the manual shows it, add the upgrade step to CHANGELOG.md")
        .isEmpty();
  }

  @Test
  void haveNoLimitsOfTheirOwn() throws IOException {
    List<String> found = new ArrayList<>();
    for (Path file : SourceFiles.in("src/test/java")) {
      if (!file.endsWith("TestSourcesTest.java")) {
        OWN_LIMIT
            .matcher(Files.readString(file))
            .results()
            .forEach(match -> found.add(file + ": " + match.group()));
      }
    }
    assertThat(found)
        .as("wait for a condition with await(), for a stage with Patience.get")
        .isEmpty();
  }

  @Test
  void useHelpersOfTheirOwnPackageAndFixturesOnly() throws IOException {
    List<String> found = new ArrayList<>();
    for (Path file : SourceFiles.in("src/test/java")) {
      String source = Files.readString(file);
      Matcher own = PACKAGE.matcher(source);
      if (own.find()) {
        IMPORT
            .matcher(source)
            .results()
            .map(used -> used.group(1))
            .filter(used -> !used.equals(own.group(1)) && !used.endsWith(".fixtures"))
            .forEach(used -> found.add(file + " uses " + used));
      }
    }
    assertThat(found).as("move a helper that several packages use to fixtures").isEmpty();
  }

  @Test
  void runAloneIfTheyStartSeveralCassandraNodes() throws IOException {
    Map<Path, String> sources = new HashMap<>();
    for (Path file : SourceFiles.in("src/test/java")) {
      sources.put(file, Files.readString(file));
    }
    Set<Path> starters = users(SEVERAL_NODES, sources);

    assertThat(starters).map(TestSourcesTest::name).contains("ThreeReplicasTest", "ProceduresTest");
    assertThat(starters)
        .filteredOn(file -> name(file).endsWith("Test") && !name(file).equals(STARTS_NO_NODE))
        .filteredOn(file -> !ALONE.matcher(sources.get(file)).find())
        .as("add @Tag(\"alone\") to the class: beside other tests, its nodes miss their timeouts")
        .isEmpty();
  }

  /** The files that contain the pattern, or that use a helper or a superclass that does. */
  private static Set<Path> users(Pattern pattern, Map<Path, String> sources) {
    Map<Path, String> others = new HashMap<>(sources);
    others.values().removeIf(source -> pattern.matcher(source).find());
    Set<Path> direct = new HashSet<>(sources.keySet());
    direct.removeAll(others.keySet());
    Set<Path> all = new HashSet<>(direct);
    for (Path file : direct) {
      if (!name(file).endsWith("Test")) {
        String use = "(new|extends|implements) %1$s\\b|\\b%1$s(\\.start|::)".formatted(name(file));
        all.addAll(users(Pattern.compile(use), others));
      }
    }
    return all;
  }

  private static String name(Path file) {
    return file.getFileName().toString().replace(".java", "");
  }

  @Test
  void areFound() throws IOException {
    assertThat(SourceFiles.in("src/test/java")).hasSizeGreaterThan(200);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Tests of all modules wait for conditions, with the limit of {@link Patience} and no other. The
 * helpers that several packages of integration tests share are in one package.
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
  void areFound() throws IOException {
    assertThat(SourceFiles.in("src/test/java")).hasSizeGreaterThan(200);
  }
}

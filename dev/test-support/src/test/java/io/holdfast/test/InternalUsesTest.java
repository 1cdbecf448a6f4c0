// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The modules should need no more of the plugin than an application gets. {@code internal-uses.txt}
 * lists the exceptions, and only ever shrinks.
 */
class InternalUsesTest {
  private static final Path LIST = Path.of("src/test/internal-uses.txt");
  private static final Pattern COMMENT_LINE = Pattern.compile("(?m)^ *(/?\\*|//).*");
  private static final Pattern INTERNAL_CLASS =
      Pattern.compile("io\\.holdfast\\.internal\\.((?:[a-z]\\w*\\.)*(?:[A-Z]\\w*|\\*))");

  @ParameterizedTest
  @ValueSource(
      strings = {"jdbc", "kafka", "kubernetes", "workflows", "console", "spring-boot-starter"})
  void aModuleNamesOnlyItsListedInternalClasses(String module) throws IOException {
    Path sources = Path.of("../../modules", module, "src/main/java").toRealPath();
    Set<String> used = new TreeSet<>();
    for (Path file : SourceFiles.in("src/main/java")) {
      if (file.startsWith(sources)) {
        used.addAll(find(INTERNAL_CLASS, file));
      }
    }
    Path own = sources.resolve("io/holdfast/internal");
    used.removeIf(name -> Files.exists(own.resolve(name.replace('.', '/') + ".java")));
    assertListed(module, used);
  }

  private static List<String> find(Pattern pattern, Path file) throws IOException {
    String code = COMMENT_LINE.matcher(Files.readString(file)).replaceAll("");
    return pattern.matcher(code).results().map(match -> match.group(1)).toList();
  }

  private static void assertListed(String key, Set<String> used) throws IOException {
    String prefix = key + ": ";
    List<String> listed =
        Files.readAllLines(LIST).stream()
            .filter(line -> line.startsWith(prefix))
            .map(line -> line.substring(prefix.length()))
            .toList();
    assertThat(used.stream().filter(use -> !listed.contains(use)))
        .as("%s: these uses are new; use the public API instead, or extend it", key)
        .isEmpty();
    assertThat(listed.stream().filter(use -> !used.contains(use)))
        .as("%s: these uses are gone; remove them from %s", key, LIST)
        .isEmpty();
  }
}

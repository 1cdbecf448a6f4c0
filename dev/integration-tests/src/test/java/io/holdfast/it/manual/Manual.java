// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.manual;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.it.fixtures.Page;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The pages {@code README.md} and those of {@code docs/} in a folder of sources. */
record Manual(Path root, List<Page> pages) {
  private static final String TABLE = "From the previous build";

  static Manual in(Path root) throws IOException {
    List<Page> pages = new ArrayList<>();
    try (Stream<Path> docs = Files.walk(root.resolve("docs"))) {
      Stream<Path> files = docs.filter(file -> file.toString().endsWith(".md")).sorted();
      for (Path file : Stream.concat(Stream.of(root.resolve("README.md")), files).toList()) {
        pages.add(new Page(file, Files.readString(file)));
      }
    }
    return new Manual(root, pages);
  }

  /** Such as {@code docs/guide/pekko.md}. */
  String nameOf(Page page) {
    return root.relativize(page.file()).toString();
  }

  Page page(String name) {
    return pages.stream().filter(page -> nameOf(page).equals(name)).findAny().orElseThrow();
  }

  /**
   * The manual of a user who has followed the steps.
   *
   * @throws AssertionError if the changelog's table lacks a step, or a step changes no code
   */
  Manual after(List<UpgradeStep> steps, String changelog) {
    String table = tableOf(changelog);
    Manual manual = this;
    for (UpgradeStep step : steps) {
      assertThat(table)
          .as("add a row for %s to the table '%s' in CHANGELOG.md", step, TABLE)
          .contains(step.inChangelog());
      Manual mended = manual.after(step);
      assertThat(mended.code())
          .withFailMessage("%s changes no block of code in %s: correct or delete it", step, root)
          .isNotEqualTo(manual.code());
      manual = mended;
    }
    return manual;
  }

  private Manual after(UpgradeStep step) {
    return new Manual(
        root,
        pages.stream()
            .map(
                page -> new Page(page.file(), page.text().replace(step.text(), step.replacement())))
            .toList());
  }

  private List<String> code() {
    return pages.stream().flatMap(page -> page.blocks().stream()).map(Page.Block::code).toList();
  }

  private static String tableOf(String changelog) {
    return changelog
        .lines()
        .dropWhile(line -> !line.contains(TABLE))
        .dropWhile(line -> !line.startsWith("|"))
        .takeWhile(line -> line.startsWith("|"))
        .collect(joining("\n"));
  }
}

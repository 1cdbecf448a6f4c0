// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.it.fixtures.Page;
import io.holdfast.it.fixtures.PageCompiler;
import io.holdfast.it.fixtures.PageSettings;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.xml.sax.InputSource;

/**
 * Checks README.md and docs/.
 *
 * <ul>
 *   <li>Each block of Java is a source file as it stands, with its imports. Nothing is put around
 *       it. The blocks of a page are compiled together, so that a later one may use the types of an
 *       earlier one. They use nothing that is deprecated, and suppress no warning.
 *   <li>Each block of Kotlin is a part of the project in dev/publishing/scratch-gradle, which
 *       {@code ./release} builds.
 *   <li>Each block of HOCON or properties parses, and its settings of Holdfast are settings of
 *       Holdfast.
 *   <li>Each block of XML or JSON parses; each block names its language.
 *   <li>Each link leads to a file that is there, and to a heading that this file has.
 *   <li>docs/README.md, which is also the menu of the website, has each page.
 * </ul>
 */
class DocumentationTest {
  private static final Set<String> LANGUAGES =
      Set.of(
          "java",
          "kotlin",
          "hocon",
          "properties",
          "xml",
          "json",
          "yaml",
          "sql",
          "sh",
          "mermaid",
          "text");
  private static final Path KOTLIN_PROJECT = Path.of("../publishing/scratch-gradle");

  private static Stream<Page> pages() {
    return Page.all().stream();
  }

  private static Stream<Page> pagesWithJava() {
    return pages().filter(page -> !page.blocks("java").isEmpty());
  }

  @ParameterizedTest
  @MethodSource("pagesWithJava")
  void compilesAsItStands(Page page, @TempDir Path classes) throws Exception {
    PageCompiler.compile(page, classes);
  }

  @ParameterizedTest
  @CsvSource({
    "'', has been deprecated",
    "@SuppressWarnings(\"deprecation\"), SuppressWarnings",
    "@Deprecated, @Deprecated"
  })
  void refusesADeprecatedCall(String annotation, String error, @TempDir Path classes) {
    String code = annotation + " class A { int year = new java.util.Date().getYear(); }";
    Page page = new Page(Page.ofDocs("../README.md").file(), "```java\n" + code + "\n```\n");

    assertThatCode(() -> PageCompiler.compile(page, classes)).hasMessageContaining(error);
  }

  @ParameterizedTest
  @MethodSource("pages")
  void namesTheLanguageOfEachBlock(Page page) {
    assertThat(page.blocks()).allSatisfy(block -> assertThat(block.language()).isIn(LANGUAGES));
  }

  @ParameterizedTest
  @MethodSource("pages")
  void showsKotlinOfTheProjectThatIsBuilt(Page page) throws IOException {
    String sources =
        Files.readString(KOTLIN_PROJECT.resolve("build.gradle.kts"))
            + Files.readString(
                KOTLIN_PROJECT.resolve("src/test/kotlin/com/example/orders/OrdersTest.kt"));
    assertThat(page.blocks("kotlin"))
        .allSatisfy(block -> assertThat(sources).contains(block.code()));
  }

  @ParameterizedTest
  @MethodSource("pages")
  void parsesAsItStands(Page page) {
    ObjectMapper json = new ObjectMapper().enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
    assertThat(page.blocks("json"))
        .allSatisfy(block ->
            assertThatCode(() -> json.readerFor(Object.class).readValues(block.code()).readAll())
                .doesNotThrowAnyException());
    assertThat(page.blocks("xml"))
        .allSatisfy(block ->
            assertThatCode(() ->
                    DocumentBuilderFactory.newInstance()
                        .newDocumentBuilder()
                        .parse(
                            new InputSource(new StringReader("<all>" + block.code() + "</all>"))))
                .doesNotThrowAnyException());
    // A semicolon ends a statement of Mermaid, even within a text.
    assertThat(page.blocks("mermaid")).noneMatch(block -> block.code().contains(";"));
  }

  @ParameterizedTest
  @MethodSource("pages")
  void setsWhatCanBeSet(Page page) {
    PageSettings.assertKnown(page);
  }

  @ParameterizedTest
  @MethodSource("pages")
  void leadsSomewhere(Page page) {
    assertThat(page.localLinks()).flatMap(page::faults).isEmpty();
    assertThat(page.undefinedLabels()).isEmpty();
  }

  @Test
  void hasEachPageInTheMenu() {
    assertThat(Page.ofDocs("README.md").localLinks())
        .containsAll(
            pages()
                .map(Page::toString)
                .filter(page -> page.matches("docs/(?!decisions/\\d|README).+"))
                .map(page -> page.substring("docs/".length()))
                .toList());
  }

  @Test
  void findsWhatIsWrong() {
    Page page =
        new Page(
            Path.of("../../docs/guide/event-store.md").toAbsolutePath().normalize(),
            """
            # One `head|ing`, of [two](feed.md)

            ## Twice

            ## Twice

            [a](#one-heading-of-two) [b](#twice-1) [c](feed.md#repeats) [d](../../pom.xml) `[e](none)`
            [f](none.md) [g](#none) [h](feed.md#none) [i] [j] [k](https://example.com) [1.5–2]

            [i]: ../none

               ```java
               class A {}
               ```
            """);
    assertThat(page.localLinks().stream().flatMap(link -> page.faults(link).stream()))
        .containsExactlyInAnyOrder(
            "docs/guide/event-store.md: no such file: none.md",
            "docs/guide/event-store.md: no such file: ../none",
            "docs/guide/event-store.md: no such heading: #none",
            "docs/guide/event-store.md: no such heading: feed.md#none");
    assertThat(page.undefinedLabels()).containsExactly("j");
    assertThat(page.blocks()).containsExactly(new Page.Block("java", 12, "class A {}\n"));
  }
}

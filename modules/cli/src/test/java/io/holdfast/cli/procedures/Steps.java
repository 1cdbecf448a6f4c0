// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.procedures;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Pattern;

/** The code blocks of a section of the manual. A test must take all of them, in their order. */
final class Steps {
  private static final Pattern BLOCK = Pattern.compile("(?s)```(?:sh|sql|text)\n(.*?)\n *```");

  private final Deque<String> blocks = new ArrayDeque<>();

  /**
   * Reads a section, up to the next heading.
   *
   * @param heading its whole line, such as {@code ## Restore}
   */
  Steps(String page, String heading) throws IOException {
    String text = "\n" + Files.readString(Path.of("../../docs", page));
    int begin = text.indexOf("\n" + heading + "\n");
    assertThat(begin).as("%s in %s", heading, page).isNotNegative();
    int end = text.indexOf("\n##", begin + 1);
    BLOCK
        .matcher(text.substring(begin, end < 0 ? text.length() : end))
        .results()
        .forEach(block -> blocks.add(block.group(1)));
  }

  String next() {
    assertThat(blocks).as("the blocks that are left").hasSizeGreaterThan(1);
    return blocks.remove();
  }

  String last() {
    assertThat(blocks).as("the blocks that are left").hasSize(1);
    return blocks.remove();
  }
}

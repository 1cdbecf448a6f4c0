// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A part of a page that a program writes, between two marks. */
public final class GeneratedPart {
  /** The main results. */
  public static final GeneratedPart FIGURES = new GeneratedPart("figures");

  /** The results of the busy stream. */
  public static final GeneratedPart BUSY = new GeneratedPart("busy");

  public static final GeneratedPart TRANSACTIONS = new GeneratedPart("transactions");

  private final String beginMark;
  private final String endMark;

  private GeneratedPart(String name) {
    beginMark = "<!-- " + name + ": begin -->\n";
    endMark = "<!-- " + name + ": end -->\n";
  }

  /** Whether the page has the first mark of this part. */
  public boolean isIn(Path page) throws IOException {
    return Files.readString(page).contains(beginMark);
  }

  /**
   * Replaces the generated part.
   *
   * @throws IllegalArgumentException if the page lacks a mark
   */
  public void replace(Path page, String text) throws IOException {
    Files.writeString(page, replaced(Files.readString(page), text));
  }

  String replaced(String page, String text) {
    int begin = page.indexOf(beginMark);
    int end = page.indexOf(endMark, Math.max(begin, 0));
    if (begin < 0 || end < 0) {
      throw new IllegalArgumentException(
          "the page needs a line '%s' and, after it, a line '%s'"
              .formatted(beginMark.strip(), endMark.strip()));
    }
    return page.substring(0, begin + beginMark.length()) + text + page.substring(end);
  }
}

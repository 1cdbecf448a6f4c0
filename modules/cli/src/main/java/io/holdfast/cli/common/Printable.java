// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.common;

import java.util.Locale;

/** Makes untrusted strings safe for a terminal. */
public final class Printable {
  private Printable() {}

  /**
   * The text in one line, in which the characters that move the cursor, change colours, change the
   * text direction or are invisible are escaped as in JSON.
   */
  public static String of(String text) {
    StringBuilder printable = new StringBuilder(text.length());
    text.codePoints()
        .forEach(point -> {
          if (isVisible(point)) {
            printable.appendCodePoint(point);
          } else {
            for (char unit : Character.toChars(point)) {
              printable.append(String.format(Locale.ROOT, "\\u%04x", (int) unit));
            }
          }
        });
    return printable.toString();
  }

  private static boolean isVisible(int point) {
    return switch (Character.getType(point)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR,
          Character.SURROGATE ->
          false;
      default -> true;
    };
  }
}

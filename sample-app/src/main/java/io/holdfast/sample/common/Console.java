// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.common;

import java.io.PrintStream;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The output of the demo. It is plain ASCII, so that it is readable in any locale.
 *
 * @param columns the width of the terminal; 0 if the output is not a terminal
 */
public record Console(PrintStream out, int columns) {
  /** The script sets this if the standard output is a terminal. */
  public static final String COLUMNS_PROPERTY = "holdfast.demo.columns";

  public static Console ofThisProcess() {
    return new Console(System.out, Math.max(0, Integer.getInteger(COLUMNS_PROPERTY, 0)));
  }

  @SuppressWarnings("AnnotateFormatMethod") // This module lacks the annotation.
  public void line(String format, @Nullable Object... arguments) {
    out.println(String.format(Locale.ROOT, format, arguments));
    out.flush();
  }

  /** Prints without ending the line, to announce a step before its result. */
  @SuppressWarnings("AnnotateFormatMethod") // This module lacks the annotation.
  public void begin(String format, @Nullable Object... arguments) {
    out.print(String.format(Locale.ROOT, format, arguments));
    out.flush();
  }

  public void emptyLine() {
    line("");
  }

  /** A number with its noun: "1 event", "2,000 events". */
  public static String count(long number, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
  }

  public boolean isTerminal() {
    return columns > 0;
  }
}

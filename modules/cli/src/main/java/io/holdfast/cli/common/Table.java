// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.common;

import java.io.PrintWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Text in columns, with {@linkplain Printable printable} cells. */
public final class Table {
  private static final String GAP = "  ";

  private final List<List<String>> rows = new ArrayList<>();
  private final List<Integer> widths = new ArrayList<>();

  /** A table whose first row has the names of the columns. */
  public static Table of(String... names) {
    return new Table().row((Object[]) names);
  }

  /**
   * Adds a row.
   *
   * @param cells times are shown in seconds, and null as a hyphen
   */
  public Table row(@Nullable Object... cells) {
    List<String> row = Arrays.stream(cells).map(Table::text).toList();
    for (int i = 0; i < row.size(); i++) {
      if (i == widths.size()) {
        widths.add(0);
      }
      widths.set(i, Math.max(widths.get(i), row.get(i).length()));
    }
    rows.add(row);
    return this;
  }

  private static String text(@Nullable Object cell) {
    if (cell == null) {
      return "-";
    } else if (cell instanceof Number number) {
      return String.format(Locale.ROOT, "%,d", number.longValue());
    }
    return Printable.of(
        cell instanceof Instant time
            ? time.truncatedTo(ChronoUnit.SECONDS).toString()
            : cell.toString());
  }

  /** Prints the table. The last column is as long as its text. */
  public void print(PrintWriter out) {
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < row.size(); i++) {
        line.append(row.get(i));
        if (i < row.size() - 1) {
          line.append(" ".repeat(widths.get(i) - row.get(i).length())).append(GAP);
        }
      }
      out.println(line);
    }
  }
}

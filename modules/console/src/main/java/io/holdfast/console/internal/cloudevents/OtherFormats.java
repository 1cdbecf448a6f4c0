// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.cloudevents;

import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Names the formats that people bring in place of CloudEvents in JSON. */
final class OtherFormats {
  private record Format(String name, Pattern beginning) {
    Format(String name, String beginning) {
      this(name, Pattern.compile(beginning, Pattern.DOTALL));
    }
  }

  private static final List<Format> SIGNATURES =
      List.of(
          new Format(
              "a ZIP archive of an office program, such as an Excel workbook",
              "PK\\x03\\x04.*(\\[Content_Types]\\.xml|xl/work|opendocument)"),
          new Format("a ZIP archive", "PK(\\x03\\x04|\\x05\\x06|\\x07\\x08)"),
          new Format("a tar archive", ".{257}ustar(\\x00|  \\x00)|.{99}\\x00[0-7 ]{6,7}\\x00"),
          new Format("a 7z archive", "7z\\xbc\\xaf"),
          new Format("a RAR archive", "Rar!\\x1a"),
          new Format("compressed with gzip", "\\x1f\\x8b"),
          new Format("compressed with bzip2", "BZh[1-9]"),
          new Format("compressed with xz", "\\xfd7zXZ"),
          new Format(
              "compressed with LZMA", "\\x5d\\x00\\x00.\\x00|\\x5d\\x00{3}[\\x01-\\x08]|LZIP"),
          new Format("compressed with Zstandard (zstd)", "\\x28\\xb5\\x2f\\xfd"),
          new Format("compressed with LZ4", "\\x04\\x22\\x4d\\x18"),
          new Format("compressed with Snappy", "\\xff\\x06\\x00\\x00sNaPpY"),
          new Format("compressed with compress (.Z)", "\\x1f\\x9d"),
          new Format("compressed with zlib", "\\x78[\\x01\\x9c\\xda]"),
          new Format("a Parquet file", "PAR1"),
          new Format("an Avro file", "Obj\\x01"),
          new Format("an SQLite database", "SQLite format 3"),
          new Format("a PDF document", "%PDF-"),
          new Format("an Excel or Word file", "\\xd0\\xcf\\x11\\xe0"));

  private static final List<Format> TEXTS =
      List.of(
          new Format("binary data", ".*[\\x00-\\x08]"),
          new Format("HTML", "(?i)<(!doctype html|html)"),
          new Format("XML", "<[?!\\p{L}]"),
          new Format("an RTF document", "\\{\\\\rtf"),
          new Format("YAML", "---\\s|(- )?\\w+:\\s[^{]*\\n[ -]*\\w+:\\s"));

  private OtherFormats() {}

  /**
   * The format that these first bytes prove.
   *
   * @param head one character for each byte
   */
  static @Nullable String bySignature(String head) {
    return find(SIGNATURES, head);
  }

  /** The likely format of a text. A log with a broken first line can look the same. */
  static @Nullable String guess(String head) {
    String text = head.replace("\ufeff", "").strip();
    String format = find(TEXTS, text);
    List<String> lines = text.lines().filter(line -> !line.isBlank()).limit(10).toList();
    if (format != null || lines.stream().anyMatch(line -> line.matches("\\s*[\\[{].*"))) {
      return format;
    } else if (mostHave(lines, "\t")) {
      return "TSV (CSV with tabs)";
    }
    return mostHave(lines, ",") || mostHave(lines, ";") || mostHave(lines, "|") ? "CSV" : null;
  }

  private static boolean mostHave(List<String> lines, String separator) {
    return 2 * lines.stream().filter(line -> line.contains(separator)).count() > lines.size();
  }

  private static @Nullable String find(List<Format> formats, String head) {
    return formats.stream()
        .filter(format -> format.beginning().matcher(head).lookingAt())
        .map(Format::name)
        .findFirst()
        .orElse(null);
  }
}

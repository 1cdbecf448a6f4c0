// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toCollection;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.LinkedHashSet;
import java.util.Set;

/** Reads a text file with one stream id per line. Spaces belong to the id. */
final class IdFile {
  private IdFile() {}

  /**
   * The distinct ids, in the order of the file. Blank lines are left out.
   *
   * @throws IllegalArgumentException if the file cannot be read as text, or has no id
   */
  static Set<String> read(String file) {
    Set<String> ids =
        text(file)
            .lines()
            .map(line -> line.startsWith("\ufeff") ? line.substring(1) : line)
            .filter(line -> !line.isBlank())
            .collect(toCollection(LinkedHashSet::new));
    if (ids.isEmpty()) {
      throw new IllegalArgumentException(
          "%s has no ids. Write one stream id per line.".formatted(file));
    }
    return ids;
  }

  private static String text(String file) {
    try (InputStream in = new FileInputStream(file)) {
      byte[] bytes = in.readAllBytes();
      // The byte order mark of UTF-16 is FE FF or FF FE. UTF-8 has neither byte.
      boolean isUtf16 = bytes.length > 0 && (bytes[0] & 0xfe) == 0xfe;
      return (isUtf16 ? UTF_16 : UTF_8).newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException(
          "%s is not text in UTF-8. Save it in UTF-8, with one stream id per line.".formatted(file),
          e);
    } catch (IOException e) {
      throw new IllegalArgumentException("The file of ids cannot be read: " + e.getMessage(), e);
    }
  }
}

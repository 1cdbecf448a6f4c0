// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import static java.util.stream.Collectors.toCollection;
import static org.apache.commons.io.ByteOrderMark.UTF_16BE;
import static org.apache.commons.io.ByteOrderMark.UTF_16LE;
import static org.apache.commons.io.ByteOrderMark.UTF_8;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.LinkedHashSet;
import java.util.Set;
import org.apache.commons.io.input.BOMInputStream;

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
            .map(line -> line.startsWith("\ufeff") ? line.substring(1) : line) // in joined files
            .filter(line -> !line.isBlank())
            .collect(toCollection(LinkedHashSet::new));
    if (ids.isEmpty()) {
      throw new IllegalArgumentException(
          "%s has no ids. Write one stream id per line.".formatted(file));
    }
    return ids;
  }

  private static String text(String file) {
    try (InputStream bytes = new FileInputStream(file);
        BOMInputStream in =
            BOMInputStream.builder()
                .setInputStream(bytes)
                .setByteOrderMarks(UTF_8, UTF_16BE, UTF_16LE)
                .get()) {
      Charset charset = Charset.forName(in.hasBOM() ? in.getBOMCharsetName() : "UTF-8");
      return charset.newDecoder().decode(ByteBuffer.wrap(in.readAllBytes())).toString();
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException(
          "%s is not text in UTF-8. Save it in UTF-8, with one stream id per line.".formatted(file),
          e);
    } catch (IOException e) {
      throw new IllegalArgumentException("The file of ids cannot be read: " + e.getMessage(), e);
    }
  }
}

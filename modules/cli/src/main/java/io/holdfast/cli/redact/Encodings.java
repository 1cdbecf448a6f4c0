// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.redact;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.pekko.util.ByteString;

/** The encodings that may hide a secret: gzip, base64, and JSON's escapes. */
final class Encodings {
  private static final Pattern GZIP = Pattern.compile("\\x1f\\x8b\\x08");
  private static final Pattern ESCAPE = Pattern.compile("\\\\(u\\p{XDigit}{4}|[\"\\\\/bfnrt])");

  private Encodings() {}

  /** Matches at least this many bytes in base64, with either alphabet, and without the padding. */
  static Pattern base64(int minBytes) {
    return Pattern.compile("(?<![\\w+/-])[\\w+/-]{%s,}+".formatted(minBytes * 4 / 3));
  }

  /** Decodes a match of {@link #base64}. */
  static ByteString fromBase64(String digits) {
    String whole = digits.length() % 4 == 1 ? digits + "A" : digits;
    return ByteString.fromArrayUnsafe(
        Base64.getDecoder().decode(whole.replace('-', '+').replace('_', '/')));
  }

  /** The bytes, if the whole text is what Jackson writes for a byte array. */
  static Optional<ByteString> byteArray(String text) {
    try {
      return Optional.of(ByteString.fromArrayUnsafe(Base64.getDecoder().decode(text)))
          .filter(bytes -> bytes.encodeBase64().utf8String().equals(text));
    } catch (IllegalArgumentException otherText) {
      return Optional.empty();
    }
  }

  /** Removes one level of JSON's escapes, from any text. */
  static String unescaped(String text) {
    return ESCAPE
        .matcher(text)
        .replaceAll(escape -> Matcher.quoteReplacement(String.valueOf(character(escape))));
  }

  private static char character(MatchResult escape) {
    String code = escape.group(1);
    return code.startsWith("u")
        ? (char) Integer.parseInt(code.substring(1), 16)
        : "\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(code));
  }

  /** The contents of all compressed parts, such as the payloads in the copy of a batch. */
  static Stream<ByteString> unzippedParts(ByteString bytes) {
    return GZIP.matcher(bytes.decodeString(ISO_8859_1))
        .results()
        .flatMap(part -> unzipped(bytes.drop(part.start())).stream());
  }

  /** Both Holdfast and Pekko's Jackson serializers compress large payloads with gzip. */
  static Optional<ByteString> unzipped(ByteString bytes) {
    if (bytes.size() < 2 || bytes.apply(0) != 0x1f || bytes.apply(1) != (byte) 0x8b) {
      return Optional.empty();
    }
    try (InputStream gzip = new GZIPInputStream(new ByteArrayInputStream(bytes.toArrayUnsafe()))) {
      return Optional.of(ByteString.fromArrayUnsafe(gzip.readAllBytes()));
    } catch (IOException otherBytes) {
      return Optional.empty();
    }
  }

  static ByteString zipped(ByteString content) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (GZIPOutputStream gzip = new GZIPOutputStream(bytes)) {
      gzip.write(content.toArrayUnsafe());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return ByteString.fromArrayUnsafe(bytes.toByteArray());
  }
}

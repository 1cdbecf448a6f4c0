// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.util.Collection;
import org.apache.pekko.util.ByteString;

/** Measures and checks strings for Cassandra and the network, without encoding them. */
public final class Utf8Strings {
  private static final int MAX_SHOWN = 200;
  private static final int CHUNK = 4096;

  /** The bytes that store the length of a string. */
  private static final int TEXT_OVERHEAD = 5;

  private Utf8Strings() {}

  /** The length of the string in UTF-8. A lone surrogate counts as two bytes. */
  public static int length(String text) {
    int bytes = text.length();
    for (int i = 0; i < text.length(); i++) {
      char unit = text.charAt(i);
      if (unit >= 0x800) {
        // A surrogate pair takes four bytes, two for each half.
        bytes += Character.isSurrogate(unit) ? 1 : 2;
      } else if (unit >= 0x80) {
        bytes += 1;
      }
    }
    return bytes;
  }

  /** The approximate number of bytes that strings take in a row or a message. */
  public static long sizeOf(Collection<String> texts) {
    long bytes = 0;
    for (String text : texts) {
      bytes += TEXT_OVERHEAD + length(text);
    }
    return bytes;
  }

  /**
   * Whether the string is valid Unicode and can therefore be stored without a change. Java's
   * strings can contain one half of a surrogate pair; it would be read back as a question mark.
   */
  public static boolean isEncodable(CharSequence text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        if (i + 1 == text.length()
            || !Character.isSurrogatePair(text.charAt(i), text.charAt(i + 1))) {
          return false;
        }
        i++;
      }
    }
    return true;
  }

  /** Whether the bytes are valid UTF-8, which Cassandra requires of strings. */
  public static boolean isText(ByteString bytes) {
    byte[] all = bytes.toArrayUnsafe();
    int ascii = 0;
    while (ascii < all.length && all[ascii] >= 0) {
      ascii++;
    }
    return ascii == all.length || isText(ByteBuffer.wrap(all, ascii, all.length - ascii));
  }

  private static boolean isText(ByteBuffer in) {
    CharBuffer out = CharBuffer.allocate(Math.min(in.remaining() + 1, CHUNK));
    CharsetDecoder decoder = UTF_8.newDecoder();
    while (true) {
      CoderResult result = decoder.decode(in, out, true);
      if (!result.isOverflow()) {
        return result.isUnderflow();
      }
      out.clear();
    }
  }

  /**
   * Shortens an external string, such as an error message, to a form that can be stored. It splits
   * no surrogate pair and replaces lone halves with question marks.
   */
  public static String storable(String text, int maxLength) {
    int end = Math.min(text.length(), maxLength);
    if (end < text.length() && Character.isSurrogatePair(text.charAt(end - 1), text.charAt(end))) {
      end--;
    }
    return new String(text.substring(0, end).getBytes(UTF_8), UTF_8);
  }

  /** Returns the string if it is encodable. Otherwise throws, and calls it {@code what}. */
  public static String checked(String what, String text) {
    if (!isEncodable(text)) {
      throw new IllegalArgumentException(notUnicode(what, text));
    }
    return text;
  }

  /** Explains why a string that is not {@linkplain #isEncodable encodable} is refused. */
  public static String notUnicode(String what, String text) {
    String shown = text.length() <= MAX_SHOWN ? text : text.substring(0, MAX_SHOWN) + "…";
    return "%s '%s' is not Unicode: it has half of a surrogate pair, which cannot be stored"
        .formatted(what, shown);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** The keys under which names and stream ids are stored in SQL. */
public final class LedgerKeys {
  private static final int MAX_KEY_LENGTH = 255;

  private LedgerKeys() {}

  /** The text itself if it is plain, otherwise its hash. */
  public static String of(String text) {
    if (isPlain(text)) {
      return text;
    }
    try {
      return "#"
          + HexFormat.of()
              .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JDK has SHA-256", e);
    }
  }

  /** Whether the text fits a key in any character set, has no white space, and is unlike a hash. */
  private static boolean isPlain(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) < '!' || text.charAt(i) > '~') {
        return false;
      }
    }
    return !text.isEmpty() && text.length() <= MAX_KEY_LENGTH && text.charAt(0) != '#';
  }
}

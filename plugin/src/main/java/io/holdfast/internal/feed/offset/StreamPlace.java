// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.offset;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How far a reader has read the streams, which it reads before the logs. They are read one after
 * the other, always in the same order.
 *
 * @param persistenceId the last stream of which events have been used; empty if there is none
 * @param sequenceNr the last of these events; 0 if there is none
 */
public record StreamPlace(String persistenceId, long sequenceNr) {
  public static final StreamPlace BEGINNING = new StreamPlace("", 0);

  private static final String LETTER = "s";
  private static final Pattern TEXT = Pattern.compile(LETTER + "([0-9a-f]+)\\.([1-9][0-9]*)");

  /** Whether a part of an offset's string is a place in the streams. */
  static boolean isText(String text) {
    return text.startsWith(LETTER);
  }

  static StreamPlace parse(String text) {
    if (text.equals(LETTER)) {
      return BEGINNING;
    }
    Matcher parts = TEXT.matcher(text);
    if (parts.matches()) {
      String id = new String(HexFormat.of().parseHex(parts.group(1)), UTF_8);
      StreamPlace place = new StreamPlace(id, Long.parseLong(parts.group(2)));
      // The bytes of a malformed id would give another string.
      if (place.toString().equals(text)) {
        return place;
      }
    }
    throw new IllegalArgumentException(text);
  }

  /** The place from which the last used event is read again. */
  StreamPlace beforeEvent() {
    return new StreamPlace(persistenceId, sequenceNr - 1);
  }

  /** The string in offsets. The id is in hexadecimal digits, since it may have any characters. */
  @Override
  public String toString() {
    return equals(BEGINNING)
        ? LETTER
        : LETTER + HexFormat.of().formatHex(persistenceId.getBytes(UTF_8)) + "." + sequenceNr;
  }
}

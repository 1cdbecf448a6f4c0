// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Logback's JSON, safe for a terminal. JSON escapes only the control characters of ASCII. This
 * encoder also escapes all others, and those that cannot be seen. Readers of the JSON get the same
 * strings. Public because Logback creates it by name.
 */
public final class PrintableJsonEncoder extends JsonEncoder {
  private static final Pattern UNPRINTABLE = Pattern.compile("[\\x7f-\\x9f\\p{Cf}\\p{Zl}\\p{Zp}]");

  @Override
  public byte[] encode(ILoggingEvent event) {
    String line = new String(super.encode(event), UTF_8);
    return UNPRINTABLE.matcher(line).replaceAll(PrintableJsonEncoder::escaped).getBytes(UTF_8);
  }

  private static String escaped(MatchResult found) {
    // The backslash is doubled, since replaceAll gives it a meaning.
    return found
        .group()
        .chars()
        .mapToObj(unit -> String.format(Locale.ROOT, "\\\\u%04x", unit))
        .collect(Collectors.joining());
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.cloudevents;

import static java.util.Objects.requireNonNullElse;

import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts every text that names exactly one instant to RFC 3339, as CloudEvents require it. */
final class Times {
  private static final String EXAMPLE = "2024-03-01T10:00:00";

  // Both have the same groups.
  private static final Pattern RFC_3339 =
      Pattern.compile(
          "(\\d{4})-(\\d\\d)-(\\d\\d)[Tt](\\d\\d):(\\d\\d):(\\d\\d)(?:\\.(\\d+))?([Zz]|[+-]\\d\\d:\\d\\d)");
  private static final Pattern YEAR_FIRST =
      Pattern.compile(
          "(?i)(\\d{4})[-/.]?(\\d\\d)[-/.]?(\\d\\d)(?:[T_]|\\h+)"
              + "(\\d\\d|\\d(?=:)):?(\\d\\d)(?::?(\\d\\d)(?:[.,](\\d+))?)?\\h*(.*)");
  private static final Pattern UTC = Pattern.compile("(?i)(Z|UTC?|GMT)(\\[.*])?");
  private static final Pattern OFFSET =
      Pattern.compile(
          "(?:UTC|GMT)?([-+\u2212])(\\d\\d?)(?::?(\\d\\d))?(?:\\h+[A-Z]{2,5}|\\h*\\[.*])?");
  private static final Pattern REGION = Pattern.compile("\\[?(\\w+/[\\w/+-]+)]?");

  private Times() {}

  /** A text in RFC 3339 stays as it is. Others keep their offset and all digits. */
  static String toRfc3339(String time) throws BrokenLineException {
    Matcher parts = RFC_3339.matcher(time);
    boolean isRfc3339 = parts.matches();
    try {
      if (!isRfc3339 && !parts.usePattern(YEAR_FIRST).reset(time.strip()).matches()) {
        return otherForm(time.strip());
      }
      String second = requireNonNullElse(parts.group(6), "00");
      LocalDateTime minute =
          LocalDateTime.of(
              number(parts, 1),
              number(parts, 2),
              number(parts, 3),
              number(parts, 4),
              number(parts, 5));
      if (Integer.parseInt(second) > 60) { // 60 is a leap second
        throw new DateTimeException(second);
      }
      if (isRfc3339) {
        var _ = ZoneOffset.of(parts.group(8).replace('z', 'Z')); // checks its range
        return time;
      }
      String local = minute + ":" + second + (parts.group(7) == null ? "" : "." + parts.group(7));
      return local + offset(time, parts.group(8), minute, local);
    } catch (DateTimeException e) {
      throw refusal(time, "is no valid date with time and zone", EXAMPLE);
    }
  }

  private static String otherForm(String time) {
    DateTimeFormatter form =
        time.contains(" ")
            ? DateTimeFormatter.RFC_1123_DATE_TIME
            : DateTimeFormatter.ISO_OFFSET_DATE_TIME;
    return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(OffsetDateTime.parse(time, form));
  }

  private static ZoneOffset offset(String time, String zone, LocalDateTime minute, String local)
      throws BrokenLineException {
    Matcher offset = OFFSET.matcher(zone);
    if (offset.matches()) {
      int sign = offset.group(1).equals("+") ? 1 : -1;
      return ZoneOffset.ofHoursMinutes(sign * number(offset, 2), sign * number(offset, 3));
    } else if (UTC.matcher(zone).matches()) {
      return ZoneOffset.UTC;
    } else if (zone.isEmpty()) {
      throw refusal(time, "has no zone", local);
    }
    Matcher region = REGION.matcher(zone);
    List<ZoneOffset> offsets =
        region.matches()
            ? ZoneId.of(region.group(1)).getRules().getValidOffsets(minute)
            : List.of();
    // A region has two offsets, or none, while its clocks are changed.
    if (offsets.size() != 1) {
      throw refusal(time, "has no certain offset from UTC", local);
    }
    return offsets.get(0);
  }

  private static int number(Matcher parts, int group) {
    return Integer.parseInt(requireNonNullElse(parts.group(group), "0"));
  }

  static BrokenLineException noText(String value) {
    return refusal(value, "is not a string", EXAMPLE);
  }

  private static BrokenLineException refusal(String time, String cause, String local) {
    return new BrokenLineException(
        "'time' %s: %s; write it like %sZ for UTC, or %s+01:00"
            .formatted(cause, Attributes.shown(time), local, local));
  }

  /** Null unless the text is in RFC 3339. A leap second counts as the second before it. */
  static @Nullable Long millisOf(String time) {
    String cut = time.replaceFirst("(?<=:\\d\\d:)60", "59").replaceFirst("(?<=\\.\\d{3})\\d+", "");
    try {
      return OffsetDateTime.parse(cut).toInstant().toEpochMilli();
    } catch (DateTimeException | ArithmeticException e) {
      return null;
    }
  }

  /** Whether two strings name the same instant. */
  static boolean areSame(String one, String other) {
    try {
      return one.equals(other) || OffsetDateTime.parse(one).isEqual(OffsetDateTime.parse(other));
    } catch (DateTimeException e) {
      return false;
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.common;

import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** A time with its offset, or an age. */
public final class TimeArgument implements ITypeConverter<Instant> {
  public static final String FORMS =
      "such as 2026-05-04T09:00Z or 2026-05-04T11:00:30+02:00, or an age such as 90s, 15m, 2h or 3d";

  @Override
  public Instant convert(String text) {
    try {
      return text.matches("[0-9]{1,6}[smhd]")
          ? Instant.now()
              .minus(Duration.parse((text.endsWith("d") ? "P" : "PT") + text))
              .truncatedTo(ChronoUnit.MILLIS)
          : OffsetDateTime.parse(text).toInstant();
    } catch (DateTimeParseException e) {
      throw new TypeConversionException("'%s' is not a time; give one %s".formatted(text, FORMS));
    }
  }
}

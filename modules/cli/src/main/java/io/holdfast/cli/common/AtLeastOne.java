// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.common;

import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses options that must be positive integers. */
public final class AtLeastOne implements ITypeConverter<Integer> {
  @Override
  public Integer convert(String text) {
    try {
      int number = Integer.parseInt(text);
      if (number >= 1) {
        return number;
      }
    } catch (NumberFormatException e) {
      // The exception below handles this case too.
    }
    throw new TypeConversionException(
        String.format(Locale.ROOT, "'%s' is no number from 1 to %,d", text, Integer.MAX_VALUE));
  }
}

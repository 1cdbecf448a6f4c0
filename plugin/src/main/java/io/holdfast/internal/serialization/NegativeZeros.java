// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import java.io.IOException;
import java.util.regex.Pattern;

/**
 * A parser that keeps the sign of -0.0, which a {@code BigDecimal} cannot have. Jackson reads a
 * number as a {@code Double} instead if the parser says that it is a NaN, as this one does.
 */
public final class NegativeZeros extends JsonParserDelegate {
  private static final Pattern NEGATIVE_ZERO = Pattern.compile("-0(\\.0+)?([eE].*)?");

  public NegativeZeros(JsonParser parser) {
    super(parser);
  }

  /** Whether JSON may have such a number. Other JSON is read faster without this parser. */
  public static boolean mayBeIn(byte[] json) {
    for (int i = 0; i < json.length - 2; i++) {
      // "-0" before a point or an exponent: both 'e' and 'E' are above '9'.
      if (json[i] == '-' && json[i + 1] == '0' && (json[i + 2] == '.' || json[i + 2] > '9')) {
        return true;
      }
    }
    return false;
  }

  /** Whether a number is -0.0. */
  public static boolean is(Number number) {
    return number.equals(-0.0) || number.equals(-0.0f);
  }

  /** The same for the JSON of a fraction. */
  public static boolean is(String number) {
    return number.startsWith("-0") && NEGATIVE_ZERO.matcher(number).matches();
  }

  @Override
  public boolean isNaN() throws IOException {
    return super.isNaN() || (hasToken(JsonToken.VALUE_NUMBER_FLOAT) && is(getText()));
  }
}

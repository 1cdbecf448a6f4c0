// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

/**
 * Measures and checks strings without encoding them.
 *
 * @deprecated Use {@code StandardCharsets.UTF_8} and its encoder.
 */
@Deprecated
public final class Utf8 {
  private Utf8() {}

  /** The length of a string in UTF-8, in bytes. */
  public static int length(String text) {
    return io.holdfast.internal.serialization.Utf8Strings.length(text);
  }

  /** Whether a string is free of unpaired surrogates. */
  public static boolean isEncodable(String text) {
    return io.holdfast.internal.serialization.Utf8Strings.isEncodable(text);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.common;

import java.util.Locale;

/** Numbers with their nouns. */
public final class Plural {
  private Plural() {}

  /** For example {@code 1 event} and {@code 1,200 events}. */
  public static String of(long number, String noun) {
    return of(number, noun, noun + "s");
  }

  /** For example {@code 1 batch is} and {@code 2 batches are}. */
  public static String of(long number, String one, String many) {
    return String.format(Locale.ROOT, "%,d %s", number, number == 1 ? one : many);
  }
}

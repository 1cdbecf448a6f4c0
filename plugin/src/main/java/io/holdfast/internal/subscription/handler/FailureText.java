// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.handler;

import io.holdfast.internal.serialization.Utf8Strings;

/** The text of a failure, in a form that can be stored. */
public final class FailureText {
  private static final int MAX_LENGTH = 1_000;

  private FailureText() {}

  public static String of(Throwable failure) {
    return of(failure.toString());
  }

  public static String of(String text) {
    return Utf8Strings.storable(text, MAX_LENGTH);
  }
}

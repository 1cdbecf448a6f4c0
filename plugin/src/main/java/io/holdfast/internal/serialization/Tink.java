// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization;

/** The optional library that encrypts. */
public final class Tink {
  private Tink() {}

  /**
   * Fails early, and with the remedy.
   *
   * @throws IllegalStateException if the library is missing
   */
  public static void require() {
    try {
      Class.forName("com.google.crypto.tink.DeterministicAead");
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(
          "encryption needs the library com.google.crypto.tink:tink on the class path", e);
    }
  }
}

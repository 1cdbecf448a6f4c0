// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import java.util.Map;

/** Decides about tests that need an installed program. CI must not skip them. */
public final class Programs {
  private Programs() {}

  /**
   * Whether the tests of a program can run.
   *
   * @throws AssertionError if it is missing and the environment has {@code CI=true}
   */
  public static boolean canTest(String debianPackage, boolean isInstalled) {
    return canTest(debianPackage, isInstalled, System.getenv());
  }

  static boolean canTest(
      String debianPackage, boolean isInstalled, Map<String, String> environment) {
    if (!isInstalled && Boolean.parseBoolean(environment.get("CI"))) {
      throw new AssertionError(
          "%s (Debian's name) is not installed, and CI=true forbids skipping its tests. Install it, or unset CI"
              .formatted(debianPackage));
    }
    return isInstalled;
  }
}

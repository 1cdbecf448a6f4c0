// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.pekko;

import java.util.regex.Pattern;
import org.apache.pekko.Version;

/** The versions of Pekko that this build runs on. The read journals need an interface of 1.2. */
public final class PekkoVersion {
  private static final Pattern SUPPORTED = Pattern.compile("(1\\.([2-9]|\\d{2,})|2\\.\\d+)\\..*");

  private PekkoVersion() {}

  /**
   * Throws if the Pekko on the class path is not supported. Pekko itself refuses mixed versions.
   */
  public static void check() {
    check(Version.current());
  }

  static void check(String version) {
    if (!SUPPORTED.matcher(version).matches()) {
      throw new IllegalStateException(
          "Pekko %s is on the class path, but Holdfast needs 1.2.0 or later, below 3.0. Import org.apache.pekko:pekko-bom_2.13 in such a version; another library, such as pekko-persistence-cassandra, may have brought this one"
              .formatted(version));
    }
  }
}

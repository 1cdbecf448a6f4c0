// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization.json;

import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.databind.Module;
import com.typesafe.config.Config;

/** Explains a class path on which the artifacts of Jackson 2 do not fit together. */
public final class JacksonVersions {
  static final String REMEDY =
      "Import io.holdfast:holdfast-bom, which gives all artifacts of Jackson one version; with sbt, set their versions in dependencyOverrides";

  private static final String PEKKOS_MODULES = "pekko.serialization.jackson.jackson-modules";

  private JacksonVersions() {}

  /** The exception for a class, method or field that Jackson lacks. */
  public static IllegalStateException explain(LinkageError error) {
    return new IllegalStateException(
        "the artifacts of Jackson are too old or do not fit together (jackson-databind %s, jackson-core %s): %s. %s"
            .formatted(
                databind(), com.fasterxml.jackson.core.json.PackageVersion.VERSION, error, REMEDY),
        error);
  }

  /**
   * Throws if {@code pekko-serialization-jackson} is about to stop the actor system with a message
   * that names no remedy. Play brings that library.
   */
  public static void check(Config config) {
    if (!config.hasPath(PEKKOS_MODULES)
        || !Language.SCALA.isAmong(config.getStringList(PEKKOS_MODULES).stream())) {
      return;
    }
    Version scala;
    try {
      scala = ((Module) Language.SCALA.create(Jackson.TWO)).version();
    } catch (ReflectiveOperationException | LinkageError absent) {
      return; // Pekko continues without a module that it cannot load.
    }
    if (!scala.isUnknownVersion() && scala.getMinorVersion() != databind().getMinorVersion()) {
      throw new IllegalStateException(
          "jackson-module-scala %s does not work with jackson-databind %s. %s"
              .formatted(scala, databind(), REMEDY));
    }
  }

  private static Version databind() {
    return com.fasterxml.jackson.databind.cfg.PackageVersion.VERSION;
  }
}

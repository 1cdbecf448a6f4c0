// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.settings;

import com.typesafe.config.Config;

/** Keeps the pods of a service that lacks {@code holdfast-kubernetes} from running each alone. */
public final class KubernetesModule {
  /** Programs that take a pod's configuration, but are no node, turn this setting off. */
  public static final String ENABLED = "holdfast.kubernetes.enabled";

  /** The module's {@code reference.conf} adds it to Pekko's list. */
  private static final String EXTENSION = "io.holdfast.kubernetes.KubernetesNode$Loader";

  private KubernetesModule() {}

  /**
   * Checks that an enabled module is on the class path.
   *
   * @throws IllegalArgumentException if the module is enabled, and Pekko does not start it
   */
  public static void requireIfEnabled(Config config) {
    if (config.hasPath(ENABLED)
        && config.getBoolean(ENABLED)
        && !config.getStringList("pekko.library-extensions").contains(EXTENSION)) {
      throw new IllegalArgumentException(
          ENABLED
              + " is on, but its module does not run, so this pod would join no other. Put"
              + " io.holdfast:holdfast-kubernetes on the class path, and do not replace"
              + " pekko.library-extensions");
    }
  }
}

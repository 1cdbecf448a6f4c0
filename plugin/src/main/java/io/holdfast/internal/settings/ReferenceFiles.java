// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.util.List;

/** Finds a shaded jar that has kept only one of the files {@code reference.conf}. */
public final class ReferenceFiles {
  private static final List<String> NEEDED =
      List.of(
          Section.DEFAULT_STORE + ".journal.class",
          "pekko.actor.guardian-supervisor-strategy",
          "datastax-java-driver.basic.request");

  private static final String REMEDY =
      "A shaded jar must join the files reference.conf of all libraries: give the maven-shade-plugin an AppendingTransformer for reference.conf, or Gradle's Shadow append(\"reference.conf\")";

  private ReferenceFiles() {}

  /** Throws if the defaults of a library are missing. */
  public static void check(ClassLoader loader) {
    Config reference;
    try {
      reference = ConfigFactory.defaultReference(loader);
    } catch (ConfigException.UnresolvedSubstitution e) {
      throw new IllegalStateException("reference.conf is incomplete. " + REMEDY, e);
    }
    for (String path : NEEDED) {
      if (!reference.hasPath(path)) {
        throw new IllegalStateException("reference.conf lacks %s. %s".formatted(path, REMEDY));
      }
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization.json;

/**
 * The major versions of Jackson. They share only the annotations of {@code jackson-annotations}.
 */
public enum Jackson {
  TWO(2, "com.fasterxml.jackson"),
  THREE(3, "tools.jackson");

  final int number;

  /** The beginning of its packages and Maven groups. */
  final String prefix;

  private final boolean isPresent;

  Jackson(int number, String prefix) {
    this.number = number;
    this.prefix = prefix;
    this.isPresent = exists(prefix + ".databind.JsonNode");
  }

  private static boolean exists(String name) {
    try {
      Class.forName(name, false, Jackson.class.getClassLoader());
      return true;
    } catch (ClassNotFoundException | LinkageError absent) {
      return false;
    }
  }

  public boolean isPresent() {
    return isPresent;
  }

  Jackson other() {
    return this == TWO ? THREE : TWO;
  }

  /** Loads a class by the rest of its name. */
  Class<?> load(String name) throws ClassNotFoundException {
    return Class.forName(prefix + "." + name);
  }
}

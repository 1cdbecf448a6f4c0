// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.Stream;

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

  /** The programs of a name on the PATH, and then in a folder that is usually not on it. */
  static Stream<Path> find(String name, Path folder) {
    return Stream.concat(
            Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(Path::of),
            Stream.of(folder))
        .map(bin -> bin.resolve(name))
        .filter(Files::isExecutable);
  }

  /** Deletes the folder of a program that has ended. */
  static void delete(Path folder) {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.embedded;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The places where package managers and IDEs install Java, on Linux and macOS. */
final class JavaHomes {
  /** A relative path is below the user's home. */
  private static final List<String> FOLDERS =
      List.of(
          "/usr/lib/jvm",
          "/usr/lib64/jvm",
          "/usr/java",
          "/Library/Java/JavaVirtualMachines",
          "/opt/homebrew/opt/openjdk@17/libexec",
          "Library/Java/JavaVirtualMachines",
          ".sdkman/candidates/java",
          ".asdf/installs/java",
          ".jdks");

  private JavaHomes() {}

  /** Folders that may hold a Java, in a stable order. */
  static Stream<Path> candidates() {
    Path user = Path.of(System.getProperty("user.home"));
    return FOLDERS.stream()
        .flatMap(folder -> Stream.ofNullable(user.resolve(folder).toFile().listFiles()))
        .flatMap(entries -> Stream.of(entries).map(File::toPath).sorted())
        .flatMap(entry -> Stream.of(entry, entry.resolve("Contents/Home")));
  }
}

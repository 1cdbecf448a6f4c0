// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The Java files of all modules of the build. */
final class SourceFiles {
  private static final Pattern MODULE = Pattern.compile("<module>([^<]+)</module>");

  private SourceFiles() {}

  /**
   * Finds them.
   *
   * @param folder in each module, such as {@code src/main/java}
   */
  static List<Path> in(String folder) throws IOException {
    Path root = Path.of("../..").toRealPath();
    List<String> modules =
        MODULE
            .matcher(Files.readString(root.resolve("pom.xml")))
            .results()
            .map(match -> match.group(1))
            .distinct()
            .toList();
    List<Path> found = new ArrayList<>();
    for (String module : modules) {
      Path sources = root.resolve(module).resolve(folder);
      if (Files.isDirectory(sources)) {
        try (Stream<Path> files = Files.walk(sources)) {
          files.filter(file -> file.toString().endsWith(".java")).forEach(found::add);
        }
      }
    }
    return found;
  }
}

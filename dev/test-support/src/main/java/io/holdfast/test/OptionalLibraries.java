// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import static java.util.Objects.requireNonNull;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Libraries that only the compiler needs for the sources of a release. They are not dependencies of
 * each module, because its tests must show that Holdfast works without them. Maven has fetched them
 * for the main sources of this build.
 */
final class OptionalLibraries {
  /** Each has its folder in Maven's repository, and its version's property in the root POM. */
  private record Library(String folder, String property) {}

  private static final List<Library> ALL =
      List.of(
          new Library("com/google/crypto/tink/tink", "tink.version"),
          new Library("com/google/errorprone/error_prone_annotations", "error-prone.version"),
          new Library("org/apache/pekko/pekko-projection-core_2.13", "pekko.projection.version"),
          new Library("tools/jackson/core/jackson-core", "jackson3.version"),
          new Library("tools/jackson/core/jackson-databind", "jackson3.version"));

  private OptionalLibraries() {}

  /** Adds them to a class path, whose jar of Awaitility shows where Maven's repository is. */
  static String after(String classPath, Path rootPom) throws IOException {
    Path awaitility =
        Stream.of(classPath.split(File.pathSeparator, -1))
            .map(Path::of)
            .filter(jar -> jar.toFile().getName().startsWith("awaitility-"))
            .findFirst()
            .orElseThrow();
    Path repository = requireNonNull(awaitility.getParent()).resolve("../../../..").normalize();
    String pom = Files.readString(rootPom);
    List<String> all = new ArrayList<>(List.of(classPath));
    for (Library library : ALL) {
      Matcher version = Pattern.compile("<%s>(.+)</".formatted(library.property())).matcher(pom);
      if (!version.find()) {
        throw new IOException("%s has no property %s".formatted(rootPom, library.property()));
      }
      Path folder = repository.resolve(library.folder());
      String jar = "%s-%s.jar".formatted(folder.getFileName(), version.group(1));
      all.add(folder.resolve(version.group(1)).resolve(jar).toString());
    }
    return String.join(File.pathSeparator, all);
  }
}

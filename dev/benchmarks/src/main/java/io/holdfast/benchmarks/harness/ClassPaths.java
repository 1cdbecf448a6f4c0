// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.harness;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The class paths of worker processes. */
public final class ClassPaths {
  private ClassPaths() {}

  /** A jar of this program, and the libraries in a folder beside it. */
  public static String of(Path jar, String libraries) {
    return jar + File.pathSeparator + jar.resolveSibling(libraries) + File.separator + "*";
  }

  /** The jar of this class. The build has put the libraries beside it. */
  public static Path self() {
    try {
      return Path.of(ClassPaths.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException("where the benchmarks' jar is, cannot be told", e);
    }
  }

  /** The jar of this program in another clone. */
  public static Path jarOf(Path clone) throws IOException {
    // Releases up to 7cf624b5 have the module at the top.
    Path modules = Files.isDirectory(clone.resolve("dev")) ? clone.resolve("dev") : clone;
    Path target = modules.resolve("benchmarks/target");
    try (DirectoryStream<Path> jars =
        Files.newDirectoryStream(target, "holdfast-benchmarks-*.jar")) {
      for (Path jar : jars) {
        return jar.toAbsolutePath();
      }
    } catch (NoSuchFileException e) {
      // Answered below, like a folder without the jar.
    }
    throw new IllegalArgumentException(
        "there is no holdfast-benchmarks-*.jar in %s; run ./benchmark --help in that clone first"
            .formatted(target));
  }

  /** This program and its libraries, with the plugin of another clone. */
  public static String withPluginOf(Path clone) throws IOException {
    Path jar = self();
    Path plugin = clone.resolve("plugin/target/classes");
    if (!Files.exists(plugin.resolve("reference.conf"))) {
      throw new IllegalArgumentException(
          "%s has no built plugin; run ./benchmark --help in that clone first".formatted(plugin));
    }
    try (Stream<Path> libraries = Files.list(jar.resolveSibling("lib"))) {
      return Stream.concat(
              Stream.of(jar, plugin),
              libraries.filter(
                  file -> !String.valueOf(file.getFileName()).startsWith("holdfast-plugin")))
          .map(Path::toString)
          .collect(Collectors.joining(File.pathSeparator));
    }
  }
}

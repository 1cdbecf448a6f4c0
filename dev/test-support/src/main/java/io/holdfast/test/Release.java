// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.Objects.requireNonNull;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * An earlier release, from the history of this repository. It needs {@code git}, {@code tar} and a
 * clone that is not shallow. Sources and classes are kept in the root's {@code target/releases},
 * which several JVMs may share.
 */
public record Release(String commit) {
  /** The releases that have kept keyspaces, oldest first. Only the latest runs in tests. */
  public static final List<Release> RECENT =
      List.of(
          new Release("7cf624b5"),
          new Release("1908ca47"),
          new Release("00a1a07d"),
          new Release("a7b76198"),
          new Release("186bd455"),
          new Release("a2bd545d"),
          new Release("37a8bd50"),
          new Release("918bfe39"),
          new Release("667276215"));

  private interface Content {
    void writeTo(Path folder) throws IOException;
  }

  public static Release latest() {
    return RECENT.get(RECENT.size() - 1);
  }

  /** The root folder of the release's files. Do not change them. */
  public Path sources() throws IOException {
    return cached(
        "sources",
        folder -> {
          Path archive = folder.resolve("sources.tar");
          run(root(), "git", "archive", "--output", archive.toString(), commit);
          run(folder, "tar", "-xf", archive.toString());
          Files.delete(archive);
        });
  }

  /**
   * A class path with the release's plugin and the {@link #libraries} of this JVM. These must
   * include Micrometer and OpenTelemetry.
   */
  public String pluginClassPath() throws IOException {
    Path main = sources().resolve("plugin/src/main");
    Path classes = cached("plugin", folder -> compile(main.resolve("java"), toCompile(), folder));
    return String.join(
        File.pathSeparator, classes.toString(), main.resolve("resources").toString(), libraries());
  }

  /** Like {@link #pluginClassPath}, with a module that needs only the plugin. */
  public String classPathWith(String module) throws IOException {
    String plugin = pluginClassPath();
    Path main = folderOf(module).resolve("src/main/java");
    return cached(
            module, folder -> compile(main, plugin + File.pathSeparator + toCompile(), folder))
        + File.pathSeparator
        + plugin;
  }

  /** The class path of this JVM without the modules of this build. */
  public static String libraries() {
    return String.join(
        File.pathSeparator,
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .filter(entry -> entry.endsWith(".jar"))
            .filter(jar -> !new File(jar).getName().startsWith("holdfast-"))
            .toList());
  }

  /** Compiles one Java file, or all that are below a folder, into an existing folder. */
  public static void compile(Path sources, String classPath, Path classes) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("-cp", classPath, "-d", classes.toString()));
    arguments.addAll(List.of("-proc:none", "-implicit:none", "-nowarn", "-Xlint:none"));
    arguments.addAll(List.of("-g", "-parameters", "-encoding", "UTF-8"));
    find(sources, Integer.MAX_VALUE, ".java").forEach(file -> arguments.add(file.toString()));
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    if (ToolProvider.getSystemJavaCompiler()
            .run(null, errors, errors, arguments.toArray(String[]::new))
        != 0) {
      throw new IOException(errors.toString(StandardCharsets.UTF_8));
    }
  }

  /** The folder of one of the release's modules, such as {@code workflows}. */
  private Path folderOf(String module) throws IOException {
    return requireNonNull(find(sources(), 3, module + "/pom.xml").get(0).getParent());
  }

  private static String toCompile() throws IOException {
    return OptionalLibraries.after(libraries(), root().resolve("pom.xml"));
  }

  private static List<Path> find(Path root, int depth, String ending) throws IOException {
    try (Stream<Path> paths = Files.walk(root, depth)) {
      return paths.filter(path -> path.toString().endsWith(ending)).sorted().toList();
    }
  }

  /** One JVM writes the folder while the others wait. It appears only when it is complete. */
  private Path cached(String name, Content content) throws IOException {
    Path release = Files.createDirectories(root().resolve("target/releases").resolve(commit));
    Path folder = release.resolve(name);
    synchronized (Release.class) { // A lock on a file does not exclude other threads.
      try (FileChannel file = FileChannel.open(release.resolve(name + ".lock"), CREATE, WRITE)) {
        var _ = file.lock(); // Closing the file releases it.
        if (!Files.isDirectory(folder)) {
          Path unfinished = Files.createTempDirectory(release, name);
          content.writeTo(unfinished);
          Files.move(unfinished, folder, StandardCopyOption.ATOMIC_MOVE);
        }
      }
    }
    return folder;
  }

  private static Path root() throws IOException {
    return Path.of(run(Path.of("."), "git", "rev-parse", "--show-toplevel").strip());
  }

  private static String run(Path folder, String... command) throws IOException {
    Process process =
        new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    try {
      if (process.waitFor() != 0) {
        throw new IOException(
            "%s failed; earlier releases need a clone with the whole history:%n%s"
                .formatted(command[0], output));
      }
      return output;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for " + command[0]);
    }
  }

  @Override
  public String toString() {
    return commit;
  }
}

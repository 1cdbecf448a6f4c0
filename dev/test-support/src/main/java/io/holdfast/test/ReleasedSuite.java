// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import static java.util.Objects.requireNonNull;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * Runs tests of a release against this build. They are compiled against the release's sources, as
 * the programs of its users were. They run in a JVM of their own, in the release's folder, so they
 * read its manual and its examples. Tests with the tag {@code exhaustive} are left out.
 *
 * <p>A test may fail only if {@code src/test/differences/COMMIT.txt} has a line {@code
 * Class#method: text}, and its failure contains that text. The text {@code not run} leaves out a
 * test that would wait in vain. The system property {@code holdfast.released.only} takes a pattern
 * for a part of {@code COMMIT/Class#method}.
 *
 * @param module the name of the release's module, such as {@code sample-app}
 * @param classes a pattern for the full names of the test classes
 * @param fixture the source of a helper that calls internal classes. It replaces that of the
 *     release
 */
public record ReleasedSuite(Release release, String module, String classes, Path fixture) {
  private static final String ONLY = System.getProperty("holdfast.released.only", "");

  /** The releases whose tests are asked for. */
  public static Stream<Release> releases() {
    return Release.RECENT.stream()
        .filter(release -> !ONLY.contains("/") || ONLY.contains(release.commit()));
  }

  /** Runs the tests. Returns each failure that is not listed, and each listed one that is gone. */
  public List<String> surprises() throws IOException, InterruptedException {
    return surprises(true, ONLY);
  }

  /** The same for all those tests that were in the release's fast tier. */
  public List<String> surprisesInFastTests() throws IOException, InterruptedException {
    return surprises(false, "");
  }

  private List<String> surprises(boolean withSlowTests, String only)
      throws IOException, InterruptedException {
    Path output =
        Files.createTempDirectory(
            Files.createDirectories(Path.of("target/released-suites").toAbsolutePath()),
            release + "-");
    Path folder =
        requireNonNull(find(release.sources(), 3, module + "/pom.xml").get(0).getParent());
    compile(folder.resolve("src/test/java"), output.resolve("classes"));
    Release.compile(fixture, System.getProperty("java.class.path"), output.resolve("classes"));
    Map<String, String> listed = listed();
    StringBuilder asked = new StringBuilder("^");
    for (String test : List.copyOf(listed.keySet())) {
      if (listed.remove(test, "not run")) {
        asked.append("(?!.*/%s$)".formatted(test));
      }
    }
    asked.append(".*(?:%s)".formatted(only));
    Properties results =
        run(folder, output, asked.toString(), withSlowTests ? "exhaustive" : "exhaustive | slow");
    List<String> surprises = new ArrayList<>();
    for (String test : new TreeSet<>(results.stringPropertyNames())) {
      String failure = results.getProperty(test);
      String expected = listed.remove(test);
      if (expected == null
          ? !failure.isEmpty()
          : !Stream.of(failure.split(SuiteMain.END)).allMatch(one -> one.contains(expected))) {
        surprises.add(test + ": " + (failure.isEmpty() ? "is listed, but passes" : failure));
      }
    }
    if (withSlowTests && only.isEmpty()) {
      listed.keySet().forEach(test -> surprises.add(test + ": is listed, but did not run"));
    }
    return surprises;
  }

  private Map<String, String> listed() throws IOException {
    Map<String, String> listed = new TreeMap<>();
    Path file = Path.of("src/test/differences", release + ".txt");
    for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
      if (!line.isBlank() && !line.startsWith("#")) {
        String[] parts = line.split(": ", 2);
        listed.put(parts[0], parts[1]);
      }
    }
    return listed;
  }

  private void compile(Path tests, Path target) throws IOException {
    List<String> sources =
        find(release.sources(), 5, "src/main/java").stream().map(Path::toString).toList();
    List<String> arguments =
        new ArrayList<>(
            List.of("-proc:none", "-implicit:none", "-nowarn", "-g", "-encoding", "UTF-8"));
    arguments.addAll(List.of("-sourcepath", String.join(File.pathSeparator, sources)));
    arguments.addAll(List.of("-cp", Release.libraries(), "-d", target.toString()));
    find(tests, Integer.MAX_VALUE, ".java").forEach(file -> arguments.add(file.toString()));
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    if (ToolProvider.getSystemJavaCompiler()
            .run(null, errors, errors, arguments.toArray(String[]::new))
        != 0) {
      throw new IOException(errors.toString(StandardCharsets.UTF_8));
    }
  }

  private Properties run(Path folder, Path output, String only, String excludedTags)
      throws IOException, InterruptedException {
    List<String> classPath =
        new ArrayList<>(
            List.of(
                output.resolve("classes").toString(),
                folder.resolve("src/test/resources").toString()));
    Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry -> !entry.endsWith("test-classes"))
        .forEach(classPath::add);
    if (module.equals("integration-tests")) { // The sample uses only the API.
      classPath.add(formerInternals(output).toString());
    }
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of(
            "-Xmx1g",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:ReservedCodeCacheSize=240m",
            "-ea"));
    System.getProperties().stringPropertyNames().stream()
        .filter(name -> name.matches("(holdfast|pekko|jdk\\.httpclient)\\..*"))
        .forEach(name -> command.add("-D" + name + "=" + System.getProperty(name)));
    command.addAll(List.of("-cp", String.join(File.pathSeparator, classPath)));
    command.addAll(
        List.of(
            SuiteMain.class.getName(),
            output.toString(),
            classes,
            release + "/",
            only,
            excludedTags));
    Path log = output.resolve("output.log");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder
        .environment()
        .computeIfPresent(
            "HOLDFAST_CONFIG",
            (name, today) -> folder.resolve("src/test/resources/node.conf").toString());
    Process process = builder.start();
    try {
      if (!process.waitFor(Patience.WHOLE_JOB.multipliedBy(2).toSeconds(), TimeUnit.SECONDS)
          || process.exitValue() != 0) {
        throw new IOException(
            "the tests of %s did not run to their end; see %s".formatted(release, log));
      }
    } finally {
      process.destroy();
    }
    Properties results = new Properties();
    try (Reader reader = Files.newBufferedReader(output.resolve(SuiteMain.RESULTS))) {
      results.load(reader);
    }
    return results;
  }

  /**
   * A test class cannot be loaded if one of its methods names an internal class that is gone. So
   * the release's internal classes end the class path, where those of this build hide them.
   */
  private Path formerInternals(Path output) throws IOException {
    Path plugin = Path.of(release.pluginClassPath().split(File.pathSeparator, 2)[0]);
    Path root = output.resolve("internals");
    Files.createSymbolicLink(
        Files.createDirectories(root.resolve("io/holdfast")).resolve("internal"),
        plugin.resolve("io/holdfast/internal"));
    return root;
  }

  private static List<Path> find(Path root, int depth, String ending) throws IOException {
    try (Stream<Path> paths = Files.walk(root, depth)) {
      return paths.filter(path -> path.toString().endsWith(ending)).sorted().toList();
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs tests of a release against this build. They are compiled against the release's sources, as
 * the programs of its users were. They run in JVMs of their own, in the release's folder, so they
 * read its manual and its examples.
 *
 * <p>A test may fail only if it is among the {@link Differences} in {@code
 * src/test/differences/COMMIT.txt}. A listed test always runs, and must fail. Other tests with the
 * tag {@code exhaustive} are left out. The system property {@code holdfast.released.only} takes a
 * pattern for a part of {@code Class#method}, which may follow {@code COMMIT/}.
 *
 * @param module the name of the release's module, such as {@code sample-app}
 * @param classes patterns for the full names of the test classes. Each pattern has a JVM, and these
 *     run at the same time
 * @param fixtures the sources of helpers that call internal classes. They replace those of the
 *     release
 * @param races the known races in the release's tests
 */
public record ReleasedSuite(
    Release release, String module, List<String> classes, List<Path> fixtures, List<Race> races) {
  private static final Path MOVED_CLASSES =
      Path.of("src/test/differences/moved-classes.properties");
  private static final String ONLY = System.getProperty("holdfast.released.only", "");
  private static final String ONLY_TESTS = ONLY.substring(ONLY.indexOf('/') + 1);

  /**
   * A race that makes a test fail at times, even against its own release. Such a test cannot be
   * listed as a difference, so it runs with a mend. A mend must not change an assertion.
   *
   * @param file below {@code src/test/java}. A release that lacks it, or the text, needs no mend
   */
  public record Race(String file, String text, String replacement) {}

  /** The releases whose tests are asked for. */
  public static Stream<Release> releases() {
    return Release.RECENT.stream()
        .filter(release -> !ONLY.contains("/") || ONLY.contains(release.commit()));
  }

  /** Runs the tests. Returns each failure that is not listed, and each listed one that is gone. */
  public List<String> surprises() throws IOException, InterruptedException {
    return surprisesWithSlowTestsOf(".*");
  }

  /** The same for those tests that were in the release's fast tier. */
  public List<String> surprisesInFastTests() throws IOException, InterruptedException {
    return surprisesWithSlowTestsOf("");
  }

  /** The same for the fast tests, and the slow ones of the classes whose full names match. */
  public List<String> surprisesWithSlowTestsOf(String slowClasses)
      throws IOException, InterruptedException {
    Path list = Path.of("src/test/differences", release + ".txt").toAbsolutePath();
    Differences differences = Differences.read(list);
    Path output =
        Files.createTempDirectory(
            Files.createDirectories(Path.of("target/released-suites").toAbsolutePath()),
            release + "-");
    List<String> java = java(output);
    List<Process> jvms = new ArrayList<>();
    Map<String, List<String>> failures = new HashMap<>();
    try {
      for (int i = 0; i < classes.size(); i++) {
        List<String> command = new ArrayList<>(java);
        command.add(output.resolve(i + ".properties").toString());
        Path renamed = output.resolve("renamed");
        command.add((Files.exists(renamed) ? renamed : release.testClassesOf(module)).toString());
        command.addAll(List.of(classes.get(i), ONLY_TESTS, slowClasses, list.toString()));
        jvms.add(start(command, output.resolve(i + ".log")));
      }
      for (int i = 0; i < classes.size(); i++) {
        Process jvm = jvms.get(i);
        if (!jvm.waitFor(Patience.WHOLE_JOB.multipliedBy(2).toSeconds(), TimeUnit.SECONDS)
            || jvm.exitValue() != 0) {
          throw new IOException(
              "the tests of %s did not run to their end; see %s".formatted(release, output));
        }
        Map<String, List<String>> ofJvm = SuiteMain.read(output.resolve(i + ".properties"));
        if (ofJvm.isEmpty() && ONLY_TESTS.isEmpty()) {
          throw new IOException("%s has no tests in '%s'".formatted(release, classes.get(i)));
        }
        ofJvm.forEach(
            (test, more) -> failures.computeIfAbsent(test, name -> new ArrayList<>()).addAll(more));
      }
    } finally {
      jvms.forEach(Process::destroy);
    }
    if (failures.isEmpty()) {
      throw new IOException("%s has no test that matches '%s'".formatted(release, ONLY_TESTS));
    }
    System.out.printf("%s tests of %s ran; see %s%n", failures.size(), release, output);
    return differences.surprises(failures, Pattern.compile(ONLY_TESTS).asPredicate());
  }

  /** The command for {@link SuiteMain} without its arguments. It has the tuning of this JVM. */
  private List<String> java(Path output) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx1g", "-ea"));
    // Tests that were written for Java 17 block in runAsync, where each task had its own thread.
    command.add("-Djava.util.concurrent.ForkJoinPool.common.parallelism=32");
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(option -> option.startsWith("-XX:"))
        .forEach(command::add);
    System.getProperties().stringPropertyNames().stream()
        .filter(name -> name.matches("(holdfast|pekko|jdk\\.httpclient)\\..*"))
        .filter(name -> !name.equals("holdfast.test.reports")) // This JVM reports their CPU time.
        .forEach(name -> command.add("-D" + name + "=" + System.getProperty(name)));
    command.addAll(List.of("-cp", classPath(output), SuiteMain.class.getName()));
    return command;
  }

  private String classPath(Path output) throws IOException {
    String today = System.getProperty("java.class.path");
    Path replaced = Files.createDirectory(output.resolve("fixtures"));
    for (Path fixture : fixtures) {
      Release.compile(fixture, today, replaced);
    }
    compileWithoutRaces(Files.createDirectory(output.resolve("mended")), replaced);
    List<String> classPath = new ArrayList<>();
    if (Files.exists(MOVED_CLASSES)) {
      Path renamed = output.resolve("renamed");
      MovedClasses.follow(MOVED_CLASSES, release.testClassesOf(module), renamed);
      MovedClasses.follow(MOVED_CLASSES, replaced, renamed);
      classPath.add(renamed.toString());
    }
    classPath.add(replaced.toString());
    classPath.add(release.testClassesOf(module).toString());
    classPath.add(release.folderOf(module).resolve("src/test/resources").toString());
    Stream.of(today.split(File.pathSeparator))
        .filter(entry -> !entry.endsWith("test-classes"))
        .forEach(classPath::add);
    if (module.equals("integration-tests")) { // The others hardly use internal classes.
      classPath.add(formerInternals(output).toString());
    }
    return String.join(File.pathSeparator, classPath);
  }

  private void compileWithoutRaces(Path mended, Path target) throws IOException {
    boolean hasRaces = false;
    for (Race race : races) {
      Path original = release.folderOf(module).resolve("src/test/java").resolve(race.file());
      Path copy = mended.resolve(original.toFile().getName());
      Path source = Files.exists(copy) ? copy : original;
      if (Files.exists(source) && Files.readString(source).contains(race.text())) {
        Files.writeString(copy, Files.readString(source).replace(race.text(), race.replacement()));
        hasRaces = true;
      }
    }
    if (hasRaces) {
      release.compileTests(mended, module, target);
    }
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

  private Process start(List<String> command, Path log) throws IOException {
    Path folder = release.folderOf(module);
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
    return builder.start();
  }
}

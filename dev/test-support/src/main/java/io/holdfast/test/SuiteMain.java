// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Reader;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.discovery.ClassSelector;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** A JVM of a {@link ReleasedSuite}. It records the failures of each test that runs to its end. */
final class SuiteMain implements TestExecutionListener {
  /** Ends the failure of each invocation of a test. */
  private static final String END = "\f";

  private static final String TEST_TIMEOUT =
      "junit.jupiter.execution.timeout.testable.method.default";
  private static final Duration VAIN_WAIT = Duration.ofSeconds(10);

  private final Properties results = new Properties();

  /**
   * The tests to run among those of the selected classes.
   *
   * @param only finds a part of their {@code Class#method}
   * @param slowClasses matches the full names of the classes whose slow tests run, too
   * @param listed tests, or classes whose setup fails, that run whatever their tags are
   */
  record Selection(String only, String slowClasses, Differences listed) {
    PostDiscoveryFilter ofThoseThatWaitInVain(boolean inVain) {
      return test -> {
        if (!(test.getSource().orElse(null) instanceof MethodSource method)) {
          return FilterResult.included("no method");
        }
        String name = name(test.getSource(), test.getDisplayName());
        Predicate<String> hasTag = tag -> test.getTags().contains(TestTag.create(tag));
        boolean isListed = listed.has(name) || listed.has(method.getJavaClass().getSimpleName());
        boolean isInTier =
            !hasTag.test("exhaustive")
                && (!hasTag.test("slow") || method.getClassName().matches(slowClasses));
        return FilterResult.includedIf(
            (isListed || isInTier)
                && listed.waitsInVain(name) == inVain
                && Pattern.compile(only).matcher(name).find());
      };
    }
  }

  private SuiteMain() {}

  /**
   * Takes the file for the results, the folder of the classes, a pattern for their full names, and
   * the components of a {@link Selection}, with the file of its list.
   */
  public static void main(String[] arguments) throws IOException {
    ProcessHandle.current()
        .parent()
        .ifPresent(parent -> {
          var _ = parent.onExit().thenRun(() -> System.exit(1));
        });
    Selection selection =
        new Selection(arguments[3], arguments[4], Differences.read(Path.of(arguments[5])));
    List<ClassSelector> classes = classes(Path.of(arguments[1]), arguments[2]);
    run(() -> request().selectors(classes), selection, VAIN_WAIT, Path.of(arguments[0]));
    System.exit(0);
  }

  /** Classes are selected by name, because a scan would pass over those that cannot be linked. */
  private static List<ClassSelector> classes(Path folder, String pattern) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files
          .map(file -> folder.relativize(file).toString())
          .map(file -> file.replace(".class", "").replace(File.separatorChar, '.'))
          .filter(name -> name.matches(pattern))
          .sorted()
          .map(DiscoverySelectors::selectClass)
          .toList();
    }
  }

  static void run(
      Supplier<LauncherDiscoveryRequestBuilder> classes,
      Selection selection,
      Duration vainWait,
      Path results)
      throws IOException {
    SuiteMain main = new SuiteMain();
    try (LauncherSession session = LauncherFactory.openSession()) {
      Launcher launcher = session.getLauncher();
      launcher.execute(classes.get().filters(selection.ofThoseThatWaitInVain(false)).build(), main);
      // Awaitility ignores the interrupt that ends other waits.
      Awaitility.setDefaultTimeout(vainWait);
      launcher.execute(
          classes
              .get()
              .filters(selection.ofThoseThatWaitInVain(true))
              .configurationParameter(TEST_TIMEOUT, vainWait.toMillis() + " ms")
              .build(),
          main);
    } finally {
      Awaitility.setDefaultTimeout(Patience.LIMIT);
    }
    try (Writer writer = Files.newBufferedWriter(results)) {
      main.results.store(writer, null);
    }
  }

  /** The failures of each test in a file of results. */
  static Map<String, List<String>> read(Path file) throws IOException {
    Properties results = new Properties();
    try (Reader reader = Files.newBufferedReader(file)) {
      results.load(reader);
    }
    Map<String, List<String>> failures = new HashMap<>();
    for (String test : results.stringPropertyNames()) {
      Stream<String> parts = Stream.of(results.getProperty(test).split(END, -1));
      failures.put(test, parts.filter(failure -> !failure.isEmpty()).toList());
    }
    return failures;
  }

  private static String name(Optional<TestSource> source, String otherwise) {
    return source.orElse(null) instanceof MethodSource method
        ? method.getJavaClass().getSimpleName() + "#" + method.getMethodName()
        : otherwise;
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    boolean hasFailed = result.getStatus() == TestExecutionResult.Status.FAILED;
    if (hasFailed
        || (test.isTest() && result.getStatus() == TestExecutionResult.Status.SUCCESSFUL)) {
      StringWriter failure = new StringWriter();
      if (hasFailed) {
        result.getThrowable().orElseThrow().printStackTrace(new PrintWriter(failure));
        failure.write(END);
      }
      String name = name(test.getSource(), test.getDisplayName());
      results.setProperty(name, results.getProperty(name, "") + failure);
      System.out.println(Instant.now() + " " + result.getStatus() + " " + name + " " + failure);
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * The JVM of a {@link ReleasedSuite}. It records each test's failure, which is empty if it passes.
 */
final class SuiteMain implements TestExecutionListener {
  static final String RESULTS = "results.properties";

  /** Ends the failure of each invocation of a test. */
  static final String END = "\f";

  private final Properties results = new Properties();

  private SuiteMain() {}

  /**
   * Takes the output folder, a pattern for classes, a prefix of test names, a pattern for these,
   * and an expression for the tags to leave out.
   */
  public static void main(String[] arguments) throws IOException {
    ProcessHandle.current()
        .parent()
        .ifPresent(
            parent -> {
              var unused = parent.onExit().thenRun(() -> System.exit(1));
            });
    Path output = Path.of(arguments[0]);
    Pattern only = Pattern.compile(arguments[3]);
    PostDiscoveryFilter isAskedFor =
        test ->
            FilterResult.includedIf(
                only.matcher(arguments[2] + name(test.getSource(), test.getDisplayName())).find());
    // Classes are selected by name, because a scan would pass over those that cannot be linked.
    Path classes = output.resolve("classes");
    LauncherDiscoveryRequestBuilder request =
        LauncherDiscoveryRequestBuilder.request()
            .filters(isAskedFor, TagFilter.excludeTags(arguments[4]));
    try (Stream<Path> files = Files.walk(classes)) {
      files
          .map(
              file ->
                  classes
                      .relativize(file)
                      .toString()
                      .replace(".class", "")
                      .replace(File.separatorChar, '.'))
          .filter(name -> name.matches(arguments[1]))
          .sorted()
          .forEach(name -> request.selectors(DiscoverySelectors.selectClass(name)));
    }
    SuiteMain main = new SuiteMain();
    LauncherFactory.create().execute(request.build(), main);
    try (Writer writer = Files.newBufferedWriter(output.resolve(RESULTS))) {
      main.results.store(writer, null);
    }
    System.exit(main.results.isEmpty() ? 1 : 0);
  }

  private static String name(Optional<TestSource> source, String otherwise) {
    return source.orElse(null) instanceof MethodSource method
        ? method.getJavaClass().getSimpleName() + "#" + method.getMethodName()
        : otherwise;
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    boolean hasFailed = result.getStatus() == TestExecutionResult.Status.FAILED;
    if (test.isTest() || hasFailed) {
      StringWriter failure = new StringWriter();
      if (hasFailed) {
        result.getThrowable().orElseThrow().printStackTrace(new PrintWriter(failure));
        failure.write(END);
      }
      String name = name(test.getSource(), test.getDisplayName());
      results.setProperty(name, results.getProperty(name, "") + failure);
      System.out.println(result.getStatus() + " " + name + " " + failure);
    }
  }
}

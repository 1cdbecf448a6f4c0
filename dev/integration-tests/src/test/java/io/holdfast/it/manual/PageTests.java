// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.manual;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClasspathRoots;

import java.nio.file.Path;
import java.util.Set;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** A program that runs the JUnit tests whose classes are in its working folder. */
final class PageTests {
  private PageTests() {}

  static void main() {
    System.setProperty("holdfast.test.cassandra", "embedded");
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClasspathRoots(Set.of(Path.of("").toAbsolutePath())))
                // The test that has started this program checks the invariants.
                .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "false")
                .build(),
            listener);
    TestExecutionSummary summary = listener.getSummary();
    summary.getFailures().forEach(failure -> failure.getException().printStackTrace(System.out));
    IO.println("Passed: " + summary.getTestsSucceededCount());
    System.exit(summary.getFailures().size()); // Spring keeps the applications of tests running.
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test.browser;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.test.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;

/** One browser with one tab for all test classes. JUnit closes it after the last one. */
public record SharedBrowser(Path folder, Chromium chromium, DevTools tools, BrowserTab tab)
    implements AutoCloseable {
  /** Skips the tests if the machine has no Chromium; see {@link Programs#canTest}. */
  public static SharedBrowser orSkip(ExtensionContext context) {
    Optional<Path> program = Chromium.find();
    assumeTrue(Programs.canTest("chromium", program.isPresent()), "no Chromium on the PATH");
    return get(context, program.orElseThrow());
  }

  public static SharedBrowser get(ExtensionContext context, Path program) {
    return context
        .getRoot()
        .getStore(ExtensionContext.Namespace.GLOBAL)
        .getOrComputeIfAbsent(SharedBrowser.class, key -> start(program), SharedBrowser.class);
  }

  private static SharedBrowser start(Path program) {
    try {
      Path folder = Files.createTempDirectory("chromium");
      Chromium chromium = Chromium.start(program, folder);
      try {
        DevTools tools = chromium.connect();
        return new SharedBrowser(folder, chromium, tools, new BrowserTab(tools));
      } catch (RuntimeException e) {
        chromium.close();
        throw e;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    try (chromium) {
      tools.close();
    }
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}

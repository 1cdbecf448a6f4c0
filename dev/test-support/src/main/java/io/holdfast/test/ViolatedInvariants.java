// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import org.jspecify.annotations.Nullable;

/**
 * Collects the violations of invariants that this JVM and its children log. The exception of a
 * violation does not fail a test by itself, because it may end in a future whose operation is
 * retried.
 */
public final class ViolatedInvariants {
  /** The field keeps the logger, and so its handler, from being collected. */
  private static final Logger LOGGER = Logger.getLogger("io.holdfast.internal.Invariant");

  private static final int MAX_KEPT = 5;
  private static final BlockingQueue<String> OWN = new ArrayBlockingQueue<>(MAX_KEPT);

  private static final Handler COLLECTOR =
      new StreamHandler() {
        @Override
        public synchronized void publish(LogRecord violation) {
          var _ = OWN.offer(getFormatter().format(violation));
        }
      };

  /** A child makes a file here at its first violation. */
  private static @Nullable Path folder;

  private ViolatedInvariants() {}

  /** Can be repeated. Frameworks reset the JDK's logging when they start. */
  static void watch() {
    if (!List.of(LOGGER.getHandlers()).contains(COLLECTOR)) {
      LOGGER.addHandler(COLLECTOR);
    }
  }

  /** The options with which a child JVM runs assertions, and reports to this one. */
  public static synchronized List<String> childOptions() {
    try {
      if (folder == null) {
        folder = Files.createTempDirectory("holdfast-invariants-");
        folder.toFile().deleteOnExit();
        String settings =
            """
            handlers = java.util.logging.ConsoleHandler
            %s.handlers = java.util.logging.FileHandler
            java.util.logging.FileHandler.pattern = %s/%%u.log
            java.util.logging.FileHandler.append = true
            java.util.logging.FileHandler.formatter = java.util.logging.SimpleFormatter
            """
                .formatted(LOGGER.getName(), folder.toString().replace('\\', '/'));
        Files.writeString(folder.resolve("logging"), settings).toFile().deleteOnExit();
      }
      return List.of(
          "-ea:io.holdfast...", "-Djava.util.logging.config.file=" + folder.resolve("logging"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the violations since the last call, with their stack traces. */
  public static synchronized List<String> take() {
    List<String> violations = new ArrayList<>();
    OWN.drainTo(violations);
    if (folder != null) {
      try (DirectoryStream<Path> logs = Files.newDirectoryStream(folder, "*.log")) {
        for (Path log : logs) {
          violations.add(Files.readString(log));
          Files.delete(log);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return violations;
  }
}

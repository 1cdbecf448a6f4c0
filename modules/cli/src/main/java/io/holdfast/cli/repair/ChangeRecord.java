// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * A file with a line of JSON before and after each change. If a line cannot be written, the change
 * is not made. Thread-safe.
 */
final class ChangeRecord implements AutoCloseable {
  private final String keyspace;

  @GuardedBy("this")
  private final @Nullable Writer file;

  /**
   * @param path lines are added to this file; null to keep none
   * @throws IllegalArgumentException if the file cannot be written
   */
  ChangeRecord(String keyspace, @Nullable Path path) {
    this.keyspace = keyspace;
    try {
      this.file =
          path == null
              ? null
              : Files.newBufferedWriter(
                  path, UTF_8, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "The record %s cannot be written: %s".formatted(path, e), e);
    }
  }

  synchronized void add(Result result) {
    if (file != null) {
      try {
        file.write(result.toJson().put("keyspace", keyspace) + System.lineSeparator());
        file.flush();
      } catch (IOException e) {
        throw new UncheckedIOException("The record cannot be written: " + e, e);
      }
    }
  }

  @Override
  public synchronized void close() {
    if (file != null) {
      try {
        file.close();
      } catch (IOException e) {
        throw new UncheckedIOException("The record cannot be written: " + e, e);
      }
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.common;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import org.jspecify.annotations.Nullable;

/** Files that only this process can read, and that do not outlast it. */
public final class TemporaryFile {
  private TemporaryFile() {}

  public static FileChannel open() throws IOException {
    return FileChannel.open(Files.createTempFile("holdfast-", null), READ, WRITE, DELETE_ON_CLOSE);
  }

  /** Maps zeros. They are written first: a full disk is an exception here, but an error later. */
  public static ByteBuffer map(FileChannel file, long bytes) throws IOException {
    ByteBuffer zeros = ByteBuffer.allocate(1 << 16);
    while (file.position() < bytes) {
      file.write(zeros.clear());
    }
    return file.map(FileChannel.MapMode.READ_WRITE, 0, bytes);
  }

  /** Frees the space at once. A mapping, which must not be used again, would keep it. */
  public static void discard(@Nullable FileChannel file) {
    if (file != null) {
      try (file) {
        file.truncate(0);
      } catch (IOException e) {
        // Windows truncates no mapped file. It deletes it when the mapping is collected.
      }
    }
  }
}

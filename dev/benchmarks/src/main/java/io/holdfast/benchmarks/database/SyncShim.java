// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.database;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A library that counts and prolongs the syncs of database processes. It needs Linux and {@code
 * cc}.
 */
public final class SyncShim implements AutoCloseable {
  private static final int DELAY_NANOS = 0;
  private static final int SYNCS = Long.BYTES;

  private final Path folder = Files.createTempDirectory("holdfast-syncs");
  private final Path library = folder.resolve("sync-shim.so");
  private final ByteBuffer state;

  public SyncShim() throws IOException, InterruptedException {
    Path shared = Files.write(folder.resolve("state"), new byte[2 * Long.BYTES]);
    try (FileChannel file =
        FileChannel.open(shared, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      state =
          file.map(FileChannel.MapMode.READ_WRITE, 0, file.size()).order(ByteOrder.nativeOrder());
    }
    try {
      compile(shared);
    } catch (IOException e) {
      close();
      throw new IOException(
          "--slower-sync needs Linux and a C compiler named cc: " + e.getMessage(), e);
    }
    // PostgreSQL may run as another user.
    allow(folder, "rwx--x--x");
    allow(library, "rwxr-xr-x");
    allow(shared, "rw-rw-rw-");
  }

  private void compile(Path shared) throws IOException, InterruptedException {
    Path source = folder.resolve("sync-shim.c");
    try (InputStream code = requireNonNull(SyncShim.class.getResourceAsStream("sync-shim.c"))) {
      Files.copy(code, source);
    }
    int status =
        new ProcessBuilder(
                "cc",
                "-shared",
                "-fPIC",
                "-DSTATE=\"" + shared + "\"",
                "-o",
                library.toString(),
                source.toString())
            .inheritIO()
            .start()
            .waitFor();
    if (status != 0) {
      throw new IOException("cc has ended with status " + status);
    }
  }

  private static void allow(Path file, String permissions) throws IOException {
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
  }

  /** Makes a process load the library. */
  public Map<String, String> environment() {
    return Map.of("LD_PRELOAD", library.toString());
  }

  /** This JVM's Java with the library. An embedded Cassandra inherits no such variable. */
  public Path javaHome() throws IOException {
    Path java = Files.createDirectories(folder.resolve("bin")).resolve("java");
    Files.writeString(
        java,
        "#!/bin/sh\nexport LD_PRELOAD='"
            + library
            + "'\nexec '"
            + System.getProperty("java.home")
            + "/bin/java' \"$@\"\n");
    allow(java, "rwx------");
    return folder;
  }

  /** Adds this time, which is below a second, to each sync from now on. */
  public void delay(Duration time) {
    state.putLong(DELAY_NANOS, time.toNanos());
  }

  /** The syncs of all processes so far. */
  public long syncs() {
    return state.getLong(SYNCS);
  }

  @Override
  public void close() throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}

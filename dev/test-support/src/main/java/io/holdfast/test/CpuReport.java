// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Writes the CPU time of a test JVM and of the processes that it has started, in milliseconds,
 * beside Surefire's reports. {@code .ci/measure} adds these files up. Public because JUnit creates
 * it by name.
 */
public final class CpuReport implements LauncherSessionListener {
  /** Linux reports times in hundredths of a second, whatever its timer is. */
  private static final long MILLIS_PER_TICK = 10;

  @Override
  public void launcherSessionClosed(LauncherSession session) {
    String folder = System.getProperty("holdfast.test.reports");
    if (folder == null) {
      return;
    }
    ProcessHandle self = ProcessHandle.current();
    long millis =
        Stream.concat(Stream.of(self), self.descendants())
            .mapToLong(process -> ownMillis(process) + millisOfEndedChildren(process))
            .sum();
    try {
      Path file = Files.createDirectories(Path.of(folder)).resolve(self.pid() + ".cpu");
      Files.writeString(file, millis + "\n");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static long ownMillis(ProcessHandle process) {
    return process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis();
  }

  private static long millisOfEndedChildren(ProcessHandle process) {
    try {
      String stat = Files.readString(Path.of("/proc", Long.toString(process.pid()), "stat"));
      // The name is in parentheses. The times are the 14th and 15th field after it.
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      return (Long.parseLong(fields[13]) + Long.parseLong(fields[14])) * MILLIS_PER_TICK;
    } catch (IOException endedOrNoLinux) {
      return 0;
    }
  }
}

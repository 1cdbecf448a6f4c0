// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Writes the CPU time of a test JVM and of the processes that it has started, in milliseconds,
 * beside Surefire's reports: in all, and for each test class. {@code .ci/measure} reads these
 * files. Public because JUnit creates it by name.
 */
public final class CpuReport implements LauncherSessionListener {
  /** Linux reports times in hundredths of a second, whatever its timer is. */
  private static final long MILLIS_PER_TICK = 10;

  @Override
  public void launcherSessionOpened(LauncherSession session) {
    session.getLauncher().registerTestExecutionListeners(new EachClass());
  }

  @Override
  public void launcherSessionClosed(LauncherSession session) {
    write(ProcessHandle.current().pid() + ".cpu", millisSoFar());
  }

  /**
   * The classes of a JVM run in turn. The first to need the shared Cassandra pays for its start.
   */
  private static final class EachClass implements TestExecutionListener {
    private volatile long millisAtStart;

    @Override
    public void executionStarted(TestIdentifier test) {
      if (topLevelClass(test).isPresent()) {
        millisAtStart = millisSoFar();
      }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
      topLevelClass(test)
          .ifPresent(name -> write(name + ".class-cpu", millisSoFar() - millisAtStart));
    }

    private static Optional<String> topLevelClass(TestIdentifier test) {
      UniqueId.Segment last = test.getUniqueIdObject().getLastSegment();
      return last.getType().equals("class") ? Optional.of(last.getValue()) : Optional.empty();
    }
  }

  private static void write(String name, long millis) {
    String folder = System.getProperty("holdfast.test.reports");
    if (folder == null) {
      return;
    }
    try {
      Files.writeString(Files.createDirectories(Path.of(folder)).resolve(name), millis + "\n");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static long millisSoFar() {
    ProcessHandle self = ProcessHandle.current();
    return Stream.concat(Stream.of(self), self.descendants())
        .mapToLong(process -> ownMillis(process) + millisOfEndedChildren(process))
        .sum();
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

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.common;

/** Describes how a process has ended. */
public final class ExitStatus {
  /** A signal ends a process with this status plus the signal's number. */
  private static final int SIGNAL = 128;

  private static final int MAX_SIGNAL = 64;

  /** That of a JVM with the option {@code ExitOnOutOfMemoryError}, which all our processes have. */
  private static final int OUT_OF_MEMORY = 3;

  private ExitStatus() {}

  /** For example "exit code 1", "exit code 3, out of memory", or "exit code 137, signal 9". */
  public static String describe(int status) {
    int signal = status - SIGNAL;
    String reason =
        status == OUT_OF_MEMORY
            ? ", out of memory"
            : signal > 0 && signal <= MAX_SIGNAL ? ", signal %s".formatted(signal) : "";
    return "exit code " + status + reason;
  }
}

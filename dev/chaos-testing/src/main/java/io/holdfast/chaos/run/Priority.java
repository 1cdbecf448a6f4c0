// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;

/**
 * Lets processes that start have the CPU before those that are of use already. Otherwise, a few
 * threads of a JVM that starts compete with hundreds, and the start takes minutes.
 */
final class Priority {

  private Priority() {}

  /**
   * Lowers that of a process, as soon as it is of use. Has no effect if it has ended. The threads
   * that compile and that collect garbage keep theirs, since all others depend on them.
   */
  static void lower(long pid) {
    String renice =
        "renice -n 10 -p $(grep -LE 'Compiler|^VM Thread' /proc/%s/task/*/comm | cut -d/ -f5)"
            .formatted(pid);
    try {
      new ProcessBuilder("/bin/sh", "-c", renice)
          .redirectOutput(Redirect.DISCARD)
          .redirectError(Redirect.DISCARD)
          .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

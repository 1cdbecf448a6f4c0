// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos;

import io.holdfast.chaos.checker.Checker;
import io.holdfast.chaos.run.ChaosRun;
import io.holdfast.chaos.run.PlantedBug;
import io.holdfast.chaos.run.RunSettings;
import io.holdfast.test.ViolatedInvariants;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** Runs, and checks the histories. */
final class Runs {
  private Runs() {}

  /** Where the folders of runs are if no other place is chosen. */
  static Path folder() {
    return Path.of(System.getProperty("holdfast.chaos.folder", "."), "runs");
  }

  /** The name of a run, and of its folder. */
  static String name(long seed, PlantedBug planted) {
    return planted == PlantedBug.NONE
        ? Long.toString(seed)
        : "%s-%s".formatted(planted.name().toLowerCase(Locale.ROOT), seed);
  }

  static Path verdict(Path folder) {
    return folder.resolve("verdict.json");
  }

  private static boolean isFound(Path history) {
    return !Checker.check(history).violations().isEmpty();
  }

  /** Returns the exit code. A run with a planted bug ends when the bug is found. */
  static int run(RunSettings settings, PrintWriter out) throws IOException, InterruptedException {
    out.printf(Locale.ROOT, "Seed %1$d (--seed %1$d gives a similar run)%n", settings.seed());
    Path history =
        ChaosRun.run(
            settings, settings.planted() == PlantedBug.NONE ? all -> false : Runs::isFound, out);
    int exit =
        ChaosMain.commandLine()
            .setOut(out)
            .setErr(out)
            .execute("check", history.toString(), "--json", verdict(settings.folder()).toString());
    out.printf("Files in %s:%n", settings.folder());
    out.println("  verdict.json   the counts and the verdict");
    out.println("  history.jsonl  every call, answer, delivery and fault");
    out.println("  app-N.log      the log of each application; warnings are normal under faults");
    List<String> violated = ViolatedInvariants.take();
    violated.forEach(violation -> out.printf("An application reports: %s%n", violation));
    out.flush();
    return violated.isEmpty() ? exit : 1;
  }
}

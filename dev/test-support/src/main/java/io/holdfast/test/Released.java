// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A baseline: a sorted text file with one line for each thing that programs may rely on, such as a
 * setting, a metric, a flag or an HTTP operation.
 *
 * <p>A line may go only if the table "From the previous build" in {@code CHANGELOG.md} has the
 * upgrade step. Delete such a line by hand: recording never does, so none goes by accident.
 *
 * <p>Any commit may become a release, so a baseline must also list everything that is new. A run
 * with {@code -Dholdfast.test.record} adds those lines.
 */
public final class Released {
  private static final String RECORD = "holdfast.test.record";

  private final Path file;
  private final boolean isRecording;

  Released(Path file, boolean isRecording) {
    this.file = file;
    this.isRecording = isRecording;
  }

  /** The baseline {@code src/test/released/NAME.txt} of the module whose tests run. */
  public static Released named(String name) {
    return new Released(
        Path.of("src", "test", "released", name + ".txt"), Boolean.getBoolean(RECORD));
  }

  /** The lines of the file; none if it does not exist. */
  public SortedSet<String> lines() {
    try {
      return new TreeSet<>(Files.exists(file) ? Files.readAllLines(file) : List.of());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Compares the baseline with what this build offers.
   *
   * @throws AssertionError if a line of the baseline is gone, or the baseline lacks a line
   */
  public void check(Collection<String> offered) {
    SortedSet<String> released = lines();
    SortedSet<String> gone = without(released, offered);
    if (!gone.isEmpty()) {
      throw new AssertionError(
          """
          Programs may rely on these lines of %s. Restore them. Or, if users gain from the break, \
          add the upgrade step to "From the previous build" in CHANGELOG.md, and delete the lines:
          %s\
          """
              .formatted(file, String.join("\n", gone)));
    }
    SortedSet<String> added = without(offered, released);
    if (added.isEmpty()) {
      return;
    }
    if (!isRecording) {
      throw new AssertionError(
          "%s lacks these lines. If programs may rely on them, run this test with -D%s:%n%s"
              .formatted(file, RECORD, String.join("\n", added)));
    }
    released.addAll(added);
    try {
      Files.createDirectories(file.toAbsolutePath().getParent());
      Files.writeString(file, String.join("\n", released) + "\n");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static SortedSet<String> without(Collection<String> all, Collection<String> others) {
    SortedSet<String> rest = new TreeSet<>(all);
    rest.removeAll(Set.copyOf(others));
    return rest;
  }
}

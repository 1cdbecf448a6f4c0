// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.common;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Checks of the command line that picocli cannot make. */
public final class Usage {
  private Usage() {}

  /** Refuses the command line with a message that names value, limit and remedy. */
  public static void check(@Nullable CommandSpec spec, boolean right, String message) {
    if (!right && spec != null) {
      throw new ParameterException(spec.commandLine(), message);
    }
  }

  /** Refuses a number that is out of its range. */
  public static void checkRange(
      @Nullable CommandSpec spec, String option, int value, int min, int max) {
    check(
        spec,
        value >= min && value <= max,
        "%s is %s; it must be %s to %s".formatted(option, value, min, max));
  }
}

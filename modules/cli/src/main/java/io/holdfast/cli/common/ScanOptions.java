// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.common;

import picocli.CommandLine.Option;

/** The options of commands that read whole tables. */
public final class ScanOptions {
  @Option(
      names = "--parallel",
      paramLabel = "N",
      defaultValue = "4",
      converter = AtLeastOne.class,
      description = "The number of token ranges to read in parallel (default: ${DEFAULT-VALUE}).")
  private int parallel;

  @Option(
      names = "--rate",
      paramLabel = "ROWS",
      defaultValue = "" + Reads.USUAL_RATE,
      converter = AtLeastOne.class,
      description = "The maximum number of rows to read per second (default: ${DEFAULT-VALUE}).")
  private int rate;

  public int threads() {
    return parallel;
  }

  public int maxRowsPerSecond() {
    return rate;
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import io.holdfast.cli.common.AtLeastOne;
import io.holdfast.cli.common.GracefulEnd;
import io.holdfast.cli.common.ScanOptions;
import io.holdfast.cli.keyspace.ExclusiveUse;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.internal.lock.LockState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of the commands that check a keyspace. */
public final class VerifyOptions {
  /** Each of the two filters takes this part of the memory. */
  private static final int FILTER_SHARE = 8;

  private static final int MAX_FILTER_BYTES = 512 << 20;

  @Mixin private ScanOptions scan = new ScanOptions();

  @Option(
      names = "--pause",
      paramLabel = "MILLIS",
      defaultValue = "5000",
      converter = AtLeastOne.class,
      description =
          "How long an inconsistency must last to be reported. Increase it if Cassandra's"
              + " writes take longer (default: ${DEFAULT-VALUE} ms).")
  private int pauseMillis;

  @Option(
      names = "--checkpoint",
      paramLabel = "FILE",
      description =
          "The file in which progress is saved every minute. If it exists, the check"
              + " resumes from there. It is deleted at the end.")
  private @Nullable Path checkpoint;

  public ScanOptions scan() {
    return scan;
  }

  /** The size of a {@link KeyFilter} for a whole keyspace. */
  public static int filterBytes() {
    return (int) Math.min(MAX_FILTER_BYTES, Runtime.getRuntime().maxMemory() / FILTER_SHARE);
  }

  /** Checks a locked keyspace, in which no write is in flight. */
  public static Report verifyStopped(
      KeyspaceReader keyspace, ScanOptions scan, Consumer<String> progress) {
    var settings =
        new Verification.Settings(
            scan.threads(),
            scan.maxRowsPerSecond(),
            Duration.ZERO,
            filterBytes(),
            Optional.empty());
    return new Verification(keyspace, settings, progress).run();
  }

  /** Checks a keyspace. If the process shuts down, the progress is stored first. */
  public Report verify(KeyspaceReader keyspace, Consumer<String> progress) {
    Duration pause = pauseFor(keyspace, progress);
    Verification verification =
        new Verification(
            keyspace,
            new Verification.Settings(
                scan.threads(),
                scan.maxRowsPerSecond(),
                pause,
                filterBytes(),
                Optional.ofNullable(checkpoint)),
            progress);
    return GracefulEnd.run(verification::stop, verification::run);
  }

  /**
   * A half-done cut has findings all over the ring, and each range would wait for them. No node can
   * write there, so waiting is of no use.
   */
  private Duration pauseFor(KeyspaceReader keyspace, Consumer<String> progress) {
    LockState lock = ExclusiveUse.of(keyspace).state();
    if (!lock.isCutting()) {
      return Duration.ofMillis(pauseMillis);
    }
    progress.accept(
        "Warning: the findings may be due to an unfinished restore. The keyspace %s."
            .formatted(lock.describe()));
    return Duration.ZERO;
  }
}

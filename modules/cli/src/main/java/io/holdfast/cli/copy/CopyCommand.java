// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.copy;

import io.holdfast.cli.common.Confirmation;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.GracefulEnd;
import io.holdfast.cli.common.KeyspaceCommand;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.common.ScanOptions;
import io.holdfast.cli.keyspace.KeyspaceReader;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Copies a keyspace. */
@Command(
    name = "copy",
    description =
        "Copies all streams, snapshots, durable states and subscriptions to another keyspace. If it"
            + " was interrupted, or if there are new events, the same command copies the rest.")
public final class CopyCommand extends KeyspaceCommand {
  @Option(
      names = "--to-keyspace",
      paramLabel = "NAME",
      description = "The target keyspace. A node must have been started on it.")
  private @Nullable String toKeyspace;

  @Option(
      names = "--to-contact-points",
      paramLabel = "HOST[:PORT]",
      split = ",",
      description = "Nodes of another cluster (default: the same cluster).")
  private List<String> toContactPoints = List.of();

  @Option(
      names = "--to-config",
      paramLabel = "FILE",
      description =
          "The configuration of an application that uses the target keyspace, if it needs"
              + " another role or other settings to connect.")
  private @Nullable Path toConfig;

  @Mixin private ScanOptions scan = new ScanOptions();
  @Mixin private Confirmation confirmation = new Confirmation();

  @Override
  protected int run(KeyspaceReader source) {
    if (toKeyspace == null && toConfig == null) {
      throw new IllegalArgumentException(
          "Say where to copy to, with --to-keyspace or --to-config.");
    }
    try (KeyspaceReader target = connection().with(toConfig, toContactPoints, toKeyspace).open()) {
      confirmation.require(
          "Keyspace '%s' is copied to keyspace '%s'."
              .formatted(source.keyspace(), target.keyspace()),
          this::tell);
      KeyspaceCopy copy =
          new KeyspaceCopy(
              new Reads(source, scan.maxRowsPerSecond()),
              new Reads(target, scan.maxRowsPerSecond()));
      return GracefulEnd.run(copy::stop, () -> run(copy));
    }
  }

  /** Prints what was copied even if the copy has ended early. */
  private int run(KeyspaceCopy copy) {
    try {
      copy.run(scan.threads(), this::tell);
    } catch (RuntimeException e) {
      print(copy);
      throw e;
    }
    print(copy);
    return copy.report().problems().isEmpty() ? ExitCode.FINE : ExitCode.NEGATIVE;
  }

  private void print(KeyspaceCopy copy) {
    CopyReport report = copy.report();
    print(report, report::print);
  }
}

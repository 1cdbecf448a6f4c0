// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import io.holdfast.cli.common.AtLeastOne;
import io.holdfast.cli.common.Confirmation;
import io.holdfast.cli.common.GracefulEnd;
import io.holdfast.cli.common.HoldfastCommand;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.common.Pace;
import io.holdfast.cli.common.PassRunner;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.importing.Choices.Duplicates;
import io.holdfast.cli.importing.Choices.Gaps;
import io.holdfast.cli.importing.Choices.Mode;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.internal.settings.Section;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Imports the tables of pekko-persistence-cassandra (the <em>source</em>) into a Holdfast keyspace
 * (the <em>target</em>). It connects to both, lets an {@link ImportRun} do the work, and prints the
 * report.
 */
@Command(
    name = "pekko-cassandra",
    description =
        "Imports the events and snapshots of pekko-persistence-cassandra 1.x or"
            + " akka-persistence-cassandra 1.x, and compares what it has written. The same command"
            + " imports what has changed since. It never writes to the old tables.")
final class PekkoImportCommand extends HoldfastCommand {
  @Mixin private SourceOptions source = new SourceOptions();

  @Option(
      names = "--dry-run",
      description =
          "Writes nothing. Reads everything, and lists the problems that would block the"
              + " import.")
  private boolean dryRun;

  @Option(
      names = "--verify",
      description = "Writes nothing. Compares all events and snapshots of both sides.")
  private boolean verify;

  @Option(
      names = "--duplicates",
      paramLabel = "refuse|discard",
      description =
          "If two writers wrote to an id at once: refuse the id (default), or keep the events"
              + " with which the old journal recovers.")
  private Duplicates duplicates = Duplicates.REFUSE;

  @Option(
      names = "--gaps",
      paramLabel = "refuse|keep",
      description =
          "If events are missing and no snapshot covers them: refuse the id (default), or import"
              + " it with the gap.")
  private Gaps gaps = Gaps.REFUSE;

  @Option(
      names = "--delete-removed",
      description =
          "Deletes the imported events and snapshots of ids that the old tables have lost.")
  private boolean deleteRemoved;

  @Option(
      names = "--report",
      paramLabel = "FILE",
      description = "Writes one line of JSON per id, with counts and digests of both sides.")
  private @Nullable Path reportFile;

  @Option(
      names = "--parallel",
      paramLabel = "N",
      converter = AtLeastOne.class,
      description =
          "The number of token ranges or ids to read in parallel (default: ${DEFAULT-VALUE}).")
  private int parallel = 16;

  @Option(
      names = "--rate",
      paramLabel = "ROWS",
      converter = AtLeastOne.class,
      description =
          "The maximum number of rows to read per second from each side. Ten keys of the"
              + " old tables count as one row (default: ${DEFAULT-VALUE}).")
  private int rate = Reads.USUAL_RATE;

  @Mixin private Confirmation confirmation = new Confirmation();

  /** For a dry run, how to replace the old plugin's settings in the application's configuration. */
  private List<SettingAdvice> advice() {
    return dryRun
        ? new OldSettings(connection().config(), connection().store())
            .advice(source.config(connection()))
        : List.of();
  }

  @Override
  public Integer call() {
    Mode mode = mode();
    Limits limits = Limits.of(Section.ofStore(connection().config(), connection().store()));
    Choices choices = new Choices(mode, duplicates, gaps, deleteRemoved, limits);
    List<SettingAdvice> advice = advice();
    Pace pace = new Pace(rate); // Limits the reads of the source, and can stop them.
    long sourceBegan = System.nanoTime();
    try (SourceSession session = connectToSource(pace, advice)) {
      SourceTables tables = source.tables(session);
      long sourceConnectNanos = System.nanoTime() - sourceBegan;
      boolean hasTarget = prepareTarget(mode, tables.name());
      long targetBegan = System.nanoTime();
      try (KeyspaceReader keyspace = hasTarget ? connection().open() : null;
          Target target = startTarget(keyspace, tables.name(), mode);
          Results results = new Results(mode, tables.name(), reportFile)) {
        // The time to connect, for the estimate of the next run. It leaves out the wait for the
        // operator's answer, and the setup of the keyspace.
        long connectNanos = sourceConnectNanos + System.nanoTime() - targetBegan;
        warnIfWithoutFingerprints(target, mode);
        ImportRun run = new ImportRun(tables, target, choices, results);
        // Ctrl-C stops the reads, and leaves the run some time to print its report.
        return GracefulEnd.run(
            pace::stop, () -> runAndReport(run, pace, connectNanos, results, advice));
      }
    }
  }

  private Mode mode() {
    if (dryRun && verify) {
      throw new IllegalArgumentException("Give --dry-run or --verify, not both.");
    }
    if (dryRun) {
      return Mode.DRY_RUN;
    }
    return verify ? Mode.VERIFY : Mode.IMPORT;
  }

  /** Without the table of fingerprints, each import must compare all events. */
  private void warnIfWithoutFingerprints(@Nullable Target target, Mode mode) {
    if (target != null && mode == Mode.IMPORT) {
      target.fingerprints().advice().ifPresent(this::tell);
    }
  }

  /** Null for a dry run without a keyspace. */
  private @Nullable Target startTarget(
      @Nullable KeyspaceReader keyspace, String sourceName, Mode mode) {
    return keyspace == null ? null : Target.start(new Reads(keyspace, rate), sourceName, mode);
  }

  /** Returns the exit code. */
  private int runAndReport(
      ImportRun run, Pace pace, long connectNanos, Results results, List<SettingAdvice> advice) {
    try {
      run.run(new PassRunner(pace, parallel, this::tell), connectNanos);
    } finally {
      // The results so far, even if the run has ended early.
      ImportReport report = results.report(advice);
      print(report, report::print);
    }
    return results.exitCode();
  }

  /** Prints the advice if it fails: the cause may be a setting that only the old plugin reads. */
  private SourceSession connectToSource(Pace pace, List<SettingAdvice> advice) {
    try {
      return source.connect(connection(), pace);
    } catch (RuntimeException e) {
      advice.forEach(setting -> tell(setting.line()));
      throw e;
    }
  }

  /**
   * Before an import, asks the operator, and sets the keyspace up if needed.
   *
   * @return false for a dry run without a keyspace
   */
  private boolean prepareTarget(Mode mode, String sourceName) {
    TargetKeyspace keyspace = TargetKeyspace.inspect(connection());
    if (mode == Mode.IMPORT) {
      confirmAndSetUp(keyspace, sourceName);
    } else if (!keyspace.isSetUp()) {
      if (mode == Mode.DRY_RUN) {
        tell(
            "Keyspace '%s' is not set up yet. The import will do that.".formatted(keyspace.name()));
        return false;
      }
      throw new IllegalArgumentException(
          "Keyspace '%s' has no data of Holdfast. Name another one with --keyspace, or import first."
              .formatted(keyspace.name()));
    }
    return true;
  }

  private void confirmAndSetUp(TargetKeyspace keyspace, String sourceName) {
    String aboutSetup =
        keyspace.isSetUp()
            ? ""
            : ", which is set up with the settings of --config, or else the defaults";
    confirmation.require(
        "The events and snapshots of %s are imported into keyspace '%s'%s."
            .formatted(sourceName, keyspace.name(), aboutSetup),
        this::tell);
    if (!keyspace.isSetUp()) {
      LocalNode.setUp(connection().config(), connection().store());
    }
  }
}

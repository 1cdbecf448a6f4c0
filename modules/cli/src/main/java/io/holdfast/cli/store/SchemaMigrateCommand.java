// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import io.holdfast.cli.common.Confirmation;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.Printable;
import io.holdfast.cli.common.StoppedNodes;
import io.holdfast.cli.keyspace.EarlierBuilds;
import io.holdfast.cli.keyspace.ExclusiveUse;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.cli.keyspace.SchemaDiff;
import io.holdfast.cli.keyspace.SchemaDiff.Difference;
import io.holdfast.cli.keyspace.SchemaDiff.Kind;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.internal.cassandra.schema.SchemaVersion;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Brings the live tables to this version, and shows the differences that are left. The first step
 * adds what is missing, while nodes of an earlier build may run. The second one raises the schema
 * version, after they have ended. So a run takes only one step, unless all nodes are stopped.
 *
 * <p>A rolling upgrade thus runs this command, replaces the nodes, and runs it again. Each run also
 * applies <em>tunings</em>: better options of tables, which suit all builds. Nothing is changed
 * while a difference needs an operator, such as a missing keyspace.
 */
@Command(
    name = "migrate",
    description =
        "Adds everything that this version needs to start. If nothing is missing, changes"
            + " the schema version, unless a node of an earlier build may still be running. Safe"
            + " to run again.")
final class SchemaMigrateCommand extends SchemaDiffCommand {
  @Mixin private Confirmation confirmation = new Confirmation();

  @Option(
      names = "--earlier-builds-ended",
      description =
          "Changes the schema version without looking for nodes of earlier builds. Use it"
              + " if other programs are mistaken for such nodes.")
  private boolean haveEarlierBuildsEnded;

  @Option(
      names = "--require-latest",
      description = "Exits with 1 unless the keyspace has the latest schema version afterwards.")
  private boolean requiresLatest;

  @Option(
      names = "--stopped",
      description =
          "Adds what is missing and changes the schema version in one run. Refused while a"
              + " node is running.")
  private boolean areNodesStopped;

  @Override
  public Integer call() {
    List<Difference> found = SchemaDiff.read(connection().config(), connection().store());
    if (found.stream().noneMatch(SchemaMigrateCommand::needsOperator)) {
      migrate(found);
    }
    // Compares again, and prints the remaining differences as `schema diff` does.
    int code = super.call();
    boolean mustBeLatest = requiresLatest || areNodesStopped;
    return code == ExitCode.FINE && mustBeLatest ? exitCodeOfVersion() : code;
  }

  /** The differences that one run removes. */
  private record Plan(
      List<Difference> missing, List<Difference> oldVersion, List<Difference> tunings) {
    boolean adds() {
      return !missing.isEmpty();
    }

    boolean raisesVersion() {
      return !oldVersion.isEmpty();
    }

    boolean tunes() {
      return !tunings.isEmpty();
    }
  }

  private void migrate(List<Difference> found) {
    Plan plan = plan(found);
    boolean isStepDue = plan.adds() || plan.raisesVersion();
    if (!isStepDue && !plan.tunes()) {
      return;
    }
    if (areNodesStopped && isStepDue) {
      StoppedNodes.requireNone(
          ExclusiveUse.findRecordedNodes(connection().config(), connection().store()),
          "; or leave out --stopped");
    }
    found.forEach(this::tell);
    confirm(plan);
    carryOut(plan);
  }

  private Plan plan(List<Difference> found) {
    List<Difference> missing = fixable(found, Kind.MISSING);
    boolean mayRaiseVersion = missing.isEmpty() || areNodesStopped;
    // Apart from tunings, the only warning with a statement is that of an old schema version.
    List<Difference> oldVersion = mayRaiseVersion ? fixable(found, Kind.WARNING) : List.of();
    return new Plan(missing, oldVersion, found.stream().filter(Difference::tunes).toList());
  }

  private void carryOut(Plan plan) {
    if (plan.adds()) {
      runStatementsOf(plan.missing());
    }
    if (plan.raisesVersion() && (haveEarlierBuildsEnded || checkNoEarlierBuildRuns())) {
      raiseVersion(plan.oldVersion());
    }
    if (plan.tunes()) {
      runStatementsOf(plan.tunings());
    }
  }

  private void runStatementsOf(List<Difference> differences) {
    SchemaDiff.remove(connection().config(), connection().store(), differences);
  }

  private void confirm(Plan plan) {
    StringJoiner changes = new StringJoiner(" ");
    if (plan.adds()) {
      changes.add(
          "What is missing is added. Any condition in parentheses above must hold. Settings come"
              + " from --config, or else are the defaults.");
    }
    if (plan.tunes()) {
      changes.add("The options of tables are changed as shown.");
    }
    if (plan.raisesVersion()) {
      changes.add(
          "The schema version is changed. All nodes of earlier builds must have ended, and cannot"
              + " start any more."
              + (areNodesStopped ? "" : " Nodes of this build may go on running."));
    }
    confirmation.require(changes.toString(), this::tell);
  }

  /**
   * First shuts out earlier builds with the store's lock, in case one of their nodes was not seen.
   */
  private void raiseVersion(List<Difference> changes) {
    try (KeyspaceReader keyspace = connection().open()) {
      ExclusiveUse.of(keyspace).requireLatestVersion(); // Stores this demand in the lock.
    }
    runStatementsOf(changes);
  }

  private int exitCodeOfVersion() {
    try (KeyspaceReader keyspace = connection().open()) {
      int version = SchemaVersion.of(keyspace.settings()).number();
      return version == Schema.VERSION
          ? ExitCode.FINE
          : absent(
              "The keyspace has schema version %s, and the latest is %s. Run this command again when all nodes run this build."
                  .formatted(version, Schema.VERSION));
    }
  }

  /**
   * Prints any signs of a node of an earlier build, and returns true if there are none. Signs fail
   * the command only with {@code --stopped}. Otherwise it may be a repeated job of a rollout, and
   * must not stop that rollout from replacing the earlier build.
   */
  private boolean checkNoEarlierBuildRuns() {
    try (EarlierBuilds builds = new EarlierBuilds(connection().config(), connection().store())) {
      List<String> obstacles = VersionObstacles.find(builds, this::tell);
      if (!obstacles.isEmpty()) {
        tell("The schema version is not changed, because an earlier build may still run:");
        obstacles.forEach(obstacle -> tell("  " + Printable.of(obstacle)));
        String otherwise =
            " If none of the above is a node of this store, add --earlier-builds-ended.";
        if (areNodesStopped) {
          throw new IllegalArgumentException(
              "Stop all nodes, and run this command again." + otherwise);
        }
        tell("Run this command again when all nodes run this build." + otherwise);
      }
      return obstacles.isEmpty();
    }
  }

  private static boolean needsOperator(Difference difference) {
    String statement = difference.statement();
    return difference.kind() == Kind.REFUSED
        || (difference.kind() == Kind.MISSING
            && (statement == null || statement.startsWith("CREATE KEYSPACE")));
  }

  /** The differences of a kind that a statement removes, without the tunings. */
  private static List<Difference> fixable(List<Difference> found, Kind kind) {
    return found.stream()
        .filter(one -> one.kind() == kind && one.statement() != null && !one.tunes())
        .toList();
  }

  private void tell(Difference difference) {
    tell("%s: %s".formatted(difference.kind().name().toLowerCase(Locale.ROOT), difference.text()));
    String statement = difference.statement();
    if (statement != null) {
      statement.lines().forEach(line -> tell("  " + line));
    }
  }
}

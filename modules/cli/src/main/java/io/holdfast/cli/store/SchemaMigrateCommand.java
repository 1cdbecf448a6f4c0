// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import io.holdfast.cli.common.Confirmation;
import io.holdfast.cli.common.Printable;
import io.holdfast.cli.common.StoppedNodes;
import io.holdfast.cli.keyspace.ExclusiveUse;
import io.holdfast.cli.keyspace.SchemaDiff;
import io.holdfast.cli.keyspace.SchemaDiff.Difference;
import io.holdfast.cli.keyspace.SchemaDiff.Kind;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Brings the live tables to this version, and shows the differences that are left. It adds what is
 * missing, raises the schema version, and applies <em>tunings</em>: better options of tables, which
 * suit all builds. Nothing is changed while a difference needs an operator, such as a missing
 * keyspace.
 */
@Command(
    name = "migrate",
    description =
        "Adds everything that this version needs to start, and raises the schema version unless"
            + " a node of an earlier version may still be running. Safe to run again.")
final class SchemaMigrateCommand extends SchemaDiffCommand {
  /** From this schema version on, every running node has a row in the table {@code nodes}. */
  private static final int RECORDING_VERSION = 9;

  @Mixin private Confirmation confirmation = new Confirmation();

  @Option(
      names = "--earlier-builds-ended",
      description =
          "Confirms that no node of an earlier build is running or frozen. Needed below schema"
              + " version 9, where an idle node leaves no trace.")
  private boolean haveEarlierBuildsEnded;

  @Option(names = "--stopped", description = "Refuses to migrate while any node is running.")
  private boolean areNodesStopped;

  @Override
  public Integer call() {
    List<Difference> found = SchemaDiff.read(connection().config(), connection().store());
    if (found.stream().noneMatch(SchemaMigrateCommand::needsOperator)) {
      migrate(found);
    }
    // Compares again, and prints the remaining differences as `schema diff` does.
    return super.call();
  }

  private void migrate(List<Difference> found) {
    List<Difference> missing = ofKind(found, Kind.MISSING);
    List<Difference> outdated = ofKind(found, Kind.OUTDATED);
    List<Difference> tunings = found.stream().filter(Difference::tunes).toList();
    boolean isStepDue = !missing.isEmpty() || !outdated.isEmpty();
    if (!isStepDue && tunings.isEmpty()) {
      return;
    }
    if (areNodesStopped && isStepDue) {
      StoppedNodes.requireNone(withStore(ExclusiveUse::recordedNodes), "; or leave out --stopped");
    }
    StringJoiner changes = new StringJoiner(" ");
    if (!missing.isEmpty()) {
      changes.add(
          "What is missing is added. Any condition in parentheses above must hold. Settings come"
              + " from --config, or else are the defaults.");
    }
    if (!tunings.isEmpty()) {
      changes.add("The options of tables are changed as shown.");
    }
    if (!outdated.isEmpty()) {
      requireNoUnseenNodes();
      changes.add(
          "The schema version is changed. All nodes that support only an earlier version must have"
              + " ended, and cannot start any more.");
    }
    found.forEach(this::tell);
    confirmation.require(changes.toString(), this::tell);

    runStatementsOf(missing);
    if (!outdated.isEmpty()) {
      shutOutEarlierBuilds();
      runStatementsOf(outdated);
    }
    runStatementsOf(tunings);
  }

  private void requireNoUnseenNodes() {
    int version = withStore(ExclusiveUse::schemaVersion);
    if (version < RECORDING_VERSION && !haveEarlierBuildsEnded) {
      throw new IllegalArgumentException(
          ("Nothing was changed, since an idle node leaves no trace in schema version %s. Check that"
                  + " no node of an earlier build is running or frozen, and add --earlier-builds-ended.")
              .formatted(version));
    }
  }

  /** Uses the store's lock, in case one of their nodes is not seen. No column may be missing. */
  private void shutOutEarlierBuilds() {
    List<String> obstacles =
        withStore(store -> {
          List<String> seen = VersionObstacles.find(store, this::tell);
          if (seen.isEmpty()) {
            store.requireLatestVersion();
          }
          return seen;
        });
    if (!obstacles.isEmpty()) {
      tell("The schema version is not changed, because an earlier build may still run:");
      obstacles.forEach(obstacle -> tell("  " + Printable.of(obstacle)));
      throw new IllegalArgumentException("Stop these nodes, and run this command again.");
    }
  }

  private <T> T withStore(Function<ExclusiveUse, T> task) {
    return ExclusiveUse.atAnyVersion(connection().config(), connection().store(), task);
  }

  private void runStatementsOf(List<Difference> differences) {
    if (!differences.isEmpty()) {
      SchemaDiff.remove(connection().config(), connection().store(), differences);
    }
  }

  private static boolean needsOperator(Difference difference) {
    String statement = difference.statement();
    return difference.kind() == Kind.REFUSED
        || (difference.kind() == Kind.MISSING
            && (statement == null || statement.startsWith("CREATE KEYSPACE")));
  }

  private static List<Difference> ofKind(List<Difference> found, Kind kind) {
    return found.stream().filter(one -> one.kind() == kind).toList();
  }

  private void tell(Difference difference) {
    tell("%s: %s".formatted(difference.kind().name().toLowerCase(Locale.ROOT), difference.text()));
    String statement = difference.statement();
    if (statement != null) {
      statement.lines().forEach(line -> tell("  " + line));
    }
  }
}

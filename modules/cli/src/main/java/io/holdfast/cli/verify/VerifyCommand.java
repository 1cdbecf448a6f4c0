// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.common.Answers;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.KeyspaceCommand;
import io.holdfast.cli.common.PassRunner;
import io.holdfast.cli.common.Printable;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.cli.restore.EmptyTables;
import io.holdfast.cli.restore.LoadedTables;
import io.holdfast.internal.cassandra.startup.Durability;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * Checks a keyspace, and warns if a setting of Cassandra, such as {@code commitlog_sync}, can lose
 * events. The exit code is {@link ExitCode#NEGATIVE} after damage, after a restore that has left a
 * table out, or if nodes would refuse to start with that setting.
 */
@Command(
    name = "verify",
    description =
        "Looks for lost, corrupted and leftover data while nodes keep using the keyspace."
            + " Changes nothing.")
public final class VerifyCommand extends KeyspaceCommand {
  private static final String UNCUT_BACKUP =
      "the keyspace was loaded from a backup, and no row shows whether each transaction is whole. If nodes ran"
          + " during the backup, run `holdfast return-to-service --as-of TIME` before any of them starts";

  @Mixin private VerifyOptions options = new VerifyOptions();

  @Override
  protected boolean onlyDiagnoses() {
    return true;
  }

  @Override
  protected int run(KeyspaceReader keyspace) {
    Report report = options.verify(keyspace, this::tell);
    Durability sync = Answers.get(keyspace.readDurability());
    ObjectNode json = report.toJson();
    sync.modes().forEach(json.putObject("commitLogSync")::put);
    ArrayNode warnings = json.putArray("warnings");
    sync.problem().ifPresent(warnings::add);
    Reads reads = new Reads(keyspace);
    boolean isUncut = LoadedTables.of(reads).areUnused();
    if (isUncut) {
      warnings.add(UNCUT_BACKUP);
    }
    List<String> problems = problemsBeyondRows(reads);
    problems.forEach(json.putArray("problems")::add);
    print(
        json,
        out -> {
          out.println(
              sync.problem().map("Warning: %s."::formatted).orElse("commitlog_sync: " + sync));
          if (isUncut) {
            out.println("Warning: " + UNCUT_BACKUP + ".");
          }
          report.print(out);
          problems.forEach(problem -> out.println(Printable.of("Damage: " + problem + ".")));
        });
    boolean nodesRefuseToStart = keyspace.requiresCommitLogSync() && sync.problem().isPresent();
    return report.hasDamage() || !problems.isEmpty() || nodesRefuseToStart
        ? ExitCode.NEGATIVE
        : ExitCode.FINE;
  }

  /** The losses of which only the table {@code settings} may know. */
  private List<String> problemsBeyondRows(Reads reads) {
    Optional<String> ofRestore =
        EmptyTables.doubt(reads, new PassRunner(reads, options.scan().threads(), this::tell));
    return Stream.concat(ofRestore.stream(), reads.recordedLosses().stream()).toList();
  }
}

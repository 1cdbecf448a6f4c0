// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import io.holdfast.cli.common.LogEnds;
import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.PassRunner;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.keyspace.RestorePreparation;
import io.holdfast.cli.verify.LogReader;
import io.holdfast.cli.verify.LogReader.Part;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.internal.reserved.SettingsKeys;
import io.holdfast.internal.writerlog.LogRow;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The tables without rows, which an operator may have forgotten to load. Methods block.
 *
 * @param hadRows those among them that had rows before {@code prepare-restore}, or to which other
 *     rows refer. That proves nothing, because the backup may be older than the table's rows
 */
public record EmptyTables(List<String> all, List<String> hadRows) {
  public static EmptyTables of(Reads reads, PassRunner runner) {
    List<String> all =
        RestorePreparation.neededTables().stream().filter(it -> isEmpty(reads, it)).toList();
    LoadedTables tables = LoadedTables.of(reads);
    Optional<List<String>> emptied =
        tables.newSetting(SettingsKeys.EMPTIED_TABLES).map(RestorePreparation::emptiedTablesIn);
    if (emptied.isPresent()) {
      return new EmptyTables(all, all.stream().filter(emptied.get()::contains).toList());
    }
    boolean isFresh = isInNewCluster(tables);
    return new EmptyTables(
        all, all.stream().filter(it -> isFresh && isReferredTo(it, reads, runner)).toList());
  }

  /** Why a restore looks incomplete. Reads no other table unless a restore is unfinished. */
  public static Optional<String> doubt(Reads reads, PassRunner runner) {
    LoadedTables tables = LoadedTables.of(reads);
    return tables.newSetting(SettingsKeys.EMPTIED_TABLES).isPresent() || isInNewCluster(tables)
        ? of(reads, runner).doubtBeyond(List.of())
        : Optional.empty();
  }

  /** Whether a backup was loaded, and the store still has its id. */
  private static boolean isInNewCluster(LoadedTables tables) {
    return tables.areUnused() && tables.settingWrittenAt(Schema.STORE_ID) < tables.createdMicros();
  }

  /** A verification finds the other tables' missing rows. */
  private static boolean isReferredTo(String table, Reads reads, PassRunner runner) {
    return switch (table) {
      case "snapshots" -> !new MissingSnapshots(reads).find(runner).isEmpty();
      case "durable_states" -> hasLoggedStates(reads, runner);
      default -> false;
    };
  }

  private static boolean hasLoggedStates(Reads reads, PassRunner runner) {
    List<Part> parts = new ArrayList<>();
    LogEnds.read(reads)
        .forEach((writer, end) -> parts.addAll(Part.of(writer, LogRow.FIRST_POSITION, end)));
    AtomicBoolean isFound = new AtomicBoolean();
    LogReader logs = new LogReader(reads);
    LogReader.Batches look =
        (row, decided) ->
            row.entries().forEach((index, entry) -> isFound.compareAndSet(false, entry.isState()));
    Pass pass =
        new Pass(
            "Writer logs",
            parts.size(),
            index -> logs.read(parts.get(index), look, (first, last) -> {}));
    runner.run(pass, /* done= */ new BitSet(), /* isEnough= */ isFound::get, () -> {});
    return isFound.get();
  }

  static boolean isEmpty(Reads reads, String table) {
    return new Cql(reads).one("SELECT * FROM %s." + table + " LIMIT 1").isEmpty();
  }

  public void describe(Consumer<String> tell) {
    if (!all.isEmpty()) {
      tell.accept("These tables are empty: " + String.join(", ", all));
    }
    hadRows.forEach(
        table -> tell.accept("Doubt: the table %s had rows before the restore".formatted(table)));
  }

  /** Throws if a table that had rows is not among the allowed ones. */
  public void requireOnly(List<String> allowed) {
    Optional<String> doubt = doubtBeyond(allowed);
    if (doubt.isPresent()) {
      throw new IllegalArgumentException("Nothing was changed, since %s.".formatted(doubt.get()));
    }
  }

  private Optional<String> doubtBeyond(List<String> allowed) {
    List<String> missing = hadRows.stream().filter(it -> !allowed.contains(it)).toList();
    return missing.isEmpty()
        ? Optional.empty()
        : Optional.of(
            ("no rows were loaded into %s. Load the missing files, repair Cassandra, and run this command again."
                    + " If the backup is older than all their rows, run `holdfast return-to-service` with --allow-empty %s")
                .formatted(String.join(", ", missing), String.join(",", hadRows)));
  }

  /** Ends the doubts, so that a later return to service does not have them. */
  public static void accept(Reads reads) {
    new Cql(reads)
        .write("DELETE FROM %s.settings WHERE name = ? IF EXISTS", SettingsKeys.EMPTIED_TABLES);
  }
}

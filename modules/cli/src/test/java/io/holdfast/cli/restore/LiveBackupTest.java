// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import static org.awaitility.Awaitility.await;

import io.holdfast.cli.Tool;
import io.holdfast.testkit.CassandraExtension;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restores backups that were taken under load, with each part of each table from its own moment.
 * {@code -Dholdfast.restore.seed} repeats the choices of a run, and {@code
 * -Dholdfast.restore.backups} sets their number.
 */
@Tag("slow")
@Tag("cli")
class LiveBackupTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private final Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());
  private Bank.Clients clients;

  private record Backup(Bank.Moment before, LiveCopy copy) {}

  @Test
  void restoresEachToARightBusinessResult(@TempDir Path folder) throws Exception {
    long seed = Long.getLong("holdfast.restore.seed", System.nanoTime());
    System.out.println("holdfast.restore.seed=" + seed);
    Random random = new Random(seed);
    clients = new Bank.Clients(folder);
    List<Backup> backups = new ArrayList<>();
    try (Bank bank = new Bank(CASSANDRA.config(), tool.keyspace(), clients)) {
      bank.open(seed);
      await().until(() -> bank.receipts() > 0);
      clients.awaitCalls(100);
      while (backups.size() < Integer.getInteger("holdfast.restore.backups", 2)) {
        backups.add(take(random, /* eventsFirst= */ backups.isEmpty()));
      }
    }
    for (Backup backup : backups) {
      restore(backup, folder);
    }
  }

  private Backup take(Random random, boolean eventsFirst) {
    Bank.Moment before = clients.now();
    LiveCopy copy = new LiveCopy(CASSANDRA.session(), tool);
    List<LiveCopy.Piece> pieces = LiveCopy.pieces();
    Collections.shuffle(pieces, random);
    pieces.sort(Comparator.comparing(piece -> eventsFirst && !piece.table().equals("events")));
    for (LiveCopy.Piece piece : pieces) {
      copy.take(piece);
      clients.awaitCalls(random.nextInt(4));
    }
    return new Backup(before, copy);
  }

  private void restore(Backup backup, Path folder) throws Exception {
    backup.copy().restoreWithout();
    String time = backup.copy().began().toString();
    Tool.Result result =
        tool.run(
            "return-to-service",
            "--as-of",
            time,
            "--save-to",
            folder.toString(),
            "--yes",
            "--json");
    System.out.println(result.err());
    Set<String> inexact = Bank.inexactStreams(result);
    try (Bank bank = new Bank(CASSANDRA.config(), tool.keyspace(), clients)) {
      bank.assertRestored(backup.before(), inexact);
    }
  }
}

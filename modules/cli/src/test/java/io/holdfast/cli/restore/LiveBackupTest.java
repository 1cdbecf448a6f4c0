// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.cli.Tool;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.keyspace.RestorePreparation;
import io.holdfast.testkit.CassandraExtension;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restores backups that were taken under load, with each part of each table from its own moment.
 * The last restore goes back by three days. The operator forgets tables and is interrupted, and
 * nodes try to start too early. {@code -Dholdfast.test.seed} repeats the choices of a run, and
 * {@code -Dholdfast.test.backups} sets their number.
 */
@Tag("slow")
@Tag("cli")
class LiveBackupTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private final Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());
  private Bank.Clients clients;

  private record Backup(Bank.Moment before, Instant time, LiveCopy copy) {}

  private static final List<String> IN_THE_CUT =
      List.of("Ending the streams", "Taking the later events", "Removing the later events");
  private static final List<String> BESIDE_THE_CUT =
      List.of("Reading the backup", "The plan", "Verifying", "Resetting");

  @Test
  void restoresEachToARightBusinessResult(@TempDir Path folder) throws Exception {
    long seed = Long.getLong("holdfast.test.seed", System.nanoTime());
    System.out.println("holdfast.test.seed=" + seed);
    Random random = new Random(seed);
    clients = new Bank.Clients(folder);
    List<Backup> backups = new ArrayList<>();
    try (Bank bank = new Bank(CASSANDRA.config(), tool.keyspace(), clients)) {
      bank.open(seed);
      await().until(() -> bank.receipts() > 0);
      clients.awaitCalls(100);
      while (backups.size() < Integer.getInteger("holdfast.test.backups", 2)) {
        backups.add(take(random, /* eventsFirst= */ backups.isEmpty()));
      }
      Bank.Moment beforeMistake = clients.now();
      Instant mistake = LiveCopy.nextMillisecond();
      bank.skipThreeDays();
      backups.add(
          new Backup(beforeMistake, mistake, take(random, /* eventsFirst= */ false).copy()));
    }
    for (Backup backup : backups) {
      restore(backup, new RestoreSteps(CASSANDRA.config(), tool, folder), random);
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
    return new Backup(before, copy.began(), copy);
  }

  private static String oneOf(List<String> choices, Random random) {
    return choices.get(random.nextInt(choices.size()));
  }

  private boolean hasRows(String table) {
    String select = "SELECT * FROM %s.%s LIMIT 1".formatted(tool.keyspace(), table);
    return CASSANDRA.session().execute(select).one() != null;
  }

  private void restore(Backup backup, RestoreSteps steps, Random random) throws Exception {
    LiveCopy copy = backup.copy();
    Map<Boolean, List<String>> byPresence =
        RestorePreparation.neededTables().stream()
            .collect(Collectors.partitioningBy(copy.tables()::contains));
    String forgotten = oneOf(byPresence.get(true).stream().filter(this::hasRows).toList(), random);
    String[] returnToService =
        steps.returnToService(
            "--json",
            "--as-of",
            backup.time().toString(),
            "--allow-empty",
            String.join(",", byPresence.get(false)));
    Runnable startEarly =
        () -> {
          if (random.nextBoolean()) {
            steps.assertNoNodeStarts("`holdfast ");
          }
        };

    if (random.nextBoolean()) {
      String dropped = "Dropped " + oneOf(RestorePreparation.tables(), random);
      assertThat(tool.failingAt(dropped, "prepare-restore", "--yes").err()).contains("locked");
      startEarly.run();
    }
    copy.prepare();
    startEarly.run();
    copy.loadWithout(forgotten);
    assertThat(steps.run(ExitCode.WRONG_USE, returnToService).err())
        .containsAnyOf("no rows were loaded into " + forgotten, "the table " + forgotten);
    copy.load(forgotten);
    startEarly.run();
    String step = oneOf(random.nextBoolean() ? IN_THE_CUT : BESIDE_THE_CUT, random);
    System.out.printf("Forgot %s, and is interrupted at: %s%n", forgotten, step);
    assertThat(tool.failingAt(step, returnToService).err()).contains("stays locked");
    if (IN_THE_CUT.contains(step)) {
      steps.run(ExitCode.WRONG_USE, "unlock", "--yes");
    }
    startEarly.run();

    Tool.Result result = tool.run(returnToService);
    System.out.println(result.err());
    Set<String> inexact = Bank.inexactStreams(result);
    try (Bank bank = new Bank(CASSANDRA.config(), tool.keyspace(), clients)) {
      bank.assertRestored(backup.before(), inexact);
    }
  }
}

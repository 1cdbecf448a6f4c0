// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.Application;
import io.holdfast.cli.Diary;
import io.holdfast.cli.Tool;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.feed.FeedOffset;
import io.holdfast.test.OwnThread;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.apache.pekko.actor.ActorRef;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator leaves out a step of a restore, or is interrupted, while nodes try to start. */
@Tag("slow")
@Tag("cli")
class UnfinishedRestoreTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final String NEXT_STEP = "holdfast return-to-service";

  private final Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());
  private RestoreSteps steps;
  private LiveCopy backup;
  private String[] returnToService;

  /** The backup has three events of {@code Account}, and two later ones. */
  @BeforeEach
  void takeABackup(@TempDir Path folder) throws Exception {
    steps = new RestoreSteps(CASSANDRA.config(), tool, folder);
    try (Application node = start()) {
      node.append("Account", 3);
      ActorRef diary = Diary.open(node.system().classicSystem(), "diary");
      Diary.ask(diary, new Diary.Write(4));
      Diary.ask(diary, new Diary.Save(10));
      Diary.ask(diary, new Diary.Write(1));
      Diary.ask(diary, new Diary.Delete(4));
      Patience.get(node.states().upsertObject("cart", 1, "empty", ""));
      execute(
          "INSERT INTO KS.subject_keys (subject, encrypted_key, created_at) VALUES ('ann', 0x01, 0)");
      backup = new LiveCopy(CASSANDRA.session(), tool);
      node.append("Account", 2);
      Diary.ask(diary, new Diary.Write(1));
    }
    backup.takeTables(table -> true);
    returnToService = steps.returnToService("--as-of", backup.began().toString());
  }

  private Application start() {
    return Application.start(CASSANDRA.config(), tool.keyspace());
  }

  private void execute(String statement) {
    CASSANDRA.session().execute(statement.replace("KS", tool.keyspace()));
  }

  private Tool.Result run(int exitCode, String command) {
    return steps.run(exitCode, command.split(" ", -1));
  }

  private void assertServes(long version) throws Exception {
    try (Application node = start()) {
      assertThat(node.append("Account", 1)).isEqualTo(version + 1);
    }
  }

  @Test
  void refusesToGoOnWithoutTheSnapshots() throws Exception {
    backup.restoreWithout("snapshots");
    backup.restoreWithout("snapshots");

    assertThat(steps.run(ExitCode.WRONG_USE, returnToService).err())
        .contains("snapshots had rows", "--allow-empty snapshots");
    assertThat(run(ExitCode.NEGATIVE, "verify").out()).contains("snapshots", "--allow-empty");
    run(ExitCode.WRONG_USE, "repair --restored --apply --yes --pause 1");
    steps.assertNoNodeStarts(NEXT_STEP);
    backup.load("snapshots");
    run(ExitCode.FINE, "verify");
    assertThat(steps.run(ExitCode.FINE, returnToService).err()).doesNotContain("no snapshot");
    assertServes(3);
  }

  @Test
  void goesOnWithoutTheStatesOnlyIfThatIsConfirmed() throws Exception {
    backup.restoreWithout("durable_states");
    String time = backup.began().toString();

    assertThat(steps.run(ExitCode.WRONG_USE, returnToService).err())
        .contains("durable_states had rows");
    assertThat(
            steps
                .run(
                    ExitCode.WRONG_USE,
                    steps.returnToService("--as-of", time, "--allow-empty", "states"))
                .err())
        .contains("'states'", "durable_states");
    steps.run(
        ExitCode.FINE, steps.returnToService("--as-of", time, "--allow-empty", "durable_states"));
    assertServes(3);
    steps.run(ExitCode.FINE, steps.returnToService());
  }

  @Test
  void noticesWhatIsMissingInANewCluster() throws Exception {
    execute("DROP KEYSPACE KS");
    for (String statement : tool.printSchema().split(";\n", -1)) {
      if (statement.strip().startsWith("CREATE")) {
        CASSANDRA.session().execute(statement);
      }
    }
    backup.loadWithout("snapshots", "durable_states");

    assertThat(run(ExitCode.NEGATIVE, "verify").out()).contains("snapshots", "durable_states");
    assertThat(steps.run(ExitCode.WRONG_USE, returnToService).err())
        .containsPattern("These tables are empty: .*snapshots")
        .contains("--allow-empty snapshots,durable_states");
    backup.load("durable_states");
    String time = backup.began().toString();
    assertThat(
            steps
                .run(
                    ExitCode.FINE,
                    steps.returnToService("--as-of", time, "--allow-empty", "snapshots"))
                .err())
        .contains("Actor 'diary' has deleted its events up to 4, and no snapshot");
    run(ExitCode.FINE, "verify");
  }

  @Test
  void failsIfASubscriptionIsNotReset() throws Exception {
    String insert =
        "INSERT INTO KS.subscriptions (name, instances, generation, begins_at, paused) VALUES ('%s', 1, now(), '%s', false)";
    execute(insert.formatted("Billing.process", FeedOffset.since(Instant.EPOCH.plusSeconds(1))));
    execute(insert.formatted("Idle.process", FeedOffset.beginning()));

    assertThat(steps.run(ExitCode.NEGATIVE, steps.returnToService()).out())
        .contains("'Billing.process': It was not reset")
        .doesNotContain("Idle.process");
  }

  @Test
  void noNodeStartsBeforeTheLoad() throws Exception {
    backup.prepare();

    steps.assertNoNodeStarts("load the backup");
    assertThat(tool.run("erase", "--yes", "ann").err()).contains("load the backup");
    tool.run("schema", "migrate", "--yes");
    backup.loadWithout();
    steps.run(ExitCode.FINE, returnToService);
    assertServes(3);
  }

  /** As in a new Cassandra cluster, where no lock refuses the migration. */
  @Test
  void aMigrationBeforeTheLoadDoesNotHideTheBackup() throws Exception {
    backup.prepare();
    run(ExitCode.FINE, "unlock --yes");
    Path config = steps.folder().resolve("node.conf");
    Files.writeString(config, "holdfast.cassandra.partition-size = 10");
    run(ExitCode.FINE, "schema migrate --yes --config " + config);
    backup.loadWithout();

    assertThat(steps.run(ExitCode.WRONG_USE, steps.returnToService()).err())
        .contains("was loaded from a backup");
    assertThat(steps.run(ExitCode.WRONG_USE, returnToService).err())
        .contains("ran before the load", "holdfast prepare-restore");

    backup.restoreWithout();
    steps.run(ExitCode.FINE, returnToService);
    assertServes(3);
  }

  @Test
  void noNodeStartsBeforeTheReturnButTheToolWorks() throws Exception {
    backup.restoreWithout();

    steps.assertNoNodeStarts(NEXT_STEP);
    assertThat(run(ExitCode.FINE, "stream export Account").out()).hasLineCount(5);
    run(ExitCode.FINE, "search --from 1h");
    run(ExitCode.FINE, "erase --yes ann");
    assertThat(run(ExitCode.FINE, "schema diff").out()).contains("warning: ", NEXT_STEP);
    run(ExitCode.FINE, "repair --stopped --apply --yes --pause 1");
    steps.assertNoNodeStarts(NEXT_STEP);
    steps.run(ExitCode.FINE, returnToService);
    assertServes(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"repair --restored --apply --yes --pause 1", "unlock --yes"})
  void theCommandsOfEarlierManualsEndTheRestore(String command) throws Exception {
    backup.restoreWithout();
    execute("DELETE FROM KS.settings WHERE name = 'store-id' IF EXISTS");

    run(ExitCode.FINE, command);
    assertServes(5);
  }

  @Test
  void aHalfDoneCutCannotBeUnlocked() throws Exception {
    backup.restoreWithout();
    String nextStep = NEXT_STEP + " --as-of " + backup.began();
    Tool.Result interrupted = tool.failingAt("Taking the later events out", returnToService);

    assertThat(run(ExitCode.WRONG_USE, "unlock --yes").err()).contains(nextStep);
    assertThat(interrupted.err()).contains(nextStep).doesNotContain("unlock");
    assertThat(run(ExitCode.WRONG_USE, "repair --restored --apply --yes").err()).contains(nextStep);
    steps.assertNoNodeStarts(nextStep);

    backup.restoreWithout();
    tool.failingAt("Taking the later events out", returnToService);
    steps.run(ExitCode.FINE, returnToService);
    assertServes(3);
  }

  /** Each range of the ring that has a finding would cost the whole pause. */
  @Test
  void verifyAwaitsNoWritesInAHalfDoneCut() throws Exception {
    backup.restoreWithout();
    tool.failingAt("Removing the later events", returnToService);
    String pause = Long.toString(Patience.WHOLE_JOB.toMillis());

    Tool.Result verified =
        Patience.get(OwnThread.supply(() -> tool.run("verify", "--pause", pause)));
    assertThat(verified.out()).contains("Account");
    assertThat(verified.err()).contains(NEXT_STEP + " --as-of " + backup.began());
  }

  @Test
  void namesTheFilesOfAllRuns() throws Exception {
    backup.restoreWithout();
    tool.failingAt("Removing the later events", returnToService);
    tool.failingAt("Resetting", returnToService);

    assertThat(steps.run(ExitCode.FINE, returnToService).out())
        .contains(steps.savedFiles().stream().map(Path::toString).toList())
        .contains("Removed 3 later events");
  }

  @Test
  void theRemovedEventsCanBeImportedDespiteThoseOfActors() throws Exception {
    backup.restoreWithout();
    String file =
        steps
            .run(
                ExitCode.FINE,
                steps.returnToService("--as-of", backup.began().toString(), "--json"))
            .json()
            .get("savedTo")
            .asText();

    steps.run(ExitCode.FINE, "stream", "import", file, "--yes");
    assertServes(5);
    assertThat(steps.savedFiles())
        .anySatisfy(it -> assertThat(it).content().contains("diary").hasLineCount(1));
  }

  @Test
  void saysToReleaseTheKeysOfErasedSubjects() throws Exception {
    run(ExitCode.FINE, "erase --yes ann");
    backup.restoreWithout();

    assertThat(steps.run(ExitCode.FINE, returnToService).out())
        .contains("Release the unique keys of the subjects that were erased");
  }

  @Test
  void advisesABackupBeforeALiveKeyspaceIsEmptied() throws Exception {
    assertThat(steps.run(ExitCode.WRONG_USE, returnToService).err())
        .containsSubsequence("take a backup", "holdfast prepare-restore");
    assertServes(5);
  }
}

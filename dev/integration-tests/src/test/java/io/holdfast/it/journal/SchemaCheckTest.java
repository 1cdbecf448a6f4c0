// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.testkit.CassandraExtension;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tables and keyspaces that somebody has changed since they were made. */
@Tag("slow")
@Tag("store")
class SchemaCheckTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final Pattern MENDING = Pattern.compile("Run: (ALTER [^;]*)");

  /** Has one event of "a". Tests that use it undo their changes. */
  private static final String SHARED = CASSANDRA.newKeyspaceName();

  private String keyspace = SHARED;

  @BeforeAll
  static void createShared() {
    storeOne(SHARED);
  }

  private JournalSystem start(String settings) {
    return JournalSystem.start(CASSANDRA, keyspace, settings);
  }

  private static void storeOne(String keyspace) {
    try (JournalSystem journal = JournalSystem.start(CASSANDRA, keyspace, "")) {
      journal.store("a", 1, "1");
    }
  }

  private void assertStarts() {
    try (JournalSystem journal = start("")) {
      assertThat(journal.replay("a").texts()).containsExactly("1");
    }
  }

  private Throwable refusal() {
    try (JournalSystem journal = start("")) {
      return journal.recoveryFailure("a");
    }
  }

  @Test
  void refusesEveryTableThatIsNotAsItIsMade() {
    List<String> tables =
        CASSANDRA
            .session()
            .execute(
                "SELECT table_name FROM system_schema.tables WHERE keyspace_name = ?", keyspace)
            .map(row -> row.getString(0))
            .all();
    assertThat(tables).hasSize(19);
    for (String table : tables) {
      CASSANDRA
          .session()
          .execute(
              "ALTER TABLE %s.%s WITH read_repair = 'NONE' AND default_time_to_live = 100000 AND gc_grace_seconds = 0"
                  .formatted(keyspace, table));
    }
    Throwable refusal = refusal();
    List<String> onlyWarnedOf =
        List.of("event_copies", "stream_snapshots", "nodes", "parked_events");
    for (String table : tables) {
      String alter = "ALTER TABLE %s.%s WITH ".formatted(keyspace, table);
      assertThat(refusal).hasMessageContaining(alter + "default_time_to_live = 0");
      assertThat(String.valueOf(refusal.getMessage()).contains(alter + "read_repair = 'BLOCKING'"))
          .as(table)
          .isEqualTo(!onlyWarnedOf.contains(table));
    }
    for (String table :
        List.of(
            "events",
            "event_copies",
            "streams",
            "snapshots",
            "stream_snapshots",
            "parked_events")) {
      assertThat(refusal)
          .hasMessageContaining(
              "ALTER TABLE %s.%s WITH gc_grace_seconds = 864000".formatted(keyspace, table));
    }
    mend(refusal);
    assertStarts();
  }

  /** Runs the statements that an error says. */
  private void mend(Throwable refusal) {
    Matcher statements = MENDING.matcher(String.valueOf(refusal.getMessage()));
    int found = 0;
    for (; statements.find(); found++) {
      CASSANDRA.session().execute(statements.group(1));
    }
    assertThat(found).isPositive();
  }

  @Test
  void acceptsWhatNothingRestsOnAndLeavesOtherTablesAlone() {
    keyspace = CASSANDRA.newKeyspaceName();
    storeOne(keyspace);
    for (String change :
        List.of(
            "ALTER TABLE %s.events WITH speculative_retry = 'NEVER' AND gc_grace_seconds = 86400",
            "ALTER TABLE %s.revocations WITH gc_grace_seconds = 0",
            "ALTER TABLE %s.commit_log WITH gc_grace_seconds = 0",
            "CREATE TABLE %s.sessions (id text PRIMARY KEY) WITH default_time_to_live = 100")) {
      CASSANDRA.session().execute(String.format(Locale.ROOT, change, keyspace));
    }
    assertStarts();
  }

  @Test
  void refusesAKeyspaceWithoutDurableWrites() {
    CASSANDRA
        .session()
        .execute("ALTER KEYSPACE %s WITH durable_writes = false".formatted(keyspace));
    mend(refusal());
    assertStarts();
  }

  @Test
  void refusesOtherReplicasUntilTheyAreRepaired() {
    String record = "ALTER TABLE %s.settings WITH comment = 'replication: ".formatted(keyspace);
    for (String replicas : List.of("3", "5")) {
      replicate("SimpleStrategy", "replication_factor", replicas);
      assertThat(refusal())
          .hasMessageContainingAll(
              "class=SimpleStrategy, replication_factor=1",
              "class=SimpleStrategy, replication_factor=" + replicas,
              "nodetool repair -full " + keyspace,
              record + "class=SimpleStrategy, replication_factor=" + replicas + "'",
              "ALTER KEYSPACE %s WITH replication = {'class': 'SimpleStrategy', 'replication_factor': '1'}"
                  .formatted(keyspace));
    }
    replicate("SimpleStrategy", "replication_factor", "1");
    assertStarts();
    replicate("NetworkTopologyStrategy", CASSANDRA.localDatacenter(), "1");
    String other = "class=NetworkTopologyStrategy, %s=1".formatted(CASSANDRA.localDatacenter());
    assertStarts();
    String comment =
        "SELECT comment FROM system_schema.tables WHERE keyspace_name = ? AND table_name = 'settings'";
    assertThat(CASSANDRA.session().execute(comment, keyspace).one().getString(0)).endsWith(other);
    replicate("SimpleStrategy", "replication_factor", "1");
    CASSANDRA.session().execute(record + "class=SimpleStrategy, replication_factor=1'");
  }

  /** Other replicas may have no rows: a recovery through them would begin streams anew. */
  @Test
  void refusesOtherReplicasWhileItRuns() {
    try (JournalSystem journal = start("")) {
      assertThat(journal.replay("a").texts()).containsExactly("1");
      journal.store(newStream(), 1, "1");
      replicate("SimpleStrategy", "replication_factor", "3");
      await()
          .untilAsserted(() ->
              assertThat(journal.recoveryFailure("a"))
                  .hasMessageContainingAll(
                      "'%s' was changed while this node ran".formatted(keyspace),
                      "class=SimpleStrategy, replication_factor=1",
                      "nodetool repair -full " + keyspace));
    }
    replicate("SimpleStrategy", "replication_factor", "1");
    assertStarts();
  }

  /** Its streams would go on in the new keyspace, which does not have their events. */
  @Test
  void doesNothingMoreAfterTheKeyspaceWasDropped() {
    keyspace = CASSANDRA.newKeyspaceName();
    try (JournalSystem journal = start("")) {
      journal.store("a", 1, "1");
      CASSANDRA.session().execute("DROP KEYSPACE " + keyspace);
      try (JournalSystem next = start("")) {
        next.store("b", 1, "1");
      }
      await()
          .untilAsserted(() ->
              assertThat(journal.recoveryFailure("a"))
                  .hasMessageContaining(
                      "'%s' was dropped while this node ran".formatted(keyspace)));
      journal.write(JournalSystem.atomic("a", 2, "2")).assertUnavailable();
    }
    try (JournalSystem journal = start("")) {
      assertThat(journal.replay("a").events()).isEmpty();
      assertThat(journal.replay("b").texts()).containsExactly("1");
    }
  }

  @Test
  void takesTheReplicationThatItFindsForThatOfAllRows() {
    keyspace = CASSANDRA.newKeyspaceName();
    replicate("SimpleStrategy", "replication_factor", "1");
    storeOne(keyspace);
    CASSANDRA.session().execute("ALTER TABLE %s.settings WITH comment = ''".formatted(keyspace));
    assertStarts();
    replicate("SimpleStrategy", "replication_factor", "3");
    assertThat(refusal()).hasMessageContaining("nodetool repair -full");
  }

  private static String newStream() {
    return "new-" + UUID.randomUUID();
  }

  private void replicate(String strategy, String option, String value) {
    String replication =
        "%s WITH replication = {'class': '%s', '%s': %s}"
            .formatted(keyspace, strategy, option, value);
    CASSANDRA.session().execute("CREATE KEYSPACE IF NOT EXISTS " + replication);
    CASSANDRA.session().execute("ALTER KEYSPACE " + replication);
  }
}

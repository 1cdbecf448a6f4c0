// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.mistakes;

import static io.holdfast.cli.Application.get;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.holdfast.cli.Application;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.fence.SettledReads;
import io.holdfast.internal.writerlog.LogDeletion;
import io.holdfast.internal.writerlog.Seal;
import io.holdfast.testkit.CassandraExtension;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A backup of an earlier release is restored without {@code transactions}, and no log helps. */
@Tag("slow")
@Tag("cli")
class LostTransactionsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final String REPAIR = "repair --restored --apply -y";

  private final Scene scene = new Scene(CASSANDRA);

  @Test
  void aSealProvesTheCommit() throws Exception {
    try (Application node = startWithoutFeed()) {
      commit(node);
    }
    restore();
    try (Application node = startWithoutFeed()) {
      assertThat(get(new SettledReads(storage(node)).read("a")).sequenceNr()).isEqualTo(1);
      assertThat(node.append("a", 1)).isEqualTo(2);
      assertThat(node.append("b", 1)).isEqualTo(2);
    }
  }

  @Test
  void anExpiredLogProvesTheLoss() throws Exception {
    try (Application node = scene.start()) {
      commit(node);
      node.append("other", 2);
    }
    UUID transaction = restore();
    try (Application node = scene.start()) {
      expireLog(node);
      assertThatThrownBy(() -> get(node.store().readStream("a")))
          .hasMessageContainingAll("has lost the decision", transaction.toString());
      assertThat(scene.run(1, "verify").out()).contains("missing-commit");
      decide(transaction, true);
      assertThat(node.append("a", 1)).isEqualTo(2);
    }
  }

  @Test
  void aStartFindsAPartThatATakeoverHasKept() throws Exception {
    try (Application node = startWithoutFeed()) {
      commit(node);
    }
    forgetThisRelease(); // An upgrade with the table raises no alarm.
    try (Application node = startWithoutFeed()) {
      node.append("a", 1);
    }
    restore();
    Scene.assertRefused(startWithoutFeed(), "table transactions", "repair --restored");
    scene.run(0, REPAIR);
    try (Application node = startWithoutFeed()) {
      assertThat(node.append("b", 1)).isEqualTo(2);
    }
  }

  @Test
  void aRepairFindsAPartBeyondTheSampleOfAStart() throws Exception {
    try (Application node = startWithoutFeed()) {
      for (int i = 0; i < 25; i++) {
        node.append("a", 10);
      }
      commit(node);
      node.append("a", 1);
    }
    restore();
    assertThat(Scene.warningsOf(this::startWithoutFeed)).isEmpty();
    assertThat(scene.run(2, REPAIR).err()).contains("table transactions");
    Scene.assertRefused(startWithoutFeed(), "table transactions");
    removeSeals(); // Only the part in the middle of "a" proves the commit.
    scene.run(0, REPAIR);
    try (Application node = startWithoutFeed()) {
      assertThat(node.append("b", 1)).isEqualTo(2);
    }
  }

  @Test
  void aSealThatCoversOnePartKeepsAllParts() throws Exception {
    try (Application node = startWithoutFeed()) {
      commit(node);
    }
    try (Application node = startWithoutFeed()) {
      // A seal that leaves a stream in doubt tells as little about it as a running writer does.
      UUID writer = get(storage(node).readOwnership("b")).orElseThrow().owner();
      Seal whole = get(storage(node).readSeal(writer)).orElseThrow();
      scene.execute("TRUNCATE KS.commit_log");
      get(
          storage(node)
              .insertSeal(writer, new Seal(whole.logEnd(), whole.after(), Set.of("b".hashCode()))));
    }
    restore();
    scene.run(0, REPAIR);
    try (Application node = startWithoutFeed()) {
      assertThat(node.append("b", 1)).isEqualTo(2);
      assertThat(node.append("a", 1)).isEqualTo(2);
    }
  }

  @Test
  void noStreamThatWasOnlyCheckedAbortsALostDecision() throws Exception {
    try (Application node = scene.start()) {
      get(node.store().appendAll(toStreams("a", "b").checking("c", ExpectedVersion.noStream())));
      node.append("other", 2);
    }
    try (Application node = scene.start()) {
      expireLog(node);
    }
    scene.run(0, "verify");
    UUID transaction = restore();
    assertThat(scene.run(2, REPAIR + " --force").err())
        .contains("a: event 1, transaction " + transaction, "stays locked");
    assertThat(scene.run(1, "verify").out()).contains("missing-commit");
    Scene.assertRefused(scene.start(), "repair");

    decide(transaction, true);
    scene.run(0, REPAIR);
    try (Application node = scene.start()) {
      assertThat(node.append("c", 1)).isEqualTo(1);
      assertThat(node.append("a", 1)).isEqualTo(2);
    }
  }

  @Test
  void oneLostCommitLeavesAllUnprovenTransactionsToTheOperator() throws Exception {
    UUID kept;
    UUID givenUp;
    try (Application node = startWithoutFeed()) {
      get(node.store().appendAll(toStreams("c", "d")));
      get(node.store().appendAll(toStreams("e", "f")));
      kept = transactionOf(node, "c");
      givenUp = transactionOf(node, "e");
    }
    removeSeals();
    try (Application node = startWithoutFeed()) {
      commit(node);
    }
    restore();
    assertThat(scene.run(2, REPAIR).err()).contains("2 transactions", kept.toString());
    decide(kept, true);
    assertThat(scene.run(2, REPAIR).err()).contains("1 transaction ", givenUp.toString());
    decide(givenUp, false);
    scene.run(0, REPAIR);
    scene.run(0, "verify");
    try (Application node = startWithoutFeed()) {
      assertThat(node.append("b", 1)).isEqualTo(2);
      assertThat(node.append("d", 1)).isEqualTo(2);
      assertThat(node.append("f", 1)).isEqualTo(1);
    }
  }

  /** The rows are those of a crash before the commit, or of a backup that was taken before it. */
  @Test
  void aPartWithoutAnyEvidenceRaisesNoAlarm() throws Exception {
    try (Application node = startWithoutFeed()) {
      commit(node);
    }
    removeSeals();
    restore();
    scene.run(0, "verify");
    scene.run(0, REPAIR);
  }

  @Test
  void anAbortedPartWithAnExpiredLogRaisesNoAlarm() throws Exception {
    try (Application node = scene.start()) {
      commit(node);
      node.append("other", 2);
    }
    try (Application node = scene.start()) {
      expireLog(node);
    }
    decide(restore(), false);
    scene.run(0, "verify");
    scene.run(0, REPAIR);
  }

  @Test
  void theKnownCommitNeedsNoOtherProof() throws Exception {
    try (Application node = startWithoutFeed()) {
      commit(node);
    }
    assertThat(Scene.warningsOf(this::startWithoutFeed)).isEmpty();
    removeSeals();
    scene.replace("transactions");
    scene.run(0, REPAIR);
    try (Application node = startWithoutFeed()) {
      assertThat(node.append("b", 1)).isEqualTo(2);
    }
  }

  @Test
  void aRepairStoresTheKnownCommitAlthoughEventsFollowItsParts() throws Exception {
    try (Application node = scene.start()) {
      commit(node);
      node.append("a", 1);
      node.append("b", 1);
    }
    scene.replace("transactions");
    assertThat(scene.run(1, "verify").out()).contains("lost-transactions");
    scene.run(0, REPAIR);
    scene.run(0, "verify");
    try (Application node = scene.start()) {
      assertThat(node.append("b", 1)).isEqualTo(3);
    }
  }

  @Test
  void aRepairKeepsTheLastPartOfATransactionThatAnOlderTableLacks() throws Exception {
    UUID later;
    try (Application node = startWithoutFeed()) {
      commit(node);
      get(node.store().appendAll(toStreams("c", "d")));
      node.append("c", 1);
      later = transactionOf(node, "d");
    }
    removeSeals();
    scene.execute("DELETE FROM KS.transactions WHERE transaction_id = ?", later);
    scene.run(0, REPAIR);
    try (Application node = startWithoutFeed()) {
      assertThat(node.append("d", 1)).isEqualTo(2);
    }
  }

  @Test
  void aRepairDeletesThePartThatItHasAnnounced() throws Exception {
    try (Application node = startWithoutFeed()) {
      commit(node);
    }
    UUID transaction = restore();
    scene.replace("streams");
    assertThat(scene.run(2, REPAIR).err()).contains(transaction.toString());
    decide(transaction, false);
    assertThat(scene.run(0, REPAIR).out()).contains("this deletes");
    assertThat(scene.rows("events")).isEmpty();
  }

  private void decide(UUID transaction, boolean commits) {
    scene.execute(
        "INSERT INTO KS.transactions (transaction_id, committed) VALUES (?, ?) IF NOT EXISTS",
        transaction,
        commits);
  }

  private static UUID transactionOf(Application node, String stream) throws Exception {
    return requireNonNull(get(storage(node).readBatch(stream, 1)).orElseThrow().transaction());
  }

  /** A backup of running nodes has none. */
  private void removeSeals() {
    scene
        .execute("SELECT DISTINCT writer_id, bucket FROM KS.commit_log")
        .forEach(row -> removeSeal(requireNonNull(row.getUuid(0))));
  }

  private void removeSeal(UUID writer) {
    scene.execute("DELETE FROM KS.commit_log WHERE writer_id = ? AND bucket IN (-1, -2)", writer);
  }

  private void expireLog(Application node) throws Exception {
    UUID writer = get(storage(node).readOwnership("a")).orElseThrow().owner();
    removeSeal(writer);
    LogDeletion retention = new LogDeletion(storage(node));
    long begin = get(retention.moveBegin(writer, Long.MAX_VALUE, Instant.MAX)).position();
    get(retention.delete(writer, begin, begin));
  }

  private Application startWithoutFeed() {
    return Application.start(
        ConfigFactory.parseString("holdfast.journal.feed = off").withFallback(CASSANDRA.config()),
        scene.tool.keyspace(),
        100_000);
  }

  private static CassandraStorage storage(Application node) {
    return CassandraStorage.of(node.system(), "holdfast");
  }

  private static void commit(Application node) throws Exception {
    get(node.store().appendAll(toStreams("a", "b")));
  }

  private static AppendToStreams toStreams(String one, String other) {
    List<NewEvent<?>> event = List.of(NewEvent.of("Counted", "one"));
    return AppendToStreams.of(AppendBatchInput.of(one, event), AppendBatchInput.of(other, event));
  }

  private UUID restore() {
    UUID lost =
        scene
            .execute(
                "SELECT transaction_id FROM KS.transactions WHERE committed = true ALLOW FILTERING")
            .get(0)
            .getUuid(0);
    scene.replace("transactions");
    forgetThisRelease();
    return lost;
  }

  private void forgetThisRelease() {
    scene.execute("SELECT name FROM KS.settings").stream()
        .map(row -> row.getString(0))
        .filter(name -> name.equals("known-commit") || name.startsWith("origin-"))
        .forEach(name -> scene.execute("DELETE FROM KS.settings WHERE name = ?", name));
  }
}

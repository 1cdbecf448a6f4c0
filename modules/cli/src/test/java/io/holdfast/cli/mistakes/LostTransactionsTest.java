// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.mistakes;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.holdfast.cli.Application;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.fence.SettledReads;
import io.holdfast.internal.writerlog.LogDeletion;
import io.holdfast.testkit.CassandraExtension;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A backup of an earlier release is restored without {@code transactions}, and no log helps. */
@Tag("slow")
@Tag("cli")
class LostTransactionsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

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
      UUID writer = get(storage(node).readOwnership("a")).orElseThrow().owner();
      // The seal, which a backup of a running node lacks.
      scene.execute("DELETE FROM KS.commit_log WHERE writer_id = ? AND bucket IN (-1, -2)", writer);
      LogDeletion retention = new LogDeletion(storage(node));
      long begin = get(retention.moveBegin(writer, Long.MAX_VALUE, Instant.MAX)).position();
      get(retention.delete(writer, begin, begin));

      assertThatThrownBy(() -> get(node.store().readStream("a")))
          .hasMessageContainingAll("has lost the decision", transaction.toString());
      scene.execute(
          "INSERT INTO KS.transactions (transaction_id, committed) VALUES (?, true) IF NOT EXISTS",
          transaction);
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
    UUID transaction = restore();
    String remedy =
        "INSERT INTO %s.transactions (transaction_id, committed) VALUES (%s, true)"
            .formatted(scene.tool.keyspace(), transaction);
    Scene.assertRefused(startWithoutFeed(), "table transactions", remedy);
    scene.execute(remedy);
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
    assertThat(scene.run(2, "repair --restored --apply -y").err()).contains("table transactions");
    scene.run(0, "repair --restored --apply -y");
    Scene.assertRefused(startWithoutFeed(), "table transactions");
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
    List<NewEvent<?>> event = List.of(NewEvent.of("Counted", "one"));
    get(
        node.store()
            .appendAll(
                AppendToStreams.of(
                    AppendBatchInput.of("a", event), AppendBatchInput.of("b", event))));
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

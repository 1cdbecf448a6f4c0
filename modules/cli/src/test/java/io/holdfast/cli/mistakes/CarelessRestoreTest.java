// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.mistakes;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.cli.Application;
import io.holdfast.cli.Diary;
import io.holdfast.cli.Tool;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.testkit.CassandraExtension;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.actor.ActorRef;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Restores that leave out a table or a step, and settings that were changed by hand. */
@Tag("slow")
@Tag("cli")
class CarelessRestoreTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private final Scene scene = new Scene(CASSANDRA);

  @Test
  void withoutTheStreams() throws Exception {
    scene.fill("a");
    scene.replace("streams");
    Scene.assertRefused(scene.start(), "table streams is empty", "repair --restored");
    scene.run(0, "repair --restored --apply -y");
    try (Application node = scene.start()) {
      assertThat(node.append("a", 1)).isEqualTo(6);
    }
  }

  @Test
  void withoutTheEvents() throws Exception {
    scene.fill("a", "b", "c", "d", "e");
    scene.replace("events");
    assertThat(scene.warningsOfStart()).singleElement().asString().contains("table events");
    assertThat(scene.run(2, "repair --restored --apply -y").err())
        .contains("table events", "--force");
  }

  /** Pekko lets an actor delete events without a snapshot, so nothing shows that one is lost. */
  @Test
  void withSnapshotsFromBeforeADeletion() throws Exception {
    List<String> ids = List.of("saved", "never-saved");
    try (Application node = scene.start()) {
      for (String id : ids) {
        ActorRef diary = Diary.open(node.system().classicSystem(), id);
        Diary.ask(diary, new Diary.Write(3));
        if (id.equals("saved")) {
          Diary.ask(diary, new Diary.Save(1));
        }
        Diary.ask(diary, new Diary.Delete(3));
      }
    }
    assertThat(scene.rows("snapshots")).isNotEmpty();
    scene.replace("snapshots");

    assertThat(scene.rows("events")).isEmpty();
    var streams = scene.execute("SELECT JSON head, deleted_to, properties FROM KS.streams");
    assertThat(streams.get(0).getString(0)).isEqualTo(streams.get(1).getString(0));
    scene.run(0, "verify");
    try (Application node = scene.start()) {
      for (String id : ids) {
        ActorRef diary = Diary.open(node.system().classicSystem(), id);
        assertThat(Diary.ask(diary, new Diary.Write(1))).isEqualTo(4);
      }
    }
  }

  private UUID loseACommit() throws Exception {
    List<NewEvent<?>> event = List.of(NewEvent.of("Counted", "one"));
    try (Application node = scene.start()) {
      get(
          node.store()
              .appendAll(
                  AppendToStreams.of(
                      AppendBatchInput.of("a", event), AppendBatchInput.of("b", event))));
    }
    scene.run(0, "verify");
    UUID lost = scene.execute("SELECT transaction_id FROM KS.transactions").get(0).getUuid(0);
    scene.replace("transactions");
    return lost;
  }

  @Test
  void withoutTheTransactionsOfAnEarlierRelease() throws Exception {
    loseACommit();
    scene.execute("DELETE FROM KS.settings WHERE name = 'known-commit'");
    try (Application node = scene.start()) {
      assertThat(node.append("a", 1)).isEqualTo(2);
      node.assertWhole(List.of("a", "b"));
    }
  }

  @Test
  void withoutTheTransactionsAndAfterAnAbort() throws Exception {
    UUID transaction = loseACommit();
    scene.execute("DELETE FROM KS.settings WHERE name = 'known-commit'");
    // As the claim of a stream that the transaction has checked does.
    scene.execute(
        "INSERT INTO KS.transactions (transaction_id, committed) VALUES (?, false)", transaction);
    try (Application node = scene.start()) {
      assertThat(node.append("a", 1)).isEqualTo(2);
      assertThat(node.append("b", 1)).isEqualTo(2);
      node.assertWhole(List.of("a", "b"));
    }
  }

  @Test
  void withoutTheTransactions() throws Exception {
    loseACommit();
    Scene.assertRefused(scene.start(), "table transactions", "repair --restored");
    assertThat(scene.run(1, "verify").out()).contains("missing-commit");
    scene.run(0, "repair --restored --apply -y");
    try (Application node = scene.start()) {
      assertThat(node.append("a", 1)).isEqualTo(2);
      node.assertWhole(List.of("a", "b"));
    }
  }

  @Test
  void aRepairOfAUsedKeyspaceSaysWhatItGivesUp() throws Exception {
    String repair = "repair --restored --apply -y";
    scene.fill("a");
    List<String> events = scene.rows("events");
    assertThat(scene.run(0, repair).err()).doesNotContain("gives up");
    assertThat(scene.rows("events")).isEqualTo(events);

    scene.execute(
        "DELETE FROM KS.events WHERE persistence_id = 'a' AND partition_nr = 0 AND seq_nr > 2");
    Tool.Result repaired = scene.run(0, repair);
    assertThat(repaired.err()).contains("gives up missing events", "Returning to service");
    assertThat(repaired.out()).contains("a: events 3 to 5");
    try (Application node = scene.start()) {
      assertThat(node.append("a", 1)).isEqualTo(3);
    }
  }

  @Test
  void withoutANewId() throws Exception {
    scene.fill("a");
    assertThat(scene.warningsOfStart()).isEmpty();
    List<String> backup = scene.rows("settings");
    scene.replace("settings");
    backup.forEach(row -> scene.execute("INSERT INTO KS.settings JSON ? IF NOT EXISTS", row));
    Scene.assertRefused(scene.start(), "restored or cloned", "Returning to service");
    // A restore in a new cluster repeats the erasures first, so the tool is not refused.
    assertThat(scene.run(1, "erase ann --yes").out()).contains("nothing was encrypted for: ann");

    scene.execute("DELETE FROM KS.settings WHERE name = 'store-id' IF EXISTS");
    scene.run(0, "repair --restored --apply -y");
    assertThat(scene.warningsOfStart()).isEmpty();
  }

  @Test
  void withItsIdAfterAMoveThatLostNothing() throws Exception {
    scene.fill("a");
    List<String> backup = scene.rows("settings");
    scene.replace("settings");
    backup.forEach(row -> scene.execute("INSERT INTO KS.settings JSON ? IF NOT EXISTS", row));
    try (Application refused = scene.start()) {
      Throwable refusal = catchThrowable(() -> get(refused.store().ready()));
      assertThat(refusal).hasMessageContaining("run instead: DELETE");
      Matcher remedy = Pattern.compile("DELETE .*? IF EXISTS").matcher(refusal.getMessage());
      assertThat(remedy.find()).isTrue();
      scene.execute(remedy.group());
    }
    try (Application node = scene.start()) {
      assertThat(node.append("a", 1)).isEqualTo(6);
    }
  }

  @Test
  void withAnotherPartitionSize() throws Exception {
    try (Application node = scene.start(10)) {
      node.append("a", 10);
      node.append("a", 1);
    }
    String change = "UPDATE KS.settings SET value = ? WHERE name = 'partition-size' IF EXISTS";
    scene.execute(change, "20");
    Scene.assertRefused(scene.start(20), "was used with partition-size 10", "holdfast copy");
    assertThat(scene.run(2, "repair --restored --apply -y").err()).contains("partition-size 10");
    scene.execute(change, "10");
    try (Application node = scene.start(10)) {
      assertThat(node.append("a", 1)).isEqualTo(12);
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.mistakes;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.cli.Application;
import io.holdfast.testkit.CassandraExtension;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node of an earlier release has recorded that a stream lacks its last batch. */
@Tag("slow")
@Tag("cli")
class RecordedLossTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private final Scene scene = new Scene(CASSANDRA);
  private List<String> backup = List.of();
  private long epoch;
  private String name = "";

  @BeforeEach
  void loseTheLastBatch() throws Exception {
    scene.fill("a;1");
    backup = scene.rows("events");
    epoch = scene.execute("SELECT writetime(header) FROM KS.events").get(0).getLong(0);
    scene.replace("events");
    load(backup.subList(0, 2));
    String store =
        scene.execute("SELECT value FROM KS.settings WHERE name = 'store-id'").get(0).getString(0);
    name = "lost-writes-" + store;
    scene.execute(
        "UPDATE KS.settings SET value = ? WHERE name = ?",
        epoch + ";5;had version 5, and now has 2;a;1",
        name);
    Scene.assertRefused(scene.start(), "stream 'a;1' had version 5", "Returning to service");
  }

  private void load(List<String> rows) {
    rows.forEach(row ->
        scene.execute("INSERT INTO KS.events JSON ? DEFAULT UNSET USING TIMESTAMP " + epoch, row));
  }

  @Test
  void endsWhenTheRowsAreBack() throws Exception {
    load(backup);
    try (Application node = scene.start()) {
      assertThat(node.append("a;1", 1)).isEqualTo(6);
      await().until(() -> !scene.rows("settings").toString().contains("lost-writes"));
    }
  }

  @Test
  void endsWhenTheEventsAreGivenUp() throws Exception {
    scene.run(1, "repair --stopped --apply -y");
    Scene.assertRefused(scene.start(), "has lost writes");
    scene.run(0, "repair --stopped --apply -y --give-up-events a;1");
    try (Application node = scene.start()) {
      assertThat(node.append("a;1", 1)).isEqualTo(3);
    }
  }

  @Test
  void lastsUntilEachLossIsSettledAlsoAfterADeleteStatement() throws Exception {
    String all =
        "%1$s;5;had version 5, and now has 2;a;1\n%1$s;1;is gone;b\n%1$s;1;is gone;c"
            .formatted(epoch);
    scene.execute("UPDATE KS.settings SET value = ? WHERE name = ?", all, name);
    load(backup);
    Scene.assertRefused(scene.start(), "stream 'b'", "stream 'c'");
    scene.run(0, "repair --stopped --apply -y --give-up-events b");

    scene.execute("DELETE FROM KS.events WHERE persistence_id = 'a;1' AND partition_nr = 0");
    load(backup); // The tombstone hides these rows.
    Scene.assertRefused(scene.start(), "stream 'a;1'", "stream 'c'");
    scene.run(0, "repair --stopped --apply -y --give-up-events a;1 --give-up-events c");
    try (Application node = scene.start()) {
      assertThat(node.append("a;1", 1)).isEqualTo(1);
      assertThat(scene.rows("events")).hasSize(1);
    }
  }

  @Test
  void findsAnEventInThePartitionWhereItsBatchBegins() throws Exception {
    Scene small = new Scene(CASSANDRA);
    try (Application node = small.start(100)) {
      for (int i = 0; i < 12; i++) {
        node.append("a", 9);
      }
    }
    long written = small.execute("SELECT writetime(header) FROM KS.events").get(0).getLong(0);
    String store =
        small.execute("SELECT value FROM KS.settings WHERE name = 'store-id'").get(0).getString(0);
    small.execute(
        "INSERT INTO KS.settings (name, value) VALUES (?, ?)",
        "lost-writes-" + store,
        written + ";108;had version 108;a");
    try (Application node = small.start(100)) {
      get(node.store().ready());
      assertThat(node.append("a", 1)).isEqualTo(109);
    }
  }
}

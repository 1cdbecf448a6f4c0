// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.Application;
import io.holdfast.test.TcpRelay;
import java.util.List;

/**
 * The kept streams whose losses an operator has accepted. Each had the batches 1–2 and 3–5, and its
 * id names what it has lost.
 */
record KeptLosses(KeptScene scene) implements KeptPart {
  private static final String BATCH = "Ledger|batch";
  private static final String EVENTS = "Ledger|events";
  private static final String ROW = "Ledger|row";

  /** Only the stream that has lost all events goes on before the keyspace is kept. */
  @Override
  public void write() throws Exception {
    List<String> streams = List.of(BATCH, EVENTS, ROW);
    try (TcpRelay relay = scene.startRelay();
        Application node = scene.startBehind(relay, "")) {
      for (String stream : streams) {
        node.append(stream, 2);
        node.append(stream, 3);
      }
      String delete = "DELETE FROM KS.events WHERE partition_nr = 0 AND persistence_id = ";
      scene.execute(delete + "'%s' AND seq_nr > 2".formatted(BATCH));
      scene.execute(delete + "'%s'".formatted(EVENTS));
      scene.execute("DELETE FROM KS.streams WHERE persistence_id = '%s'".formatted(ROW));
      relay.cut();
      for (String stream : streams) {
        scene.awaitIn("settings", stream.replace("|", "%7C"));
      }
      for (String stream : streams) {
        scene.run("stream", "accept-loss", stream, "-y", "--save-to=" + scene.folder());
      }
      assertThat(node.append(EVENTS, 1)).isEqualTo(6);
    }
  }

  @Override
  public void assertGoesOn() throws Exception {
    assertThat(scene.rows("settings")).contains("accepted;");
    try (Application node = scene.start("")) {
      assertThat(KeptScene.versions(node, BATCH)).containsExactly(1L, 2L);
      for (String stream : List.of(BATCH, EVENTS, ROW)) {
        node.append(stream, 1);
      }
      assertThat(KeptScene.versions(node, BATCH)).containsExactly(1L, 2L, 6L);
      assertThat(KeptScene.versions(node, EVENTS)).containsExactly(6L, 7L);
      assertThat(KeptScene.versions(node, ROW)).containsExactly(1L, 2L, 3L, 4L, 5L, 6L);
    }
  }
}

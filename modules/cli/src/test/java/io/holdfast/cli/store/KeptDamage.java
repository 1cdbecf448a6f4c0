// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.cli.Application;
import io.holdfast.test.TcpRelay;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Damage that a node has recorded, and that no operator has dealt with yet. */
record KeptDamage(KeptScene scene, Kind kind) implements KeptPart {
  private static final List<String> STREAMS =
      IntStream.range(0, 7).mapToObj(n -> "Ledger|" + n).toList();

  /** Copies would hide a loss from the feed. A node cannot end a log whose last rows are gone. */
  private static final String SETTINGS =
      """
      holdfast.feed.copies = off
      pekko.coordinated-shutdown.phases.before-actor-system-terminate.timeout = 10 s
      """;

  /** Each has its mark in {@code settings}, a node's error, the remedy, and the next version. */
  enum Kind {
    WIDESPREAD("widespread;", "has lost writes", "streams accept-losses", 3),
    GONE_BACK("lost-writes-", "has lost writes", "return-to-service", 2),
    TRUNCATED("truncated;", "was truncated", "return-to-service", 3),
    DROPPED("dropped;", "was dropped", "return-to-service", 3);

    private final String mark;
    private final String refusal;
    private final String remedy;
    private final long nextVersion;

    Kind(String mark, String refusal, String remedy, long nextVersion) {
      this.mark = mark;
      this.refusal = refusal;
      this.remedy = remedy;
      this.nextVersion = nextVersion;
    }
  }

  /** Each stream has two events before the damage. */
  @Override
  public void write() throws Exception {
    try (TcpRelay relay = scene.startRelay();
        Application node = scene.startBehind(relay, SETTINGS)) {
      appendToAll(node);
      long position =
          scene.execute("SELECT max(position) FROM KS.commit_log").getFirst().getLong(0);
      appendToAll(node);
      switch (kind) {
        case WIDESPREAD -> loseSecondEvents();
        case GONE_BACK -> {
          loseSecondEvents();
          scene.execute(
              "DELETE FROM KS.commit_log WHERE writer_id = %s AND bucket = 0 AND position > %s"
                  .formatted(
                      scene.execute("SELECT writer_id FROM KS.commit_log").getFirst().getUuid(0),
                      position));
        }
        case TRUNCATED -> scene.execute("TRUNCATE KS.transactions");
        case DROPPED -> {
          Row table = scene.execute("DESCRIBE TABLE KS.transactions").getFirst();
          scene.execute("DROP TABLE KS.transactions");
          scene.execute(String.valueOf(table.getString("create_statement")));
        }
      }
      awaitRecord(node, relay);
    }
  }

  private static void appendToAll(Application node) throws Exception {
    for (String stream : STREAMS) {
      node.append(stream, 1);
    }
  }

  private void loseSecondEvents() {
    for (String stream : STREAMS) {
      scene.execute(
          "DELETE FROM KS.events WHERE persistence_id = '%s' AND partition_nr = 0 AND seq_nr = 2"
              .formatted(stream));
    }
  }

  private void awaitRecord(Application node, TcpRelay relay) {
    relay.cut();
    await()
        .until(() -> {
          var _ =
              node.store().getStreamVersion("Other|1"); // An idle node looks only once a minute.
          return scene.rows("settings").contains(kind.mark);
        });
  }

  @Override
  public void assertGoesOn() throws Exception {
    scene.assertNoNodeServes(kind.refusal);
    scene.run(
        Stream.concat(
                Stream.of(kind.remedy.split(" ", -1)),
                Stream.of("-y", "--save-to=" + scene.folder()))
            .toArray(String[]::new));
    try (Application node = scene.start("")) {
      for (String stream : STREAMS) {
        assertThat(node.append(stream, 1)).as(stream).isEqualTo(kind.nextVersion);
        assertThat(KeptScene.versions(node, stream)).startsWith(1L).endsWith(kind.nextVersion);
      }
    }
  }
}

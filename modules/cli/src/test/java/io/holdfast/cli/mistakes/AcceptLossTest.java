// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.mistakes;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.cli.Application;
import io.holdfast.cli.Diary;
import io.holdfast.cli.Tool;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.CloudEventExport;
import io.holdfast.eventstore.DamagedDataException;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.schema.DamageRecord.Entry;
import io.holdfast.internal.cassandra.schema.DamageRecord.Kind;
import io.holdfast.test.TcpRelay;
import io.holdfast.testkit.CassandraExtension;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.pekko.stream.javadsl.Sink;
import org.assertj.core.api.Assertions;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Rows are removed by hand, and the operator gives them up while their owner runs. */
@Tag("slow")
@Tag("cli")
class AcceptLossTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  /** By stream, the versions that remain of the batches 1–2 and 3–5. */
  private static final Map<String, List<Long>> REMAINING =
      Map.of(
          "batch", List.of(1L, 2L),
          "torn", List.of(1L, 2L),
          "partition", List.of(),
          "row", List.of(1L, 2L, 3L, 4L, 5L),
          "deleted", List.of());

  private static final String DELETE =
      "DELETE FROM KS.events WHERE persistence_id = ? AND partition_nr = 0";

  private final Scene scene = new Scene(CASSANDRA);

  @Test
  void eachStreamGoesOnAfterItsLostVersions(@TempDir Path saved) throws Exception {
    try (TcpRelay relay = TcpRelay.start(CASSANDRA.contactPoint(), TcpRelay.Connection::plain);
        Application node = scene.startBehind(relay)) {
      for (String stream : REMAINING.keySet()) {
        node.append(stream, 2);
        node.append(stream, 3);
        scene.awaitCopy(stream, 5);
      }
      get(node.store().deleteStream("deleted", ExpectedVersion.any()));
      scene.execute(DELETE + " AND seq_nr > 2", "batch");
      scene.execute(DELETE + " AND seq_nr = 5", "torn");
      scene.execute(DELETE, "partition");
      scene.execute("DELETE FROM KS.streams WHERE persistence_id IN ('row', 'deleted')");
      relay.cut();
      await()
          .untilAsserted(
              () -> assertThat(scene.rows("settings").toString()).contains(REMAINING.keySet()));
      assertThat(scene.run(1, "stream accept-loss other -y").err()).contains("No node has");

      String accept = "stream accept-loss -y --save-to " + saved + " ";
      for (String stream : REMAINING.keySet()) {
        assertThatThrownBy(() -> get(node.store().append(AppendEventInput.of(stream, "Told", "6"))))
            .hasCauseInstanceOf(DamagedDataException.class);
        assertThat(scene.run(0, accept + stream).out()).contains("version 5");
        assertThat(get(node.store().getStreamVersion(stream))).as(stream).isEqualTo(5);
        assertThat(versions(node, stream)).as(stream).isEqualTo(REMAINING.get(stream));
        assertThat(get(node.store().readLastEvent(stream)).isEmpty())
            .isEqualTo(REMAINING.get(stream).isEmpty());
        assertThat(node.append(stream, 1)).as(stream).isEqualTo(6);
      }
    }
    try (Application next = scene.start()) {
      for (String stream : REMAINING.keySet()) {
        assertThat(next.append(stream, 1)).isEqualTo(7);
        List<FeedEvent> feed =
            get(
                next.store()
                    .readAll(FeedFilter.all(), FeedOffset.beginning())
                    .filter(item -> item.event().streamId().equals(stream))
                    .runWith(Sink.seq(), next.system()));
        assertThat(versions(next, stream))
            .hasSize(REMAINING.get(stream).size() + 2)
            .isEqualTo(feed.stream().map(item -> item.event().version()).toList());
      }
    }
    scene.run(0, "verify");
    // The copies of "batch" and "torn" have 3–5, and those of "partition" have 1–5.
    assertThat(savedLines(saved)).hasSize(3 + 3 + 5);
  }

  @Test
  void aTruncatedStreamStaysSoWithoutItsRow(@TempDir Path saved) throws Exception {
    try (TcpRelay relay = TcpRelay.start(CASSANDRA.contactPoint(), TcpRelay.Connection::plain);
        Application node = scene.startBehind(relay)) {
      node.append("intact", 1);
      node.append("cut", 5);
      get(node.store().truncateStream("cut", 3));
      scene.execute("DELETE FROM KS.streams WHERE persistence_id = 'cut'");
      relay.cut();
      await().until(() -> scene.isRefused(node, "cut") && scene.hasRecordedLoss());

      scene.run(0, "stream accept-loss cut -y --save-to " + saved);
      assertThat(get(node.store().getStreamInfo("cut")).truncatedTo()).isEqualTo(2);
    }
  }

  private static List<String> savedLines(Path folder) {
    return Stream.of(folder.toFile().listFiles())
        .flatMap(file -> Assertions.linesOf(file).stream())
        .toList();
  }

  private void loseLastEvent(Application node, TcpRelay relay, String stream, long version) {
    scene.awaitCopy(stream, version);
    scene.execute(DELETE + " AND seq_nr = ?", stream, version);
    relay.cut();
    await().until(() -> scene.isRefused(node, stream) && scene.hasRecordedLoss());
  }

  @Test
  void anExportIsIncompleteUntilTheLossIsAccepted(@TempDir Path folder) throws Exception {
    try (TcpRelay relay = TcpRelay.start(CASSANDRA.contactPoint(), TcpRelay.Connection::plain);
        Application node = scene.startBehind(relay)) {
      node.append("Account|1", 1);
      node.append("Account|1", 1);
      node.append("Other|1", 1);
      loseLastEvent(node, relay, "Account|1", 2);

      String many = "stream export --out " + folder;
      assertThat(scene.run(1, "stream export Account|1").err()).contains("may lack events");
      assertThat(scene.run(1, many + "/before --prefix Account|").err())
          .contains("may lack events", "accept-loss");
      assertThat(savedLines(folder.resolve("before"))).hasSize(1);
      scene.run(0, many + "/other --prefix Other|");

      scene.run(0, "stream accept-loss Account|1 -y --save-to " + folder);
      scene.run(0, many + "/after --prefix Account|");
    }
  }

  @Test
  void nothingPassesARecordedLossOnUntilItIsAccepted(@TempDir Path folder) throws Exception {
    Scene target = new Scene(CASSANDRA);
    try (TcpRelay relay = TcpRelay.start(CASSANDRA.contactPoint(), TcpRelay.Connection::plain);
        Application node = scene.startBehind(relay);
        Application copy = target.start()) {
      get(copy.store().ready());
      var accounts = Balance.on(node);
      get(accounts.handle("Account|1", 100));
      get(accounts.handle("Account|1", -80));
      node.append("Other|1", 1);
      node.append("Rowless|1", 1);
      scene.execute("DELETE FROM KS.streams WHERE persistence_id = 'Rowless|1'");
      loseLastEvent(node, relay, "Account|1", 2);
      await().until(() -> scene.rows("settings").toString().contains("Rowless"));

      String[] copying = {"copy", "-y", "--to-keyspace", target.tool.keyspace()};
      Tool.Result copied = scene.tool.run(copying);
      SoftAssertions softly = new SoftAssertions();
      softly.assertThat(copied.code()).as("copy").isEqualTo(1);
      softly.assertThat(copied.out()).contains("Account|1: ", "Rowless|1: ", "accept-loss");
      softly.assertThat(target.rows("streams").toString()).doesNotContain("Account");
      softly
          .assertThatThrownBy(() -> export(node, FeedFilter.all()))
          .hasCauseInstanceOf(DamagedDataException.class);
      softly.assertThat(export(node, FeedFilter.all().entityType("Other"))).hasSize(1);
      for (String line :
          List.of("stream show Account|1", "stream history Account|1", "search --from 1h")) {
        softly.assertThat(scene.tool.run(line.split(" ", -1)).code()).as(line).isEqualTo(1);
      }
      softly.assertAll();

      scene.run(0, "streams accept-losses -y --save-to " + folder);
      assertThat(scene.tool.run(copying).code()).isZero();
      assertThat(copy.append("Account|1", 1)).isEqualTo(3);
      assertThat(export(node, FeedFilter.all())).hasSize(3);
    }
  }

  private static List<String> export(Application node, FeedFilter filter) throws Exception {
    return get(CloudEventExport.lines(node.store(), filter).runWith(Sink.seq(), node.system()));
  }

  @Test
  void verifyKnowsARecordedLossThatNoRowShows() throws Exception {
    scene.fill("intact");
    try (KeyspaceReader keyspace = scene.tool.open()) {
      get(keyspace.damage().add(List.of(new Entry(Kind.LOST, 1, 5, "lacks 5", "intact"))));
      scene.run(0, "verify");
      get(keyspace.damage().add(List.of(new Entry(Kind.LOST, 1, 7, "lacks 7", "vanished"))));
    }
    assertThat(scene.run(1, "verify").out()).contains("stream 'vanished' lacks 7");
  }

  @Test
  void failsIfAStreamStaysUnreadable(@TempDir Path folder) throws Exception {
    try (TcpRelay relay = TcpRelay.start(CASSANDRA.contactPoint(), TcpRelay.Connection::plain);
        Application node = scene.startBehind(relay)) {
      for (int i = 0; i < 4; i++) {
        node.append("holed", 1);
      }
      scene.execute(DELETE + " AND seq_nr = 2", "holed");
      loseLastEvent(node, relay, "holed", 4);

      assertThat(scene.run(1, "streams accept-losses -y --save-to " + folder).err())
          .contains("Stream 'holed' cannot be read", "Damaged streams");
      get(node.store().truncateStream("holed", 3));
      assertThat(versions(node, "holed")).containsExactly(3L);
    }
  }

  @Test
  void anActorContinuesFromItsSnapshotAfterItHasLostItsRowAndEvents(@TempDir Path folder)
      throws Exception {
    try (TcpRelay relay = TcpRelay.start(CASSANDRA.contactPoint(), TcpRelay.Connection::plain);
        Application node = scene.startBehind(relay)) {
      var diary = Diary.open(node.system().classicSystem(), "diary");
      Diary.ask(diary, new Diary.Write(2));
      Diary.ask(diary, new Diary.Save(1));
      Diary.ask(diary, new Diary.Write(3));
      scene.execute("DELETE FROM KS.streams WHERE persistence_id = 'diary'");
      scene.execute("DELETE FROM KS.events WHERE persistence_id = 'diary' AND partition_nr = 0");
      relay.cut();
      await().until(() -> scene.isRefused(node, "diary") && scene.hasRecordedLoss());
    }

    scene.run(0, "stream accept-loss diary -y --save-to " + folder);

    try (Application node = scene.start()) {
      var diary = Diary.open(node.system().classicSystem(), "diary");
      assertThat(Diary.ask(diary, new Diary.Write(1))).isEqualTo(6);
    }
  }

  @Test
  void anExportNamesAStreamThatHasLostItsRow(@TempDir Path folder) throws Exception {
    try (TcpRelay relay = TcpRelay.start(CASSANDRA.contactPoint(), TcpRelay.Connection::plain);
        Application node = scene.startBehind(relay)) {
      node.append("Account|1", 1);
      node.append("Account|2", 1);
      scene.execute("DELETE FROM KS.streams WHERE persistence_id = 'Account|2'");
      relay.cut();
      await().until(() -> scene.isRefused(node, "Account|2") && scene.hasRecordedLoss());

      Path ids = Files.writeString(folder.resolve("ids"), "Account|1\nAccount|2\n");
      String many = "stream export --out " + folder;
      for (String selection :
          List.of("/a --prefix Account|", "/b --prefix Account|2", "/c --id-file " + ids)) {
        assertThat(scene.run(1, many + selection).err())
            .contains("may lack events: stream 'Account|2' is refused");
      }
      assertThat(savedLines(folder.resolve("c"))).hasSize(1);
      assertThat(scene.run(1, "stream export Account|2").err()).contains("accept-loss");
      assertThat(scene.run(1, "stream export Account|3").err()).contains("There is no stream");
    }
  }

  @Test
  void anExportKeepsTheIntactStreamsAfterAWidespreadLoss(@TempDir Path folder) throws Exception {
    try (TcpRelay relay = TcpRelay.start(CASSANDRA.contactPoint(), TcpRelay.Connection::plain);
        Application node = scene.startBehind(relay)) {
      List<String> lost = List.of("a", "b", "c", "d", "e", "f", "g");
      node.append("intact", 1);
      for (String stream : lost) {
        node.append(stream, 1);
      }
      scene.execute("DELETE FROM KS.streams WHERE persistence_id IN ?", lost);
      relay.cut();
      await().until(() -> scene.rows("settings").toString().contains("widespread;"));

      Path ids = Files.writeString(folder.resolve("ids"), "intact\na\n");
      assertThat(scene.run(1, "stream export --out " + folder + "/out --id-file " + ids).err())
          .contains("may lack events")
          .doesNotContain("has no stream");
      assertThat(savedLines(folder.resolve("out"))).hasSize(1);
    }
  }

  /** The record has only the version that the owner had reached when it looked. */
  @Test
  void aBusyStreamGoesOnAfterItsHighestLoggedVersion(@TempDir Path saved) throws Exception {
    scene.fill("busy"); // The row then has the head 5, because the next node takes the stream over.
    try (Application node = scene.start()) {
      node.append("busy", 2);
      long epoch = scene.execute("SELECT max(writetime(header)) FROM KS.events").get(0).getLong(0);
      scene.execute(DELETE, "busy");
      assertThat(node.append("busy", 3)).isEqualTo(10);
      try (KeyspaceReader keyspace = scene.tool.open()) {
        get(keyspace.damage().add(List.of(new Entry(Kind.LOST, epoch, 7, "lacks 7", "busy"))));
      }
      assertThat(scene.run(0, "stream accept-loss busy -y --save-to " + saved).out())
          .contains("version 10");
      assertThat(node.append("busy", 1)).isEqualTo(11);
      assertThat(versions(node, "busy")).containsExactly(11L);
    }
  }

  @Test
  void theNodeThatWroteTheEventsForgetsThem(@TempDir Path saved) throws Exception {
    try (TcpRelay relay = TcpRelay.start(CASSANDRA.contactPoint(), TcpRelay.Connection::plain);
        Application node = scene.startBehind(relay)) {
      List<Long> followed = new CopyOnWriteArrayList<>();
      subscribe(node, "running", followed); // While a reader runs, the node caches its log.
      var accounts = Balance.on(node);
      get(accounts.handle("Account|1", 50));
      await().until(() -> followed.size() == 1);
      get(accounts.handle("Account|1", 100));
      node.append("Other|1", 1);
      await().until(() -> followed.size() == 3);
      loseLastEvent(node, relay, "Account|1", 2);
      scene.run(0, "stream accept-loss Account|1 -y --save-to " + saved);

      List<Long> rebuilt = new CopyOnWriteArrayList<>();
      subscribe(node, "rebuilt", rebuilt);
      await().until(() -> rebuilt.size() >= 2);
      SoftAssertions softly = new SoftAssertions();
      softly.assertThat(rebuilt).containsExactly(1L, 1L);
      softly.assertThat(savedLines(saved)).hasSize(1).allMatch(line -> line.contains("100"));
      softly
          .assertThatThrownBy(() -> get(accounts.handle("Account|1", -100)))
          .hasMessageContaining("the balance is only 50");
      softly.assertAll();
    }
  }

  private static void subscribe(Application node, String name, List<Long> versions) {
    DurableSubscription.named(name)
        .start(
            node.store(),
            event -> {
              versions.add(event.event().version());
              return CompletableFuture.completedFuture(null);
            });
  }

  @Test
  void namesTheOtherStreamsOfALostTransaction(@TempDir Path saved) throws Exception {
    try (TcpRelay relay = TcpRelay.start(CASSANDRA.contactPoint(), TcpRelay.Connection::plain);
        Application node = scene.startBehind(relay)) {
      List<NewEvent<?>> events = List.of(NewEvent.of("Moved", "ten"));
      get(
          node.store()
              .appendAll(
                  AppendToStreams.of(
                      AppendBatchInput.of("from", events), AppendBatchInput.of("to", events))));
      node.append("unrelated", 1);
      loseLastEvent(node, relay, "from", 1);
      Tool.Result result = scene.run(1, "stream accept-loss from -y --json --save-to " + saved);
      assertThat(result.err()).contains("transaction", "'to'").doesNotContain("unrelated");
      assertThat(result.json().path("otherStreams").toString()).isEqualTo("[\"to\"]");
    }
  }

  private static List<Long> versions(Application node, String stream) throws Exception {
    return get(node.store().readStream(stream)).events().stream()
        .map(StreamDomainEvent::version)
        .toList();
  }
}

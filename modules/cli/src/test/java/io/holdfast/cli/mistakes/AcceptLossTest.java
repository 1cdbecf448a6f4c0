// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.mistakes;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.holdfast.cli.Application;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.DamagedDataException;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.test.TcpRelay;
import io.holdfast.testkit.CassandraExtension;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.pekko.stream.javadsl.Sink;
import org.assertj.core.api.InstanceOfAssertFactories;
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

  private final Scene scene = new Scene(CASSANDRA);

  @Test
  void eachStreamGoesOnAfterItsLostVersions(@TempDir Path saved) throws Exception {
    try (TcpRelay relay = TcpRelay.start(CASSANDRA.contactPoint(), TcpRelay.Connection::plain);
        Application node = startBehind(relay)) {
      for (String stream : REMAINING.keySet()) {
        node.append(stream, 2);
        node.append(stream, 3);
      }
      get(node.store().deleteStream("deleted", ExpectedVersion.any()));
      String delete = "DELETE FROM KS.events WHERE persistence_id = ? AND partition_nr = 0";
      scene.execute(delete + " AND seq_nr > 2", "batch");
      scene.execute(delete + " AND seq_nr = 5", "torn");
      scene.execute(delete, "partition");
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
    assertThat(saved.toFile().listFiles())
        .singleElement(InstanceOfAssertFactories.FILE)
        .content()
        .hasLineCount(2);
  }

  private Application startBehind(TcpRelay relay) {
    String address = "datastax-java-driver.basic.contact-points = [\"127.0.0.1:%s\"]";
    return Application.start(
        ConfigFactory.parseString(address.formatted(relay.port())).withFallback(CASSANDRA.config()),
        scene.tool.keyspace(),
        100_000);
  }

  private static List<Long> versions(Application node, String stream) throws Exception {
    return get(node.store().readStream(stream)).events().stream()
        .map(StreamDomainEvent::version)
        .toList();
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.notifications;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.holdfast.internal.hints.LogHint;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.test.Patience;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which rows of a log are told, and how. */
class LogHintsTest {
  private static final String KEYSPACE = "orders";
  private static final UUID WRITER = UUID.fromString("0b8f6a90-e0a1-11f0-8000-325096b39f47");
  private static final UUID OTHER = UUID.fromString("1c9f6a90-e0a1-11f0-8000-325096b39f47");
  private static final LogEntry ENTRY = new LogEntry("Order|17", 1, 1, 1, Set.of(), Set.of());

  private final BlockingQueue<LogHint> received = new LinkedBlockingQueue<>();
  private ActorSystem<Void> system;
  private ActorRef<NotificationSender.Message> sender;

  @BeforeEach
  void start() {
    system = ActorSystem.create(Behaviors.empty(), "hints", ConfigFactory.load());
    sender =
        system.systemActorOf(
            NotificationSender.create(KEYSPACE, receivers -> {}), "sender", Props.empty());
  }

  @AfterEach
  void stop() throws Exception {
    system.terminate();
    Patience.get(system.getWhenTerminated());
  }

  private void receive() {
    NotificationReceiver.start(
        system, KEYSPACE, (writer, end) -> received.add(new LogHint(writer, end)));
  }

  private void store(UUID writer, long position, long settledTo, LogEntry... entries) {
    LogRow row =
        new LogRow(
            position, List.of(entries), settledTo, Map.of(), Map.of(), List.of(), 0, Instant.EPOCH);
    sender.tell(NotificationSender.Stored.of(writer, row));
  }

  @Test
  void tellsOfRowsThatMakeOthersFinal() throws Exception {
    receive();
    store(WRITER, 1, 1, ENTRY);
    store(WRITER, 2, 2);
    assertThat(Patience.take(received)).isEqualTo(new LogHint(WRITER, 3));
    store(WRITER, 3, 2, ENTRY);
    store(WRITER, 4, 4, ENTRY);
    assertThat(Patience.take(received)).isEqualTo(new LogHint(WRITER, 5));
  }

  @Test
  void tellsWhoeverComesLaterOfAllLogs() throws Exception {
    store(WRITER, 1, 1, ENTRY);
    store(WRITER, 2, 2);
    store(OTHER, 1, 1);
    receive();
    assertThat(List.of(Patience.take(received), Patience.take(received)))
        .containsExactlyInAnyOrder(new LogHint(WRITER, 3), new LogHint(OTHER, 2));
  }

  /** Nodes of running clusters exchange these bytes. They never change. */
  @Test
  void writesAndReadsTheSameBytesForEver() {
    Serialization serialization = SerializationExtension.get(system);
    LogHint hint = new LogHint(WRITER, 1_234);
    byte[] bytes = serialization.serialize(hint).get();
    assertThat(HexFormat.of().formatHex(bytes))
        .isEqualTo("bf6677726974657250" + "0b8f6a90e0a111f08000325096b39f47" + "63656e641904d2ff");
    assertThat(serialization.deserialize(bytes, 774_600_204, "L1").get()).isEqualTo(hint);
  }
}

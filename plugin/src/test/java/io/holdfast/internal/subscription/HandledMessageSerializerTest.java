// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.subscription.InstanceStatus.Lag;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.test.Patience;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializers;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Holds the format to bytes that nodes of running clusters exchange. They never change. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HandledMessageSerializerTest {
  private static final int IDENTIFIER = 774_600_203;

  private final ActorSystem<Void> system =
      ActorSystem.create(Behaviors.empty(), "protocol", ConfigFactory.load());

  @AfterAll
  void stop() throws Exception {
    system.terminate();
    Patience.get(system.getWhenTerminated());
  }

  private Map<String, HandledMessage> messages() {
    Map<String, HandledMessage> messages = new LinkedHashMap<>();
    messages.put(
        "Q1 bf666e756d626572016673747265616d684f726465727c31376466726f6d0862746"
            + "f09687265636f726465641b0000019b7e94327b6a776169744d696c6c69731907d0677"
            + "265706c79546f781c70656b6b6f3a2f2f70726f746f636f6c2f757365722f636c69656"
            + "e74ff",
        new HandledMessage.Question(
            1,
            new AwaitedEvents("Order|17", 8, 9, 1_767_355_200_123L),
            Duration.ofSeconds(2),
            ActorRefResolver.get(system).resolveActorRef("pekko://protocol/user/client")));
    messages.put(
        "Q1 bf666e756d626572016673747265616d684f726465727c31376466726f6d086274"
            + "6f09687265636f726465641b0000019b7e94327b6a776169744d696c6c69731907d06"
            + "77265706c79546f781c70656b6b6f3a2f2f70726f746f636f6c2f757365722f636c69"
            + "656e746a67656e65726174696f6e782430623866366139302d653061312d313166302"
            + "d383030302d333235303936623339663437ff",
        new HandledMessage.Question(
            1,
            new AwaitedEvents("Order|17", 8, 9, 1_767_355_200_123L)
                .in(UUID.fromString("0b8f6a90-e0a1-11f0-8000-325096b39f47")),
            Duration.ofSeconds(2),
            ActorRefResolver.get(system).resolveActorRef("pekko://protocol/user/client")));
    messages.put(
        "h1 bf666e756d62657202ff", new HandledMessage.Answer(2, new HandledAnswer.Handled()));
    messages.put(
        "p1 bf666e756d626572036776657273696f6e08656572726f72686e6f207461626c65f" + "f",
        new HandledMessage.Answer(3, new HandledAnswer.Parked(8, "no table")));
    messages.put(
        "b1 bf666e756d62657204657374617465685245545259494e47656572726f72686e6f2"
            + "07461626c65666576656e747307646d6f7265f566626568696e641904d2ff",
        new HandledMessage.Answer(
            4,
            new HandledAnswer.Behind(
                State.RETRYING, "no table", new Lag(7, true, Duration.ofMillis(1_234)))));
    messages.put(
        "b1 bf666e756d6265720565737461746566504155534544646d6f7265f466626568696" + "e6400ff",
        new HandledMessage.Answer(5, new HandledAnswer.Behind(State.PAUSED, null, null)));
    return messages;
  }

  @Test
  void writesAndReadsTheSameBytesForEver() {
    Serialization serialization = SerializationExtension.get(system);
    messages()
        .forEach((written, message) -> {
          String manifest =
              Serializers.manifestFor(serialization.findSerializerFor(message), message);
          byte[] bytes = serialization.serialize(message).get();
          assertThat(manifest + " " + HexFormat.of().formatHex(bytes)).isEqualTo(written);
          assertThat(serialization.deserialize(bytes, IDENTIFIER, manifest).get())
              .isEqualTo(message);
        });
  }
}

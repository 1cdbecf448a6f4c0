// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;

class ParticipantTest {
  private static final long SECOND = 1_000_000_000;

  private static Participant part(Optional<UUID> transaction) {
    return new Participant(
        new StreamCommand.Prepare(
            List.of(),
            ExpectedVersion.any(),
            OptionalLong.empty(),
            transaction,
            TestInbox.<StreamReply.ToPrepare>create().getRef()),
        TestInbox.<StreamCommand>create().getRef(),
        /* reservedTo= */ null);
  }

  @Test
  void isStaleIfItsSenderMayGiveUpBeforeTheAnswer() {
    Duration patience = Duration.ofSeconds(4);
    long before = System.nanoTime();
    Participant part = part(Optional.of(UUID.randomUUID()));
    Participant question = part(Optional.empty());
    long after = System.nanoTime();

    assertThat(part.isStale(patience, before + 3 * SECOND)).isFalse();
    assertThat(part.isStale(patience, after + 3 * SECOND + 1)).isTrue();
    assertThat(question.isStale(patience, before + 4 * SECOND)).isFalse();
    assertThat(question.isStale(patience, after + 4 * SECOND + 1)).isTrue();
  }
}

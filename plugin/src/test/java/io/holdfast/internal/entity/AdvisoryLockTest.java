// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.protocol.StreamCommand;
import io.holdfast.eventstore.protocol.StreamReply;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;

class AdvisoryLockTest {
  private final List<AdvisoryLock.Expired> leases = new ArrayList<>();
  private final AdvisoryLock lock =
      new AdvisoryLock(
          () -> new StreamReply.Info(7, 0, false, StreamMetadata.none(), 0, false, false),
          leases::add);

  private TestInbox<StreamReply.ToGetInfo> send(long owner, boolean wanted) {
    TestInbox<StreamReply.ToGetInfo> reply = TestInbox.create();
    lock.request(
        new AdvisoryLock.Request(
            new StreamCommand.GetInfo(ReadConsistency.OWNER, reply.getRef()), owner, wanted));
    return reply;
  }

  @Test
  void servesAHolderThatAsksAgainAfterTheOthers() {
    assertThat(send(1, true).hasMessages()).isTrue();
    assertThat(leases).isEmpty();
    var waiting = List.of(send(2, true), send(3, true), send(1, true));
    assertThat(waiting).map(TestInbox::hasMessages).containsExactly(true, false, false);
    send(2, false);
    assertThat(waiting).map(TestInbox::hasMessages).containsExactly(true, true, false);
  }

  @Test
  void passesOverADeadHolderAndOneThatHasGivenUp() {
    send(1, true);
    send(2, true);
    var waiting = List.of(send(3, true), send(4, true));
    send(2, false);
    assertThat(leases).hasSize(1);
    lock.expire(leases.get(0));
    lock.expire(leases.get(0));
    send(1, false);
    assertThat(waiting).map(TestInbox::hasMessages).containsExactly(true, false);
    lock.close();
    assertThat(waiting.get(1).hasMessages()).isTrue();
  }
}

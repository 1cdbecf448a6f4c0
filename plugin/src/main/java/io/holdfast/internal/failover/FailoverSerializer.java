// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.failover;

import io.holdfast.internal.failover.FailoverMessage.Ask;
import io.holdfast.internal.failover.FailoverMessage.Report;
import io.holdfast.internal.serialization.WireMessage;
import io.holdfast.internal.serialization.WireSerializer;
import java.util.List;
import org.apache.pekko.actor.ExtendedActorSystem;

/**
 * Writes and reads {@link FailoverMessage}s. Its format may only grow. Earlier releases have used
 * the manifests X1, S1 and s1.
 */
final class FailoverSerializer extends WireSerializer {
  FailoverSerializer(ExtendedActorSystem system) {
    super(system, "fail-over protocol", List.of(whole("A1", Ask.class), whole("r1", Report.class)));
  }

  private static <M> WireMessage<M, M> whole(String manifest, Class<M> type) {
    return new WireMessage<>(manifest, type, type, sent -> sent, body -> body);
  }
}

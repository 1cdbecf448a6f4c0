// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.hints;

import io.holdfast.internal.serialization.WireMessage;
import io.holdfast.internal.serialization.WireSerializer;
import java.util.List;
import org.apache.pekko.actor.ExtendedActorSystem;

/**
 * Writes {@link LogHint}s to the network, and reads them. Its format may only grow, like that of
 * the stream protocol: the test has the bytes.
 */
public final class LogHintSerializer extends WireSerializer {
  LogHintSerializer(ExtendedActorSystem system) {
    super(
        system,
        "notifications about logs",
        List.of(new WireMessage<>("L1", LogHint.class, LogHint.class, hint -> hint, hint -> hint)));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import io.holdfast.cli.common.LocalNode;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.subscription.operations.ParkedChoice;
import java.time.Instant;
import java.util.List;

/** A parked event, for people and other programs. */
record ParkedReport(
    String subscription,
    int instance,
    String stream,
    long version,
    int attempts,
    Instant parkedAt,
    String error) {
  static ParkedReport of(String subscription, ParkedEvent event) {
    return new ParkedReport(
        subscription,
        event.instance(),
        event.streamId(),
        event.version(),
        event.attempts(),
        event.parkedAt(),
        event.error());
  }

  /** All events that a subscription has parked. */
  static List<ParkedEvent> read(LocalNode node, String subscription) {
    return Operations.get(node.operations().parked(subscription, ParkedChoice.ALL));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.hints;

import java.util.UUID;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;

/**
 * Says that rows of a writer's log have become final. {@link LogHintSerializer} is bound to this
 * type.
 *
 * @param end the position after the row that made them final
 */
public record LogHint(UUID writer, long end) implements DeadLetterSuppression {
  /**
   * The key under which the nodes of a cluster find those that want notifications. Nodes without
   * readers, and nodes of builds without notifications, are not found.
   */
  public static ServiceKey<LogHint> receivers(String keyspace) {
    return ServiceKey.create(LogHint.class, "holdfast-log-hints-" + keyspace);
  }
}

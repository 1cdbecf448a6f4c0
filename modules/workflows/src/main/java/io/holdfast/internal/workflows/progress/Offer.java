// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.progress;

import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.internal.workflows.process.ProcessDecider;

/**
 * An event is about to be given to a process. An offer does not say that the step exists, but only
 * where to look for it.
 *
 * @param inputId the step has it in its command id
 * @param afterVersion the step follows this version of the process
 */
public record Offer(
    String streamId, long version, String inputId, String processId, long afterVersion) {
  public static Offer of(StreamDomainEvent<?> event, String processId, long afterVersion) {
    return new Offer(event.streamId(), event.version(), idOf(event), processId, afterVersion);
  }

  public static String idOf(StreamDomainEvent<?> event) {
    return ProcessDecider.idOf(event.streamId(), event.version(), event.id());
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

/**
 * Thrown by the defaults of {@link StreamDecider#evolveErased} and {@link
 * StreamDecider#stateAfterDeletion}, and by those of a {@link DecisionModel}. The fold catches it,
 * and adds the stream and the event.
 */
final class NotAcceptedException extends UnsupportedOperationException {
  private static final long serialVersionUID = 1L;

  private NotAcceptedException(String message) {
    super(message);
  }

  static NotAcceptedException erased(String way) {
    return new NotAcceptedException(
        "it was erased and has no redacted form, so the state is unknown; to do without it, "
            + way);
  }

  static NotAcceptedException truncated(String way) {
    return new NotAcceptedException("keep an event that restates the state, and then " + way);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.internal.workflows.process.LostCommand;

/** Something to which a process reacts. Only tests need to create one; see {@link #event}. */
public sealed interface Input {
  /**
   * An event of an entity.
   *
   * @param entityId the part of its stream's id after the {@code |}, or the whole id if it has none
   */
  record Event(String entityType, String entityId, Object payload) implements Input {
    public Event {
      requireNonNull(entityType, "entityType");
      requireNonNull(entityId, "entityId");
      requireNonNull(payload, "payload");
    }
  }

  /** A message that the process has {@linkplain Step#schedule scheduled} is due. */
  record Deadline(Object payload) implements Input {
    public Deadline {
      requireNonNull(payload, "payload");
    }
  }

  /**
   * A decider has refused a command that the process has {@linkplain Step#send sent}.
   *
   * @param target the entity to which it was sent
   */
  record Refusal<C>(String target, C payload, CommandRefusedException reason) implements Input {
    public Refusal {
      requireNonNull(target, "target");
      requireNonNull(payload, "payload");
      requireNonNull(reason, "reason");
    }

    /** Whether the command was erased before it was sent, and has no redacted form. */
    public boolean isErased() {
      return payload instanceof LostCommand;
    }

    /**
     * The command.
     *
     * @throws IllegalStateException if it {@link #isErased}
     */
    @Override
    public C payload() {
      if (isErased()) {
        throw new IllegalStateException(
            "onRefused asks for a %s that is erased, and has no redacted form; check Refusal.isErased(), and compensate from the process's state"
                .formatted(commandClass().getName()));
      }
      return payload;
    }

    Class<?> commandClass() {
      return payload instanceof LostCommand lost ? lost.type() : payload.getClass();
    }
  }

  /** The event, the message of the deadline, or the command. */
  Object payload();

  /** An event of an entity, such as {@code event("Order", "17", paid)}. */
  static Event event(String entityType, String entityId, Object payload) {
    return new Event(entityType, entityId, payload);
  }

  /**
   * A decider has accepted a command that the process has {@linkplain Step#send sent}. This is an
   * event of the target with an empty entity type, whose payload is the command.
   */
  static Event accepted(String target, Object command) {
    return new Event("", target, command);
  }
}

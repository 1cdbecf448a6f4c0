// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.queue;

import io.holdfast.internal.workflows.process.StoredMessage;
import io.holdfast.internal.workflows.process.VirtualTime;
import io.holdfast.internal.workflows.timers.Attempts;
import io.holdfast.internal.workflows.timers.TimingWheel;
import io.holdfast.workflows.WaitingEvent;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Tells people what the waiting events of a process wait for, by the rules of {@link QueueRun}. */
public final class WaitReasons {
  private static final String PARKED =
      ", which has failed and is parked or retried; see the parked events of the manager's subscription";

  private final List<StoredMessage> commands;
  private final Optional<StoredMessage> firstTimed;
  private final Optional<StoredMessage> failedInput;
  private final Attempts attempts;

  private WaitReasons(List<StoredMessage> open, Attempts attempts) {
    this.commands = open.stream().filter(it -> it.due().isEmpty() && !it.isWaitingInput()).toList();
    this.firstTimed =
        open.stream()
            .filter(it -> it.due().isPresent())
            .min(Comparator.comparing(it -> it.due().orElseThrow()));
    this.failedInput =
        open.stream().filter(it -> it.isWaitingInput() && it.failedAt() > 0).findFirst();
    this.attempts = attempts;
  }

  /**
   * Describes the waiting events among some messages.
   *
   * @param open the process's messages to come and its waiting events, oldest first
   * @param attempts is read only if it is needed
   */
  public static CompletionStage<List<WaitingEvent>> of(
      List<StoredMessage> open, Attempts attempts) {
    List<StoredMessage> waiting = open.stream().filter(StoredMessage::isWaitingInput).toList();
    WaitReasons reasons = new WaitReasons(open, attempts);
    boolean needsAttempts = !waiting.isEmpty() && reasons.firstTimed.isPresent();
    return attempts
        .read(needsAttempts ? List.of(TimingWheel.NEAR) : List.of())
        .thenApply(done -> waiting.stream().map(reasons::describe).toList());
  }

  private WaitingEvent describe(StoredMessage waiting) {
    InputNote note = InputNote.of(waiting);
    long time = waiting.inputMillis().orElseThrow();
    String reason =
        failedInput
            .map(it -> it.id().equals(waiting.id()) ? "its own step" + PARKED : input(it))
            .or(() ->
                commands.stream()
                    .filter(it -> it.failedAt() > 0)
                    .findFirst()
                    .map(it -> name(it) + PARKED))
            .or(() ->
                firstTimed
                    .filter(it -> it.due().orElseThrow().toEpochMilli() < time)
                    .map(this::timed))
            .or(() ->
                commands.stream()
                    .filter(it -> VirtualTime.precedes(it, time))
                    .findFirst()
                    .map(it -> "the answer to " + name(it)))
            .orElse("earlier messages of its process");
    return new WaitingEvent(
        note.streamId(), note.version(), waiting.envelope().recordedAt(), reason);
  }

  private static String input(StoredMessage failed) {
    InputNote note = InputNote.of(failed);
    return "the step for event %s of stream '%s'".formatted(note.version(), note.streamId())
        + PARKED;
  }

  private String timed(StoredMessage message) {
    Instant due = message.due().orElseThrow();
    return "%s of %s, which %s"
        .formatted(
            name(message),
            due,
            attempts
                .of(message.processId(), message.envelope().version(), due)
                .flatMap(Attempts.Attempt::error)
                .map(error -> "has failed and is retried: " + error)
                .orElse("has not fired yet"));
  }

  private static String name(StoredMessage message) {
    String type = message.parts().isEmpty() ? "" : " " + message.parts().get(0).type();
    return message
        .target()
        .map(id -> "command%s to '%s'".formatted(type, id))
        .orElse("deadline" + type);
  }
}

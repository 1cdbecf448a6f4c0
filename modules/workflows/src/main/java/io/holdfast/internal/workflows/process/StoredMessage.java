// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.process;

import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.internal.workflows.common.Memos;
import io.holdfast.internal.workflows.common.StageFailures;
import io.holdfast.workflows.Message;
import io.holdfast.workflows.WorkflowEvent.ProcessCommandQueued;
import io.holdfast.workflows.WorkflowEvent.ProcessDeadlineSet;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A command or a deadline in the stream of a process.
 *
 * @param envelope the {@link ProcessCommandQueued} or {@link ProcessDeadlineSet} that follows the
 *     message, and says when and where it goes
 * @param parts the message, unless it is deleted, or an upcaster drops or splits it
 * @param failedAt the version of the first memo that says that the command has failed; 0 if none
 * @param lastAnswer the process's latest answer, if it was read along with the message
 * @param start of the delivery, once that has begun
 */
public record StoredMessage(
    String processId,
    StreamDomainEvent<?> envelope,
    List<StreamDomainEvent<?>> parts,
    long failedAt,
    Optional<StreamDomainEvent<?>> lastAnswer,
    Optional<VirtualTime.Start> start) {
  /** The entry of the metadata that marks a repeated envelope as the memo of a failure. */
  static final String FAILED = "failedCommand";

  /** The memo for one of the {@code WaitingInputs} also has this entry. */
  static final String FAILED_INPUT = "failedInput";

  /** The entry of the metadata that has the time of a step for an event. */
  static final String INPUT_TIME = "inputMillis";

  public StoredMessage(
      String processId,
      StreamDomainEvent<?> envelope,
      List<StreamDomainEvent<?>> parts,
      long failedAt) {
    this(processId, envelope, parts, failedAt, Optional.empty(), Optional.empty());
  }

  StoredMessage after(Optional<StreamDomainEvent<?>> answer) {
    return new StoredMessage(processId, envelope, parts, failedAt, answer, start);
  }

  StoredMessage withStart(VirtualTime.Start begun) {
    return new StoredMessage(processId, envelope, parts, failedAt, lastAnswer, Optional.of(begun));
  }

  /** Empty unless the payload is an envelope. */
  public static Optional<String> idIn(Object payload) {
    if (payload instanceof ProcessDeadlineSet set) {
      return Optional.of(set.id());
    }
    return payload instanceof ProcessCommandQueued it ? Optional.of(it.id()) : Optional.empty();
  }

  public static boolean isMemoOfFailure(StreamDomainEvent<?> event) {
    return event.payload() instanceof ProcessCommandQueued
        && Memos.string(event, FAILED).isPresent();
  }

  /**
   * Release 37a8bd50 fails at each waiting input, so its memo does not show that the input has had
   * its turn.
   */
  public static boolean isFailureInTurn(StreamDomainEvent<?> memo) {
    return !memo.payloadAs(ProcessCommandQueued.class).target().isEmpty()
        || Memos.string(memo, FAILED_INPUT).isPresent();
  }

  public String id() {
    return idIn(envelope.payload()).orElseThrow();
  }

  /** Empty if the process itself gets it. */
  public Optional<String> target() {
    return envelope.payload() instanceof ProcessDeadlineSet set
        ? Optional.of(set.target()).filter(id -> !id.isEmpty())
        : Optional.of(envelope.payloadAs(ProcessCommandQueued.class).target());
  }

  /** Whether it is one of the {@code WaitingInputs}. */
  public boolean isWaitingInput() {
    return envelope.payload() instanceof ProcessCommandQueued queued && queued.target().isEmpty();
  }

  public Optional<Instant> due() {
    return envelope.payload() instanceof ProcessDeadlineSet set
        ? Optional.of(Instant.ofEpochMilli(set.dueMillis()))
        : Optional.empty();
  }

  /** When the event that has caused it was recorded; empty if a deadline or an answer has. */
  public Optional<Long> inputMillis() {
    return inputMillisOf(envelope);
  }

  /** The same for any event of a process. */
  public static Optional<Long> inputMillisOf(StreamDomainEvent<?> stored) {
    return Memos.number(stored, INPUT_TIME);
  }

  /** Whether the step of an answer has declared it, and not that of an event or a deadline. */
  public boolean followsAnswer() {
    return inputMillis().isEmpty()
        && envelope.tags().stream().noneMatch(tag -> tag.startsWith(ProcessStreams.STEP_TAG));
  }

  /** Whether there is nothing to deliver. */
  public boolean isGone() {
    return parts.isEmpty() || parts.get(0).payload() instanceof ErasedPayload;
  }

  public StreamDomainEvent<?> event() {
    if (parts.size() > 1) {
      throw new IllegalStateException(
          "an upcaster has split message %s of stream '%s' into %s parts; a message must stay one, so convert or drop it"
              .formatted(envelope.version() - 1, envelope.streamId(), parts.size()));
    }
    return parts.get(0);
  }

  public Message toMessage() {
    return new Message(parts.get(0).payload(), target(), due());
  }

  /** The metadata of all that follows from it. */
  public EventMetadata metadata() {
    return withTiming(untimedMetadata());
  }

  /** The same without the entries of {@link VirtualTime}. */
  public EventMetadata untimedMetadata() {
    return ProcessStreams.causedBy(parts.isEmpty() ? envelope : parts.get(0));
  }

  public EventMetadata withTiming(EventMetadata metadata) {
    return start.map(it -> it.addTo(metadata)).orElse(metadata);
  }

  /** A message with a subject has personal data, which the text of a failure might quote. */
  public <T> CompletionStage<T> withheld(Supplier<CompletionStage<T>> delivery) {
    return event().subject() == null ? delivery.get() : StageFailures.withheld(delivery);
  }
}

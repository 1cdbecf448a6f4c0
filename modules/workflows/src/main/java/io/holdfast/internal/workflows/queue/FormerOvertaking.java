// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.queue;

import static io.holdfast.internal.workflows.common.WarningSummary.LOG;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.internal.workflows.common.Reads;
import io.holdfast.internal.workflows.process.ProcessState;
import io.holdfast.internal.workflows.process.StoredMessage;
import io.holdfast.workflows.WorkflowEvent.DeadlineQueued;
import io.holdfast.workflows.WorkflowEvent.ProcessCommandAnswered;
import io.holdfast.workflows.WorkflowEvent.ProcessDeadlineSet;
import io.holdfast.workflows.WorkflowEvent.ProcessEnded;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Names a failing deadline that is never delivered. Releases up to 667276215 let later inputs
 * overtake it, and these may have ended its process. Use an instance once.
 */
final class FormerOvertaking {
  private final DeadlineQueued entry;
  private final Set<String> laterDeadlines = new HashSet<>();
  private boolean hasEnded;
  private boolean isOvertaken;

  FormerOvertaking(DeadlineQueued entry) {
    this.entry = entry;
  }

  /** Call this for an entry that has nothing to deliver. A deleted process cannot be checked. */
  CompletionStage<Void> warnIfDropped(TypedStreams<Object> processes, ProcessState<?> state) {
    boolean isDeleted = state.firstVersion() > entry.version();
    boolean isDropped =
        state.droppedDeadlines().anyMatch(it -> it.dueMillis() == entry.dueMillis());
    if (entry.failures() == 0 || !(isDeleted || isDropped)) {
      return completedFuture(null);
    }

    String stream = processes.streamId(entry.processId());
    return Reads.pages(processes.store(), stream, ReadStreamOptions.all(), this::goesOn)
        .thenRun(() -> {
          if (isDeleted || isOvertaken) {
            LOG.warn(
                "The deadline of process '{}' of '{}' for {} has failed, and is never delivered, because"
                    + " the process has ended or is deleted. If it was still owed, make up for it by hand",
                entry.processId(),
                processes.entityType(),
                Instant.ofEpochMilli(entry.dueMillis()));
          }
        });
  }

  private boolean goesOn(ReadStreamResult page) {
    page.events().forEach(this::add);
    return !isOvertaken;
  }

  private void add(StreamDomainEvent<?> event) {
    boolean isDeclaredLater = event.version() > entry.version();
    if (event.payload() instanceof ProcessDeadlineSet set
        && set.target().isEmpty()
        && (set.dueMillis() > entry.dueMillis()
            || (set.dueMillis() == entry.dueMillis() && isDeclaredLater))) {
      laterDeadlines.add(set.id());
    }

    boolean isStepOfLaterEvent =
        isDeclaredLater
            && !hasEnded
            && InputNote.in(event).isEmpty()
            && StoredMessage.inputMillisOf(event).orElse(0L) > entry.dueMillis();
    isOvertaken |=
        isStepOfLaterEvent
            || (event.payload() instanceof ProcessCommandAnswered answer
                && laterDeadlines.contains(answer.id()));
    hasEnded |=
        event.payload() instanceof ProcessEnded
            || event.payload().equals(ProcessState.END_WHEN_ANSWERED);
  }
}

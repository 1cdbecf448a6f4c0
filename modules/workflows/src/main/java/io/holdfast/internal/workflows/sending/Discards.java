// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.sending;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.subscription.DiscardMeaning;
import io.holdfast.internal.workflows.common.Host;
import io.holdfast.internal.workflows.common.Reads;
import io.holdfast.internal.workflows.process.StoredMessage;
import io.holdfast.internal.workflows.progress.FormerMarks;
import io.holdfast.internal.workflows.progress.ProgressLog;
import io.holdfast.internal.workflows.timers.TimingWheel;
import io.holdfast.workflows.WorkflowEvent.DeadlineQueued;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Finds out what an operator has meant by discarding a parked command, and keeps the rest of its
 * process alive. Thread-safe.
 *
 * <p>A discard stores its meaning. Earlier releases stored none, and differed: up to a2bd545d a
 * discard meant <em>never mind</em>, and in 37a8bd50 <em>refused</em>. Only the latter wrote the
 * {@link ProgressLog}, whose positions list the parked events. So a command that no position lists
 * was discarded before that release ran.
 */
public record Discards(
    Host host,
    FormerMarks start,
    ProgressLog log,
    TimingWheel wheel,
    Function<StreamDomainEvent<?>, Optional<DeadlineQueued>> entryFor) {
  /**
   * The process's later events were parked behind the command, and may be discarded with it. So the
   * subscription may never send their commands, or add their deadlines to the wheel. A second entry
   * does no harm.
   */
  CompletionStage<Void> addEntriesBehind(StoredMessage command, long memo) {
    return Reads.eachPage(
        wheel.store(),
        command.envelope().streamId(),
        ReadStreamOptions.all().fromVersion(memo + 1),
        page ->
            wheel
                .add(page.events().stream().map(entryFor).flatMap(Optional::stream).toList())
                .thenApply(added -> true));
  }

  /**
   * @param memo the version of the parked event, in the stream of the command's process
   */
  CompletionStage<DiscardMeaning> meaningOf(StoredMessage command, long memo) {
    return host.discardMeaningOf(command.envelope().streamId(), memo)
        .thenCompose(stored ->
            stored.isPresent()
                ? completedFuture(stored.get())
                : wasMeantAsRefusal(command, memo)
                    .thenApply(was -> was ? DiscardMeaning.REFUSED : DiscardMeaning.NEVER_MIND));
  }

  private CompletionStage<Boolean> wasMeantAsRefusal(StoredMessage command, long memo) {
    return start
        .marks()
        .thenCompose(marks -> {
          if (marks.predate(command.envelope())) { // 37a8bd50 did not compensate these, either.
            return completedFuture(false);
          }
          return marks.builds().isEmpty() // Then a2bd545d has never run this manager.
              ? completedFuture(true)
              : log.listsAsUnhandled(command.envelope().streamId(), memo);
        });
  }
}

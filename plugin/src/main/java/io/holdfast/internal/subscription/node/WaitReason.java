// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.node;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.subscription.builds.Selection;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Why an event is parked, or must be. A row stores only whether its event has failed. The other
 * reasons follow from the row's place in its stream, and from the builds that are awaited now.
 *
 * <p>For example, event 5 has {@link Failed}, and 6 is {@link Behind} it in the <em>queue</em> of
 * their stream. An operator discards 5. Now 6 is first, and has no reason to wait any more.
 *
 * <p>A stored reason would be outdated after each rollout, and nodes of earlier releases would not
 * write it.
 */
public sealed interface WaitReason {
  /** The text for people, in the event's row. */
  String text();

  /** The attempts in the event's row, whose sign encodes the reason; see {@link ParkedRows}. */
  default int storedAttempts() {
    return this instanceof Failed failed
        ? failed.attempts()
        : this instanceof Retried retried ? -retried.attempts() : 0;
  }

  /** Whether a queue moves on without an operator or a deployment, given its {@link #ofFirst}. */
  static boolean endsByItself(Optional<WaitReason> reason) {
    return reason.isEmpty() || reason.get() instanceof Retried;
  }

  /** The handler has failed at it too often. It waits for an operator. */
  record Failed(int attempts, String text) implements WaitReason {}

  /** The handler has failed at it, and it has attempts left. The instance has it replayed. */
  record Retried(int attempts, String text) implements WaitReason {}

  /** An earlier event of its stream is parked. */
  record Behind(long version) implements WaitReason {
    @Override
    public String text() {
      return "waits behind event %s of its stream".formatted(version);
    }
  }

  /** Only a newer build selects or knows it. That build is <em>awaited</em> after a rollback. */
  record NewerBuild(String text) implements WaitReason {}

  /**
   * The reason of a row that has no other before it. If there is none, the event is <em>due</em>:
   * its instance has it replayed without an operator.
   */
  static CompletionStage<Optional<WaitReason>> ofFirst(ParkedEvent row, Selection selection) {
    if (ParkedRows.isRetried(row)) {
      return completedFuture(Optional.of(new Retried(-row.attempts(), row.error())));
    }
    return row.attempts() > 0
        ? completedFuture(Optional.of(new Failed(row.attempts(), row.error())))
        : selection
            .hasDeferred(row)
            .thenApply(isNewer ->
                isNewer ? Optional.of(new NewerBuild(selection.reason())) : Optional.empty());
  }

  /** The queues that {@linkplain #endsByItself move on}. Without order, each row is a queue. */
  static CompletionStage<List<List<ParkedEvent>>> dueQueues(
      List<ParkedEvent> rows, boolean keepsOrder, Selection selection) {
    Map<Object, List<ParkedEvent>> queues = new LinkedHashMap<>();
    for (ParkedEvent row : rows) {
      Object queueId = keepsOrder ? row.streamId() : row;
      queues.computeIfAbsent(queueId, id -> new ArrayList<>()).add(row);
    }
    List<List<ParkedEvent>> due = new ArrayList<>();
    return Stages.oneByOne(
            queues.values(),
            queue ->
                ofFirst(queue.get(0), selection)
                    .thenAccept(reason -> {
                      if (endsByItself(reason)) {
                        due.add(queue);
                      }
                    }))
        .thenApply(done -> due);
  }
}

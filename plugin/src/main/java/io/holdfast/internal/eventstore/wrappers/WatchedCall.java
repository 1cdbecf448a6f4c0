// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.wrappers;

import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ForwardingEventStore.Append;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.eventstore.AppendOutcomes;
import io.holdfast.internal.eventstore.AppendWatcher;
import io.holdfast.internal.eventstore.StoreView;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A call through a wrapper that may send without the {@code next} of {@code onAppend}, as a proxy
 * does. Thread-safe.
 *
 * <p>Each call has new objects as its conditions. Wrappers pass these on even if they change
 * threads or events, so their identity tells which append is the call's. The two subclasses cover
 * wrappers that replace them: one for commands, and one for direct calls.
 */
abstract class WatchedCall extends SentAppends {
  private static final Map<Identity, WatchedCall> BY_CONDITION = new ConcurrentHashMap<>();

  static {
    AppendWatcher.INSTALLED.set(new Arrivals());
  }

  final EventStore store;

  WatchedCall(EventStore store, AppendToStreams call) {
    super(call);
    this.store = store;
  }

  /** Whether the call may be stored, although the wrapper has refused it. Never fails. */
  abstract CompletionStage<Boolean> mayBeStored(RuntimeException refusal);

  /** Stops looking for the call's events in other appends. */
  abstract void end();

  /** Calls the wrapper, and verifies its answer. */
  CompletionStage<AppendAllOutcome> run(Append wrapper) {
    for (AppendBatchInput batch : call.batches()) {
      WatchedCall other = BY_CONDITION.put(new Identity(batch.expectedVersion()), this);
      assert other == null : "each call has its own conditions";
    }
    CompletionStage<AppendAllOutcome> answer;
    try {
      answer = wrapper.send(call).exceptionallyCompose(AppendOutcomes::refused);
    } catch (Throwable thrown) {
      forget();
      throw thrown;
    }
    return Stages.unwrapped(
        verified(answer, this::mayBeStored).whenComplete((done, failure) -> forget()));
  }

  private void forget() {
    end();
    call.batches().forEach(batch -> BY_CONDITION.remove(new Identity(batch.expectedVersion())));
  }

  /** The call of this kind that has any of the append's conditions. */
  static <T extends WatchedCall> @Nullable T find(AppendToStreams input, Class<T> kind) {
    for (AppendBatchInput batch : input.batches()) {
      WatchedCall found = BY_CONDITION.get(new Identity(batch.expectedVersion()));
      if (kind.isInstance(found)) {
        return kind.cast(found);
      }
    }
    return null;
  }

  private static final class Arrivals implements AppendWatcher {
    @Override
    public boolean isIdle() {
      return BY_CONDITION.isEmpty();
    }

    /** Another store's outcome may be that of a mirror, so it does not count as the call's. */
    @Override
    public CompletionStage<AppendAllOutcome> arrived(
        Object backend, AppendToStreams input, Append append) {
      UnrecognizedAppends command = find(input, UnrecognizedAppends.class);
      if (command != null && !StoreView.wrapsAnother(command.store, backend)) {
        return command.sendOwn(backend, input, append);
      }
      CopiedAppends direct = find(input, CopiedAppends.class);
      CompletionStage<AppendAllOutcome> outcome =
          direct != null && direct.includes(backend, input)
              ? direct.send(input, append, direct.store, backend)
              : append.send(input);
      CopiedAppends.arrived(backend, input, outcome);
      UnrecognizedAppends.arrived(input, outcome);
      return Stages.unwrapped(outcome); // A copy, because a wrapper may complete it.
    }
  }
}

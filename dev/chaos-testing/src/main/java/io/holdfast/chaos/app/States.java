// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.app;

import io.holdfast.chaos.history.Event;
import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Outcome;
import io.holdfast.chaos.history.Result;
import io.holdfast.internal.async.Stages;
import io.holdfast.journal.StaleRevisionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.query.DeletedDurableState;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.UpdatedDurableState;
import org.apache.pekko.persistence.query.typed.javadsl.DurableStateStoreBySliceQuery;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.exception.DeleteRevisionException;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.stream.javadsl.Source;

/** Operations of a history on the durable state store. */
final class States {
  private static final String PLUGIN = "holdfast.durable-state-store";

  private final DurableStateUpdateStore<String> store;
  private final DurableStateStoreBySliceQuery<String> queries;

  @SuppressWarnings("unchecked") // Pekko's registry takes raw classes
  States(ActorSystem<?> system) {
    DurableStateStoreRegistry registry = DurableStateStoreRegistry.get(system);
    this.store = registry.getDurableStateStoreFor(DurableStateUpdateStore.class, PLUGIN);
    this.queries = registry.getDurableStateStoreFor(DurableStateStoreBySliceQuery.class, PLUGIN);
  }

  /** Never fails. */
  CompletionStage<Outcome> perform(Operation.OnState operation) {
    if (operation instanceof Operation.PutState put) {
      CompletionStage<Done> write =
          put.value().isEmpty()
              ? store.deleteObject(put.stream(), put.revision())
              : store.upsertObject(put.stream(), put.revision(), put.value(), "");
      return write.handle((done, failure) ->
          failure == null ? Outcome.ok(new Result.Stored()) : failed(put, Stages.unwrap(failure)));
    }
    return store
        .getObject(operation.stream())
        .thenApply(
            found -> Outcome.ok(new Result.State(found.revision(), found.value().orElse(""))))
        .exceptionally(failure -> new Outcome.Unavailable(failure.toString()));
  }

  private static Outcome failed(Operation put, Throwable cause) {
    if (cause instanceof StaleRevisionException stale) {
      return new Outcome.Conflict(stale.storedRevision());
    }
    return cause instanceof DeleteRevisionException
        ? new Outcome.Conflict(-1)
        : NotebookHost.outcome(put, cause);
  }

  Source<DurableStateChange<String>, NotUsed> changes(Offset from) {
    return queries.changesBySlices("", 0, 1_023, from);
  }

  /** A change as a delivery has it. */
  static Reply.Item item(DurableStateChange<String> change) {
    return new Reply.Item(
        change.persistenceId(),
        change instanceof UpdatedDurableState<String> updated
            ? new Event(updated.revision(), updated.value())
            : new Event(((DeletedDurableState<String>) change).revision(), ""));
  }
}

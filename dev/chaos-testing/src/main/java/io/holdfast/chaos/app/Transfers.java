// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.app;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Outcome;
import io.holdfast.chaos.history.Result;
import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.EventStoreException;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Appends to several streams, whose events move amounts between them. */
final class Transfers {
  private static final String MOVED = "Moved";

  private Transfers() {}

  static CompletionStage<Outcome> append(EventStore store, DrawnIds ids, Operation.AppendAll all) {
    AppendToStreams input = new AppendToStreams(batches(all), checks(all));
    List<String> allIds = all.parts().stream().flatMap(part -> part.ids().stream()).toList();
    return ids.during(allIds, () -> store.tryAppendAll(input))
        .thenApply(outcome ->
            outcome instanceof AppendAllOutcome.Stored stored
                ? appended(all, stored.streams())
                : refused(outcome));
  }

  private static List<AppendBatchInput> batches(Operation.AppendAll all) {
    List<AppendBatchInput> batches = new ArrayList<>();
    for (Operation.Part part : all.parts()) {
      if (!part.ids().isEmpty()) {
        batches.add(
            AppendBatchInput.of(
                    part.stream(),
                    part.ids().stream()
                        .map(id -> DrawnIds.withId(NewEvent.of(MOVED, part.amount()), id))
                        .toList())
                .withExpectedVersion(StoreOperations.expected(part.expected())));
      }
    }
    return batches;
  }

  private static Map<String, ExpectedVersion> checks(Operation.AppendAll all) {
    Map<String, ExpectedVersion> checks = new HashMap<>();
    for (Operation.Part part : all.parts()) {
      if (part.ids().isEmpty()) {
        checks.put(part.stream(), StoreOperations.expected(part.expected()));
      }
    }
    return checks;
  }

  private static Outcome appended(
      Operation.AppendAll all, Map<String, AppendOutcome.Stored> streams) {
    List<Long> firsts = new ArrayList<>();
    boolean already = false;
    for (Operation.Part part : all.parts()) {
      AppendOutcome.Stored stored = streams.get(part.stream());
      firsts.add(stored == null ? 0 : stored.events().get(0).version());
      already |= stored instanceof AppendOutcome.AlreadyAppended;
    }
    return Outcome.ok(new Result.AppendedAll(firsts, already));
  }

  private static Outcome refused(AppendAllOutcome refused) {
    Map<String, Long> actualVersions = new HashMap<>();
    for (EventStoreException failure : refused.streamFailures()) {
      if (failure instanceof ConcurrencyException conflict) {
        actualVersions.put(conflict.streamId(), conflict.actualVersion());
      }
    }
    return actualVersions.isEmpty()
        ? StoreOperations.failed(refused.failure().orElseThrow())
        : new Outcome.Conflicts(actualVersions);
  }

  /** The sum of the amounts that the events of a stream have moved into it. */
  static CompletionStage<Outcome> balance(EventStore store, String stream) {
    return store
        .readStream(stream)
        .thenApply(read ->
            Outcome.ok(
                new Result.Balance(
                    read.events().stream()
                        .filter(event -> event.type().equals(MOVED))
                        .mapToLong(event -> ((JsonNode) event.payload()).longValue())
                        .sum())));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.StreamDomainEvent;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/**
 * One page of a manager's waiting deadlines, the earliest first. It reads the first entries of each
 * stream of the manager's timing wheel. An entry stays there for a while after it is done, so the
 * stream of its process is read, too.
 */
final class NextDeadlines {
  static final int MAX_SKIPPED = 1_000;

  private static final int PAGE = 50;
  private static final int ENTRIES_PER_SLOT = 500;
  private static final long BYTES_PER_SLOT = 256 << 10;
  private static final int PARALLEL_READS = 8;

  /** The slots of each ring. They are a part of the stored format. */
  private static final List<Integer> RINGS = List.of(32, 16, 16, 16, 16);

  private record Entry(long dueMillis, String processId, long version) {}

  private final ActorSystem<?> system;
  private final EventStore store;
  private final String manager;

  /** Only one stage at a time uses it. */
  private final NavigableMap<Entry, Integer> failures =
      new TreeMap<>(
          Comparator.comparingLong(Entry::dueMillis)
              .thenComparing(Entry::processId)
              .thenComparingLong(Entry::version));

  private volatile boolean isComplete = true;

  NextDeadlines(ActorSystem<?> system, EventStore store, String manager) {
    this.system = system;
    this.store = store;
    this.manager = manager;
  }

  CompletionStage<ObjectNode> page(int skipped) {
    List<String> slots = new ArrayList<>();
    for (int ring = 0; ring < RINGS.size(); ring++) {
      for (int slot = 0; slot < RINGS.get(ring); slot++) {
        slots.add("%s.deadlines|%s-%s".formatted(manager, ring, slot));
      }
    }
    return Source.from(slots)
        .mapAsyncUnordered(
            PARALLEL_READS,
            slot ->
                store.readStream(
                    slot, ReadStreamOptions.all().limit(ENTRIES_PER_SLOT), BYTES_PER_SLOT))
        .runForeach(this::add, system)
        .thenCompose(done -> StoredProcess.answeredSince(store, manager))
        .thenCompose(
            since ->
                Source.from(failures.keySet().stream().skip(skipped).limit(PAGE).toList())
                    .mapAsync(PARALLEL_READS, entry -> describe(entry, since))
                    .runWith(Sink.seq(), system))
        .thenApply(
            found -> {
              ObjectNode json = ApiJson.MAPPER.createObjectNode().put("complete", isComplete);
              json.putArray("deadlines").addAll(found.stream().flatMap(Optional::stream).toList());
              return json.put(
                  "next", failures.size() > skipped + PAGE ? (Integer) (skipped + PAGE) : null);
            });
  }

  private void add(ReadStreamResult slot) {
    boolean hasAll = slot.continueFrom().isEmpty();
    for (StreamDomainEvent<?> event : slot.events()) {
      JsonNode data = ShownPayloads.of(event).data();
      hasAll &= data.isObject();
      if (data.isObject()) {
        failures.merge(
            new Entry(
                data.path("dueMillis").asLong(),
                data.path("processId").asText(),
                data.path("version").asLong()),
            data.path("failures").asInt(),
            Math::max);
      }
      if (failures.size() > MAX_SKIPPED) {
        failures.pollLastEntry();
        hasAll = false;
      }
    }
    if (!hasAll) {
      isComplete = false;
    }
  }

  /** Empty if the deadline is done. A process that cannot be read does not hide the others. */
  private CompletionStage<Optional<ObjectNode>> describe(Entry entry, Instant answeredSince) {
    var unknown =
        new StoredProcess.Message(
            entry.version(), "", "", Instant.ofEpochMilli(entry.dueMillis()), null);
    return StoredProcess.read(store, manager, entry.processId(), answeredSince)
        .thenApply(
            process ->
                process.messages().stream()
                    .filter(
                        message ->
                            message.version() == entry.version() && message.refusal() == null)
                    .findFirst()
                    .or(() -> process.isComplete() ? Optional.empty() : Optional.of(unknown)))
        .exceptionallyCompose(
            failure ->
                Failures.isLasting(failure)
                    ? CompletableFuture.completedFuture(Optional.of(unknown))
                    : CompletableFuture.failedFuture(failure))
        .thenApply(
            open ->
                open.map(
                    message ->
                        message
                            .json()
                            .put("processId", entry.processId())
                            .put("failures", failures.get(entry))));
  }
}

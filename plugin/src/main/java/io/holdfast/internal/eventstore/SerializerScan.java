// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.EventStoreBuilder;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.UnreadableEventException;
import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.async.SharedThreads;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.eventstore.calls.Refusals;
import io.holdfast.internal.eventstore.codec.EventCodec;
import io.holdfast.internal.feed.search.SearchPage;
import io.holdfast.internal.feed.search.SearchQuery;
import io.holdfast.internal.query.StreamReader.VersionedEvent;
import io.holdfast.internal.query.ToolSystems;
import io.holdfast.internal.serialization.EncryptedForms;
import io.holdfast.internal.serialization.jackson3.Jackson3Trees;
import io.holdfast.internal.serialization.json.Jackson;
import io.holdfast.internal.serialization.json.RenamedFields;
import io.holdfast.serialization.EventData;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.slf4j.Logger;

/** One run of a {@code SerializerCheck}. It takes one page of all streams after the other. */
public final class SerializerScan {
  /** An event that cannot be read. */
  public record Example(
      String type,
      int schemaVersion,
      boolean lacksClass,
      String streamId,
      long version,
      String reason) {}

  /**
   * The unreadable events are counted by the first example of each kind, in the order of the kinds.
   */
  public record Result(long events, long skipped, Map<Example, Long> unreadable) {}

  private static final SearchQuery ALL =
      new SearchQuery(
          Instant.MIN, Instant.MAX, FeedFilter.all(), /* scans= */ true, /* cursor= */ null);

  private final StreamEventStore store;
  private final Logger progress;
  private final Set<String> knownTypes;

  private final Map<Example, Long> counts =
      new TreeMap<>(
          Comparator.comparing(Example::type)
              .thenComparingInt(Example::schemaVersion)
              .thenComparing(Example::lacksClass));

  private long events;
  private long skipped;
  private int percent;

  private SerializerScan(StreamEventStore store, Logger progress) {
    this.store = store;
    this.progress = progress;
    this.knownTypes = store.knownTypes().keySet();
  }

  public static CompletionStage<Result> run(
      Config config, Consumer<EventStoreBuilder> setup, Logger progress) {
    ActorSystem system = ToolSystems.startReadOnly(config);
    CompletionStage<Result> check =
        completedFuture(StoreBuilder.readOnly(Adapter.toTyped(system)))
            .thenCompose(builder -> {
              setup.accept(builder);
              return new SerializerScan((StreamEventStore) builder.start(), progress)
                  .checkFrom(ALL);
            });
    return Stages.translated(
        check
            .handle((done, failure) -> system.terminate())
            .thenCompose(ending -> Stages.on(SharedThreads.workers(), system.getWhenTerminated()))
            .thenCompose(ended -> check),
        failure -> Refusals.readFailure(Refusals.ALL_STREAMS, failure));
  }

  private CompletionStage<Result> checkFrom(SearchQuery query) {
    return store
        .backend()
        .stored()
        .search(query)
        .thenCompose(this::checkPage)
        .thenCompose(next ->
            next.isPresent()
                ? checkFrom(ALL.continueFrom(next.get()))
                : completedFuture(new Result(events, skipped, counts)));
  }

  private CompletionStage<Optional<String>> checkPage(
      SearchPage<Map.Entry<String, VersionedEvent>> page) {
    return store
        .codec()
        .toDecode(page.found().stream().map(Map.Entry::getValue).toList())
        .thenApply(ready -> {
          page.found().forEach(one -> check(ready, one.getKey(), one.getValue()));
          if (page.progress() * 100 >= percent + 1) {
            percent = (int) (page.progress() * 100);
            progress.info("Checked {} events, about {}% of the streams", events, percent);
          }
          return page.continueFrom();
        });
  }

  private void check(EventCodec ready, String streamId, VersionedEvent event) {
    events++;
    try {
      List<StreamDomainEvent<?>> parts =
          RenamedFields.suspecting(() -> ready.decode(streamId, event, /* offset= */ null));
      if (parts.stream().allMatch(part -> part.payload() instanceof ErasedPayload)) {
        skipped++;
      }
      parts.stream()
          .filter(this::lacksClass)
          .findFirst()
          .map(part ->
              "no class is registered as '%s'; register one under that name, or add an upcaster"
                  .formatted(part.type()))
          .ifPresent(reason -> count(streamId, event, /* lacksClass= */ true, reason));
    } catch (UnreadableEventException e) {
      count(
          streamId,
          event,
          /* lacksClass= */ false,
          String.valueOf(requireNonNull(e.getCause()).getMessage()));
    }
  }

  /** An application's own serializer need not name its types, so its objects count as classes. */
  private boolean lacksClass(StreamDomainEvent<?> event) {
    Object payload = event.payload();
    return !knownTypes.contains(event.type())
        && !event.type().startsWith("holdfast:") // Progress records of 37a8bd50 need no class.
        && (payload instanceof JsonNode
            || payload instanceof byte[]
            || (Jackson.THREE.isPresent() && Jackson3Trees.isTree(payload)));
  }

  private void count(String streamId, VersionedEvent event, boolean lacksClass, String reason) {
    EventData data = event.event().data();
    int schemaVersion = EncryptedForms.jsonVersion(data.payload());
    counts.merge(
        new Example(data.type(), schemaVersion, lacksClass, streamId, event.version(), reason),
        1L,
        Long::sum);
  }
}

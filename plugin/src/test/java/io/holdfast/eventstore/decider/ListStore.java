// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.supplyAsync;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendBatchResult;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ForwardingEventStore;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.entity.EventStoreSettings;
import io.holdfast.internal.entity.Streams;
import io.holdfast.internal.eventstore.StoreBuilder;
import io.holdfast.internal.eventstore.writing.AppendOutcomes;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The operations that a {@link CommandService} needs, over one stream in a list, with a rival who
 * may append before each append. Asynchronous; writes down the reads.
 */
final class ListStore {
  private final List<StreamDomainEvent<?>> events = new ArrayList<>();
  private final List<ReadStreamOptions> reads = new ArrayList<>();
  private final List<AppendBatchInput> appends = new ArrayList<>();
  private Runnable beforeAppend = () -> {};
  private @Nullable RuntimeException failure;
  private long firstVersion = 1;

  EventStore store() {
    // The service itself sends only empty appends there, which bring earlier events into the feed.
    InvocationHandler claims =
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "append" -> completedFuture(new StreamReply.Appended(0, 0));
              case "hasEnded" -> false;
              default ->
                  method.isDefault()
                      ? InvocationHandler.invokeDefault(proxy, method, arguments)
                      : completedFuture(null);
            };
    Streams streams =
        (Streams)
            Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Streams.class}, claims);
    var settings = EventStoreSettings.of(ConfigFactory.load());
    return new ForwardingEventStore(StoreBuilder.over(settings, clock -> streams).start()) {
      @Override
      public ForwardingEventStore withDelegate(EventStore view) {
        return this;
      }

      @Override
      public CompletionStage<ReadStreamResult> readStream(
          String streamId, ReadStreamOptions options, long pageBytes) {
        return supplyAsync(() -> read(options));
      }

      @Override
      public CompletionStage<AppendAllOutcome> onAppend(AppendToStreams input, Append next) {
        AppendBatchInput batch = input.batches().getFirst();
        return supplyAsync(() -> AppendOutcomes.stored(Map.of(batch.streamId(), write(batch))));
      }
    };
  }

  private synchronized ReadStreamResult read(ReadStreamOptions options) {
    reads.add(options);
    int from = (int) Math.max(options.fromVersion(), firstVersion) - 1;
    int to = Math.min(events.size(), from + options.limit().orElse(Integer.MAX_VALUE));
    return new ReadStreamResult(
        events.subList(from, to),
        to < events.size() ? OptionalLong.of(to + 1L) : OptionalLong.empty(),
        new StreamInfo("stream", events.size(), firstVersion, false, StreamMetadata.none(), 0),
        to);
  }

  private synchronized AppendBatchResult write(AppendBatchInput input) {
    appends.add(input);
    beforeAppend.run();
    if (failure != null) {
      throw failure;
    }
    int version = events.size();
    if (!input
        .expectedVersion()
        .equals(ExpectedVersion.exactly(version).withFirstVersion(firstVersion))) {
      throw new ConcurrencyException(input.streamId(), input.expectedVersion(), version, null);
    }
    input.events().forEach(event -> add(event.payload(), event.metadata()));
    return new AppendBatchResult(events.subList(version, events.size()), events.size());
  }

  synchronized void add(Object payload) {
    add(payload, EventMetadata.empty());
  }

  private void add(Object payload, EventMetadata metadata) {
    int version = events.size() + 1;
    String type = payload.getClass().getSimpleName();
    events.add(
        new StreamDomainEvent<>("id-" + version, "stream", type, version, 0, payload, metadata));
  }

  synchronized void deleteAll() {
    firstVersion = events.size() + 1L;
  }

  synchronized void beforeAppend(Runnable rival) {
    beforeAppend = rival;
  }

  synchronized void failAppends(RuntimeException exception) {
    failure = exception;
  }

  synchronized List<StreamDomainEvent<?>> events() {
    return List.copyOf(events);
  }

  synchronized List<ReadStreamOptions> reads() {
    return List.copyOf(reads);
  }

  synchronized int appends() {
    return appends.size();
  }
}

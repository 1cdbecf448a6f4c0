// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.job;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.holdfast.benchmarks.job.SlowHistory.Appended;
import io.holdfast.benchmarks.load.ClosedLoop;
import io.holdfast.benchmarks.load.StreamEvent;
import io.holdfast.benchmarks.load.WorkloadWriter;
import io.holdfast.benchmarks.subject.HoldfastJobStore;
import io.holdfast.benchmarks.subject.JobStore;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.feed.logs.LogQueries;
import io.holdfast.internal.feed.summary.Summarizer;
import io.holdfast.internal.fence.Batch;
import io.holdfast.internal.writerlog.BatchCopy;
import io.holdfast.internal.writerlog.CopyPlace;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.WriterList;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/** One ended and summarized writer log with one event per row. The streams have no owners. */
final class HoldfastSlowStore implements SlowStore {
  private static final long EPOCH = 1;
  private static final int COPIES_AT_ONCE = 100;

  private final UUID writer = CassandraStorage.newWriterId();
  private final EventSerializer serializer = JsonEventSerializer.of();
  private final List<BatchCopy> copies = new ArrayList<>();
  private final EventStore store;
  private final CassandraStorage storage;
  private final boolean hasMarkers;
  private long position = LogRow.FIRST_POSITION;
  private long settledTo = LogRow.FIRST_POSITION;

  /** With markers, an empty row follows each event, as when its writer has nothing else to do. */
  HoldfastSlowStore(JobStore node, boolean hasMarkers) {
    this.store = ((HoldfastJobStore) node).eventStore();
    this.storage = new CassandraStorage(node.system());
    this.hasMarkers = hasMarkers;
  }

  @Override
  public void fill(List<Appended> history) throws Exception {
    ClosedLoop.send(history.size(), WorkloadWriter.IN_FLIGHT, i -> insert(history.get(i)));
    sendCopies();
    await(insertRow(List.of(), Instant.now()));
    await(new Summarizer(storage, LogQueries.of(storage), Runnable::run).extend(writer, position));
    // Last, because the node would close a listed log that has no heartbeats.
    long number = await(new WriterList(storage).register(writer, Instant.now()));
    await(storage.retire(writer, number, position, Instant.now()));
  }

  private CompletionStage<?> insert(Appended one) {
    Batch<EventRow> batch = batchOf(one);
    LogEntry entry =
        new LogEntry(
            one.stream(), one.version(), one.version(), EPOCH, batch.eventTypes(), Set.of());
    ByteBuffer copy = storage.copyOf(batch, entry);
    if (copy != null) {
      entry = entry.copiedAt(new CopyPlace(writer, position));
      copies.add(new BatchCopy(entry, copy));
    }
    if (copies.size() == COPIES_AT_ONCE) {
      sendCopies();
    }
    List<CompletionStage<Void>> writes = new ArrayList<>();
    writes.add(storage.insert(batch, one.version(), EPOCH, writer, position));
    writes.add(insertRow(List.of(entry), one.time()));
    settledTo = position;
    if (hasMarkers) {
      writes.add(insertRow(List.of(), one.time().plusMillis(1)));
    }
    return Stages.all(writes);
  }

  private Batch<EventRow> batchOf(Appended one) {
    StreamEvent event = one.event();
    String metadata =
        event.userId() == null
            ? null
            : JsonNodeFactory.instance
                .objectNode()
                .put(EventMetadata.USER_ID, event.userId())
                .toString();
    EventData data =
        new EventData(
            UUID.randomUUID().toString(),
            event.type(),
            serializer.serialize(event.type(), event.payload()),
            metadata);
    EventRow row =
        new EventRow(
            one.stream(),
            one.version(),
            one.time().toEpochMilli(),
            "",
            "",
            Set.of(),
            new EventRow.StreamEvent(data),
            null);
    return new Batch<>(
        one.stream(), one.version(), one.version(), List.of(row), Set.of(event.type()), Set.of());
  }

  private CompletionStage<Void> insertRow(List<LogEntry> entries, Instant time) {
    LogRow row =
        new LogRow(position, entries, settledTo, Map.of(), Map.of(), List.of(), position, time);
    position++;
    return storage.with(tables -> tables.commitLog().insert(writer, row));
  }

  private void sendCopies() {
    storage.insertCopies(List.copyOf(copies));
    copies.clear();
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(10, TimeUnit.MINUTES);
  }

  @Override
  public Source<?, NotUsed> rareEvents() {
    return store.readAll(FeedFilter.all().eventType(SlowHistory.RARE), FeedOffset.beginning());
  }
}

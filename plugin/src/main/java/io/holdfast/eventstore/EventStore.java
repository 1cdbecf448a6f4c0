// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.eventstore.StoreBuilder;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Stores streams of events, with five core operations.
 *
 * <ul>
 *   <li>{@link #append} appends one event to a stream.
 *   <li>{@link #appendBatch} appends several events to a stream atomically.
 *   <li>{@link #readStream(String, ReadStreamOptions) readStream} reads a stream's events.
 *   <li>{@link #getStreamVersion(String) getStreamVersion} returns a stream's current version.
 *   <li>{@link #streamExists(String) streamExists} checks whether a stream has any events.
 * </ul>
 *
 * <p>The events of a stream have the versions 1, 2, 3, … without gaps. For optimistic concurrency,
 * an append can specify the version that it expects the stream to have.
 *
 * <p>All operations are asynchronous and never block the caller. Any number of threads and nodes
 * may use a stream at the same time. Readers see each append as a whole, and all readers see a
 * stream's appends in the same order. Stages complete on threads of the actor system while it runs:
 * do not block there.
 *
 * <p>An acknowledged append survives a crash of Cassandra nodes: by default, a start demands {@code
 * commitlog_sync: batch} or {@code group}.
 *
 * <p>A stage that fails does so with an {@link EventStoreException}. <em>Rejected</em> input is
 * detected before anything is written. A <em>conflict</em> is a {@link ConcurrencyException}. After
 * an {@link UnavailableException} nothing is stored; after an {@link UnknownOutcomeException} the
 * events may be stored. {@link WriteStatus} tells these cases apart. A null argument does not fail
 * the stage: the call itself throws a {@link NullPointerException} with the argument's name, even
 * if it returns a source.
 *
 * <p>Cancelling a stage, or completing it in another way, only ends the caller's wait. The
 * operation continues, and an append may still be stored. {@link #withTimeout} limits how long a
 * call may take.
 *
 * <pre>{@code
 * EventStore store = EventStore.of(system, OrderPlaced.class);
 * store.append(AppendEventInput.of("Order|17", new OrderPlaced("book", 2)).withExpectedVersion(0))
 *     .thenAccept(result -> log.info("Order|17 is at version {}", result.currentVersion()));
 * }</pre>
 *
 * <p>{@link #streams} gives shorter calls and typed events for the streams of one entity type.
 *
 * <p>To wrap a store, extend {@link ForwardingEventStore}. Command services, subscriptions and
 * workflows refuse any other implementation of this interface.
 */
public interface EventStore {
  /**
   * Appends one event. When the stage completes, the event is stored.
   *
   * @return fails with {@link ConcurrencyException} if the stream is not at the expected version;
   *     in that case, nothing is written
   */
  <T> CompletionStage<AppendResult<T>> append(AppendEventInput<T> input);

  /**
   * Appends all events in order in one atomic write, or none. An empty batch writes nothing: the
   * expected version is checked, and the result has the current version.
   *
   * @return fails with {@link ConcurrencyException} if the stream is not at the expected version;
   *     in that case, nothing is written
   */
  CompletionStage<AppendBatchResult> appendBatch(AppendBatchInput input);

  /**
   * Reads all events of a range, or as many as the limit in the options, in version order or in
   * reverse order. A stream that does not exist reads as empty.
   *
   * <p>If the limit ends the result, {@link ReadStreamResult#continueFrom} says where to go on. The
   * limit and {@code continueFrom} count stored events. The serializer may turn one stored event
   * into several or none (see {@link io.holdfast.serialization.Upcaster}).
   *
   * <p>By default, the read sees every append that was acknowledged before it began, by any node.
   * The options can request a weaker guarantee; see {@link ReadConsistency}.
   *
   * @return fails with a {@link RejectedException} if the events are larger than half of the node's
   *     memory for reads, {@code holdfast.cassandra.max-read-bytes}. Set a lower limit, or use
   *     {@link #streamEvents}. Fails with an {@link OverloadedException} if they do not fit beside
   *     those of other long reads
   */
  CompletionStage<ReadStreamResult> readStream(String streamId, ReadStreamOptions options);

  /**
   * Reads one page of a range, for a caller that continues at {@link ReadStreamResult#continueFrom}
   * and wants to limit memory use. A page also ends at {@code max-read-events} (10,000 by default)
   * and {@code max-read-bytes} in {@code holdfast.event-store}, even if the options have a higher
   * limit.
   *
   * @param pageBytes the size of events at which the page ends; at least 1. A single event may be
   *     larger
   */
  CompletionStage<ReadStreamResult> readStream(
      String streamId, ReadStreamOptions options, long pageBytes);

  /** Reads all events of a stream, like {@link #readStream(String, ReadStreamOptions)}. */
  default CompletionStage<ReadStreamResult> readStream(String streamId) {
    return readStream(streamId, ReadStreamOptions.all());
  }

  /**
   * The version of the stream's last event, even if that event is deleted; 0 if the stream never
   * had one.
   */
  CompletionStage<Long> getStreamVersion(String streamId, ReadConsistency consistency);

  /**
   * The version of the stream's last event, even if that event is deleted; 0 if the stream never
   * had one. Includes every append that was acknowledged before the call.
   */
  default CompletionStage<Long> getStreamVersion(String streamId) {
    return getStreamVersion(streamId, ReadConsistency.LINEARIZABLE);
  }

  /** Whether the stream has an event. */
  CompletionStage<Boolean> streamExists(String streamId, ReadConsistency consistency);

  /**
   * Whether the stream has an event. Includes every append that was acknowledged before the call.
   */
  default CompletionStage<Boolean> streamExists(String streamId) {
    return streamExists(streamId, ReadConsistency.LINEARIZABLE);
  }

  /**
   * Starts an event store with {@linkplain JsonEventSerializer#lossless lossless} JSON payloads,
   * random UUIDs and the system's clock. The actor system's node must be, or be about to become, a
   * member of a Pekko cluster. Every node that hosts streams must start an event store.
   *
   * @param eventTypes the types of the payloads; see {@link JsonEventSerializer#of}
   */
  static EventStore of(ActorSystem<?> system, Class<?>... eventTypes) {
    return builder(system).serializer(JsonEventSerializer.of(eventTypes)).start();
  }

  /** Configures an event store with your own serializer, id generator, clock or keyspace. */
  static EventStoreBuilder builder(ActorSystem<?> system) {
    return StoreBuilder.of(system);
  }

  /**
   * The streams of one entity type, such as all orders, with shorter calls and typed events.
   *
   * @param entityType the prefix of the stream ids, up to the {@code |}: {@code Order} for {@code
   *     Order|17}
   * @param eventType a type that all events of these streams have, such as a sealed interface
   */
  default <E> TypedStreams<E> streams(String entityType, Class<E> eventType) {
    return new TypedStreams<>(this, entityType, eventType);
  }

  /**
   * The same store with a timeout for each call: its stage completes within that time. If no answer
   * has come by then, reads fail with an {@link UnavailableException}. So do appends and changes
   * whose request was not sent yet; it is not sent later either. All others fail with an {@link
   * UnknownOutcomeException}, because the events may be stored.
   *
   * <p>Sources are not limited. The timeouts of the configuration still apply, so a longer limit
   * does not make an append retry for longer. The limit of a view replaces that of the store from
   * which it was made.
   *
   * <pre>{@code
   * store.withTimeout(Duration.ofMillis(500)).append(input)
   * }</pre>
   *
   * @param timeout must be positive
   */
  EventStore withTimeout(Duration timeout);

  /**
   * Completes when an append could succeed: this node is a member of the cluster, streams can be
   * reached, Cassandra answers, and its tables are correct. Waits for these conditions as long as
   * an append is tried ({@code holdfast.event-store.append-timeout}). Later failures are still
   * possible.
   *
   * <p>On a busy cluster, a first start can take longer. So the time begins again if this node has
   * created tables in it, unless the store is a view {@linkplain #withTimeout with a timeout}.
   *
   * @return fails with {@link UnavailableException} when that time has elapsed. Fails immediately
   *     if waiting would not help, because a setting is wrong or the actor system is shutting down.
   *     The message gives the reason
   */
  CompletionStage<Void> ready();

  /**
   * Appends one event like {@link #append}, but completes with an {@link AppendOutcome} instead of
   * failing. The stage fails only if something is wrong with the store itself.
   */
  CompletionStage<AppendOutcome> tryAppend(AppendEventInput<?> input);

  /**
   * Appends a batch like {@link #appendBatch}, but completes with an {@link AppendOutcome} instead
   * of failing. The stage fails only if something is wrong with the store itself.
   */
  CompletionStage<AppendOutcome> tryAppend(AppendBatchInput input);

  /**
   * Appends to several streams: all events are stored, or none. All streams meet their expected
   * versions at the same moment, and every linearizable read that begins after the stage has
   * completed sees all events. At most {@link AppendToStreams#MAX_STREAMS} streams, each once.
   *
   * <p>This is slower than appends to one stream, and the streams wait for each other. Use it where
   * a rule spans streams.
   *
   * @return for each stream with events, its stored events and their last version. Fails with
   *     {@link ConcurrencyException}, which names all streams that do not meet their conditions, if
   *     any does not; in that case, nothing is written
   */
  CompletionStage<Map<String, AppendBatchResult>> appendAll(AppendToStreams input);

  /**
   * Appends to several streams like {@link #appendAll}, but completes with an {@link
   * AppendAllOutcome} instead of failing. The stage fails only if something is wrong with the store
   * itself.
   */
  CompletionStage<AppendAllOutcome> tryAppendAll(AppendToStreams input);

  /**
   * Reads events like {@link #readStream}, but as a source with backpressure, for a range of any
   * size. Only a few pages are in memory at a time. The source ends at the version that the stream
   * had when the source was run. It can be run any number of times, and fails with an {@link
   * EventStoreException}.
   */
  Source<StreamDomainEvent<?>, NotUsed> streamEvents(String streamId, ReadStreamOptions options);

  /**
   * Reads the events of one stream starting at a version: first the stored events, then new ones as
   * they are appended. Each event is delivered exactly once, in order and without gaps. Events that
   * are deleted or no longer kept are left out.
   *
   * <p>The source has backpressure, and only a few pages are in memory at a time. It reads from
   * storage, so it does not matter on which node the stream lives, or whether the stream moves. The
   * source does not end. If storage fails, it resumes automatically when storage is available
   * again.
   *
   * <p>The source fails with an {@link EventStoreException} if the stream does not respond when the
   * source starts, if an event cannot be deserialized, or if it is {@linkplain DamagedDataException
   * damaged}. Subscribe again from the version after the last event that was handled.
   *
   * @param fromVersion the first version, from 1; may be higher than the stream's version
   */
  Source<StreamDomainEvent<?>, NotUsed> subscribeToStream(String streamId, long fromVersion);

  /**
   * Reads the events of all streams that match the filter, starting at an offset in the feed: first
   * the stored events, then new ones. Every acknowledged event is delivered, no matter when and by
   * which node it was written. A delivered event never disappears afterwards. The events of each
   * stream come in version order; there is no guaranteed order between events of different streams.
   * In the few cases that {@code docs/guide/feed.md} lists, an event may be delivered again.
   * Recognize an event by its stream and id, or by its stream, version and part. An id alone is
   * unique only within its stream.
   *
   * <p>The source has backpressure and uses bounded memory; subscribers of one node share the data
   * that they read. Deleted events are left out. Events beyond the limits in a stream's metadata
   * may be delivered until storage has deleted them. The source does not end. If storage fails, it
   * resumes automatically when storage is available again.
   *
   * <p>The source fails with an {@link EventStoreException} if it cannot begin: subscribe again
   * from the offset of the last event that was handled. It fails with an {@link
   * UnreadableEventException} if an event cannot be deserialized: subscribe from the offset in the
   * exception to continue without that event. It fails with a {@link DamagedDataException} at or
   * shortly before an event that is lost or was changed: subscribe again after the repair, or with
   * {@link FeedFilter#exceptStream}.
   *
   * <p>An offset of another store's feed is refused: the source fails with a {@link
   * RejectedException} whose cause is a {@link io.holdfast.feed.ForeignOffsetException}. If log
   * rows that the offset needs are deleted, the cause is an {@link
   * io.holdfast.feed.ExpiredOffsetException}. If {@code holdfast.journal.feed} is off, there is no
   * feed, and the source also fails with a {@link RejectedException}.
   */
  Source<FeedEvent, NotUsed> subscribeAll(FeedFilter filter, FeedOffset from);

  /**
   * Reads the feed like {@link #subscribeAll}, but ends. The source delivers at least all events
   * that were acknowledged before it was run. It fails with an {@link EventStoreException}, as
   * {@link #subscribeAll} does.
   */
  Source<FeedEvent, NotUsed> readAll(FeedFilter filter, FeedOffset from);

  /**
   * Resolves an offset to a fixed position in this store's feed. The offset of an event and {@link
   * FeedOffset#beginning} are returned unchanged. {@link FeedOffset#now}, {@link
   * FeedOffset#since(java.time.Instant)} and {@link FeedOffset#streamsFirst} are resolved, so that
   * all readers that begin at the result begin at the same position. Use this method to check an
   * offset before a subscription begins.
   *
   * @return fails with {@link RejectedException} if there is no feed, if the offset does not belong
   *     to this feed, or if log rows that it needs are deleted. In the last two cases, the cause is
   *     a {@link io.holdfast.feed.ForeignOffsetException} or an {@link
   *     io.holdfast.feed.ExpiredOffsetException}
   */
  CompletionStage<FeedOffset> findOffset(FeedOffset from);

  /**
   * Finds the time at which the latest events of the feed begin, for {@link
   * FeedOffset#since(Instant)}. It reads no event, and its cost does not grow with the number of
   * earlier events.
   *
   * <p>More events may follow that time, because many can be logged at once. Fewer may follow, even
   * none: deleted events count, and so does a whole batch if one of its events may match. The
   * search also ends after 10,000 batches of one writer, and where {@code feed.retention} has
   * deleted the log. To find earlier events, call again with the result as {@code before}.
   *
   * @param before only events that were logged earlier count; {@link Instant#MAX} for all
   * @param events how many events are wanted, 1 or more
   * @return empty if the feed has fewer such events: begin at {@link FeedOffset#beginning}. Fails
   *     like {@link #findOffset}
   */
  CompletionStage<Optional<Instant>> findLatest(FeedFilter filter, Instant before, int events);

  /**
   * Reads the event with the highest version. Empty if the stream does not exist, if the event is
   * no longer kept, or if an upcaster drops it.
   */
  CompletionStage<Optional<StreamDomainEvent<?>>> readLastEvent(
      String streamId, ReadConsistency consistency);

  /**
   * Reads the event with the highest version, including every append that was acknowledged before
   * the call.
   */
  default CompletionStage<Optional<StreamDomainEvent<?>>> readLastEvent(String streamId) {
    return readLastEvent(streamId, ReadConsistency.LINEARIZABLE);
  }

  /**
   * The versions of many streams by stream id, in the order given. Each version is correct on its
   * own, but together they are not a snapshot of one moment. Fails if one of the versions cannot be
   * determined.
   */
  CompletionStage<Map<String, Long>> getStreamVersions(
      Collection<String> streamIds, ReadConsistency consistency);

  /**
   * The versions of many streams by stream id. Includes every append that was acknowledged before
   * the call.
   */
  default CompletionStage<Map<String, Long>> getStreamVersions(Collection<String> streamIds) {
    return getStreamVersions(streamIds, ReadConsistency.LINEARIZABLE);
  }

  /** The stream's version, first version, closed flag and metadata. */
  CompletionStage<StreamInfo> getStreamInfo(String streamId, ReadConsistency consistency);

  /**
   * The stream's version, first version, closed flag and metadata. Includes every append and change
   * that was acknowledged before the call.
   */
  default CompletionStage<StreamInfo> getStreamInfo(String streamId) {
    return getStreamInfo(streamId, ReadConsistency.LINEARIZABLE);
  }

  /**
   * Saves a state derived from a stream's events. It replaces the snapshot of the same name and
   * schema version, unless that one has a higher version, and those of lower schema versions. When
   * an event that the state includes is deleted, the snapshot is deleted as well.
   *
   * <p>The store's serializer converts the state like the payload of an event, and may encrypt it.
   * The result can be up to 1 MiB.
   *
   * @return may fail at any time without harm, because a snapshot is only a copy
   */
  CompletionStage<Void> saveSnapshot(StreamSnapshot<?> snapshot);

  /**
   * Reads a snapshot whose state includes all events of a stream up to some version. Read the
   * events after {@link StreamSnapshot#version} to complete the state. If that read finds another
   * {@linkplain ReadStreamResult#stream first version}, events were deleted in the meantime, and
   * the snapshot is no longer valid.
   *
   * @param stream the stream, as {@link #getStreamInfo} or a read has returned it
   * @return empty if there is no such snapshot, or if the serializer cannot read it any more
   */
  CompletionStage<Optional<StreamSnapshot<?>>> readSnapshot(
      StreamInfo stream, String name, int schemaVersion);

  /**
   * Permanently deletes all events below a version. Repeating the call changes nothing. Deciders
   * then refuse the stream, unless they {@linkplain
   * io.holdfast.eventstore.decider.StreamDecider#stateAfterDeletion accept that}.
   *
   * @param beforeVersion the lowest version to keep, from 1. If it is higher than the stream's
   *     version, no event remains
   */
  CompletionStage<StreamInfo> truncateStream(String streamId, long beforeVersion);

  /**
   * Permanently deletes all events that the stream has at some point during the call. These include
   * every event that was acknowledged before the call. An event that is appended during the call
   * may remain. A stream without events no longer exists. If it is written again, its versions
   * continue where they were, and deciders begin anew.
   *
   * @return fails with {@link ConcurrencyException} if the stream does not meet the expected
   *     version
   */
  CompletionStage<StreamInfo> deleteStream(String streamId, ExpectedVersion expectedVersion);

  /**
   * Permanently closes the stream: every later append fails with {@link StreamClosedException}. The
   * events stay readable; they can be deleted before or after closing. A closed stream cannot be
   * opened again.
   *
   * @return fails with {@link ConcurrencyException} if the stream does not meet the expected
   *     version
   */
  CompletionStage<StreamInfo> closeStream(String streamId, ExpectedVersion expectedVersion);

  /**
   * Replaces the stream's metadata. The stream does not have to exist yet. If several calls run at
   * the same time, the metadata of one of them remains.
   *
   * @return the stream with its new metadata. Also fails with {@link UnknownOutcomeException} if an
   *     answer was lost and other calls have set the metadata since then
   */
  CompletionStage<StreamInfo> setStreamMetadata(String streamId, StreamMetadata metadata);

  /**
   * The people, or other subjects, whose data can be erased from all streams.
   *
   * @throws IllegalStateException if the store was started without {@link
   *     EventStoreBuilder#encryption}
   */
  Subjects subjects();

  /**
   * The serializer of the store's payloads, without the encryption for {@linkplain Subjects
   * subjects}. It is present for each store of Holdfast.
   */
  Optional<EventSerializer> serializer();
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kafka;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.internal.eventstore.codec.ActorPayloads;
import io.holdfast.internal.eventstore.codec.ContentReading;
import io.holdfast.internal.eventstore.codec.StoredPayload;
import io.holdfast.internal.eventstore.encryption.WithholdingSerializer;
import io.holdfast.internal.serialization.PayloadLayers;
import io.holdfast.internal.subscription.handler.ErasureHandling;
import io.holdfast.internal.subscription.handler.LedgerStore;
import io.holdfast.serialization.EventContent;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.SerializedPayload;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * Finds the stored contents of events that have come through a wrapper of the store. Thread-safe.
 *
 * <p>A wrapper may hide events or mask their fields, so it gets objects, as for any other reader.
 * It may also drop subjects. So each event is read again past the wrapper. The content is the
 * stored one, unless the wrapper has changed the payload.
 *
 * @param needsSubjects whether the subscription must see the subjects, to call back after erasures
 */
record WrappedEvents(
    ActorSystem<?> system,
    EventStore wrapper,
    EventSerializer serializer,
    ActorContents actors,
    boolean prefersRedacted,
    boolean needsSubjects) {
  private static final int READS_IN_FLIGHT = 16;

  /** An event, with the stream id that the wrapper shows. */
  private record Place(String streamId, long version, String id) {
    static Place of(String streamId, StreamDomainEvent<?> event) {
      return new Place(streamId, event.version(), event.id());
    }
  }

  /** Consecutive versions of a stream. */
  private record Run(String streamId, long from, long to) {}

  /** Reads the events. The result gives each of them the payload that {@link Records} needs. */
  UnaryOperator<StreamDomainEvent<?>> lookUp(List<FeedEvent> events) throws InterruptedException {
    List<Run> runs = runsOf(events);
    var stored = read(runs, /* redacted= */ false);
    var preferred = prefersRedacted ? read(runs, /* redacted= */ true) : stored;
    return event -> {
      Place place = Place.of(event.streamId(), event);
      return event.payload() instanceof ErasedPayload
          ? event
          : resolve(event, stored.get(place), preferred.get(place));
    };
  }

  private StreamDomainEvent<?> resolve(
      StreamDomainEvent<?> given,
      @Nullable StreamDomainEvent<?> stored,
      @Nullable StreamDomainEvent<?> preferred) {
    boolean isShownRedacted = given.metadata().entries().containsKey(EventMetadata.REDACTED);
    if (stored == null) { // It is deleted by now, or the wrapper has made it up.
      String subject = given.subject() == null ? subjectOfPayload(given) : given.subject();
      boolean mayHaveForm = prefersRedacted && subject != null && !isShownRedacted;
      return mayHaveForm ? withoutData(given, subject) : changed(given, write(given), subject);
    }
    String subject = stored.subject() == null ? given.subject() : stored.subject();
    if (!(stored.payload() instanceof StoredPayload original)) {
      return withoutData(given, subject);
    }
    boolean needsForm = preferred == null ? subject != null : preferred.isRedacted();
    EventContent shown = write(given);
    EventContent unchanged = write(stored.withPayload(requireNonNull(original.object())));
    if (preferred != null && shown.payload().means(unchanged.payload())) {
      EventMetadata metadata =
          needsForm ? given.metadata().with(EventMetadata.REDACTED, subject) : given.metadata();
      return copy(given, metadata, actors.resolve(preferred).payload(), subject);
    } else if (needsForm && !isShownRedacted) {
      // The wrapper's payload is not redacted, and the redacted form lacks the wrapper's changes.
      return withoutData(given, subject);
    }
    boolean isConfidential =
        original instanceof StoredPayload.OfStream it && it.content().confidential();
    return changed(given, isConfidential ? shown.asConfidential() : shown, subject);
  }

  private StreamDomainEvent<?> withoutData(StreamDomainEvent<?> given, @Nullable String subject) {
    return copy(given, given.metadata(), new ErasedPayload(requireNonNull(subject)), subject);
  }

  private StreamDomainEvent<?> changed(
      StreamDomainEvent<?> given, EventContent content, @Nullable String subject) {
    return copy(
        given, given.metadata(), new StoredPayload.OfStream(content, given.payload()), subject);
  }

  private EventContent write(StreamDomainEvent<?> event) {
    String type = event.type();
    if (serializer instanceof ActorPayloads) {
      return new EventContent(type, actors.write(type, event.payload()), /* confidential= */ false);
    }
    SerializedPayload stored = serializer.serialize(type, event.payload());
    return PayloadLayers.content(type, stored, serializer.unwrap(type, stored));
  }

  private @Nullable String subjectOfPayload(StreamDomainEvent<?> event) {
    return serializer instanceof WithholdingSerializer withSubjects
        ? withSubjects.subjectOf(event.type(), event.payload()).orElse(null)
        : null;
  }

  private StreamDomainEvent<?> copy(
      StreamDomainEvent<?> given,
      EventMetadata metadata,
      Object payload,
      @Nullable String subject) {
    var event =
        new StreamDomainEvent<>(
            given.id(),
            given.streamId(),
            given.type(),
            given.version(),
            given.timestamp(),
            payload,
            metadata,
            given.tags(),
            given.transactionId(),
            subject);
    if (needsSubjects
        && ErasureHandling.isInClear(event)
        && !Objects.equals(subject, given.subject())) {
      throw Records.unpublishable(
          "%s has lost its subject in %s, so its record could come after the announcement of its erasure; let the wrapper keep subjects"
              .formatted(Records.name(given), wrapper.getClass().getName()));
    }
    return event;
  }

  private static List<Run> runsOf(List<FeedEvent> events) {
    List<Run> runs = new ArrayList<>();
    Map<String, Run> open = new HashMap<>();
    for (FeedEvent next : events) {
      String stream = next.event().streamId();
      long version = next.event().version();
      Run run = open.put(stream, new Run(stream, version, version));
      if (run != null && (version == run.to || version == run.to + 1)) {
        open.put(stream, new Run(stream, run.from, version));
      } else if (run != null) {
        runs.add(run);
      }
    }
    runs.addAll(open.values());
    return runs;
  }

  private Map<Place, StreamDomainEvent<?>> read(List<Run> runs, boolean redacted)
      throws InterruptedException {
    ContentReading reading = new ContentReading(/* withObjects= */ true, redacted);
    Map<Place, StreamDomainEvent<?>> found = new ConcurrentHashMap<>();
    try {
      Source.from(runs)
          .flatMapMerge(
              READS_IN_FLIGHT,
              run ->
                  new Destination(wrapper, run.streamId)
                      .read(
                          reading, ReadStreamOptions.all().fromVersion(run.from).toVersion(run.to))
                      .map(event -> Map.entry(Place.of(run.streamId, event), event)))
          .runForeach(entry -> found.put(entry.getKey(), entry.getValue()), system)
          .toCompletableFuture()
          .get();
      return found;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RejectedException faultOfEvent) {
        throw faultOfEvent;
      }
      throw new LedgerStore.OutageException(
          "the stored events cannot be read: " + e.getCause(), null);
    }
  }
}

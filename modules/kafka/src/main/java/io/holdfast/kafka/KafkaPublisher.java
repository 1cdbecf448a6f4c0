// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kafka;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.DurableSubscriptionBuilder;
import io.holdfast.eventstore.tracing.TracingEventStore;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.internal.eventstore.codec.ContentReading;
import io.holdfast.internal.subscription.handler.ErasingHandler;
import io.holdfast.serialization.EventSerializer;
import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the events of a durable subscription to a topic. Each record is a CloudEvent in binary
 * mode. By default it has the event's stored content, decrypted and upcast, and the stream id as
 * its key. Immutable.
 *
 * <pre>{@code
 * KafkaPublisher.to("orders", URI.create("/shop"), Map.of("bootstrap.servers", "kafka:9092"))
 *     .start(store, DurableSubscription.named("orders-to-kafka"));
 * }</pre>
 *
 * <p>An event counts as handled when all in-sync replicas have it. After a failure it may be
 * published again, with the same {@code source} and {@code id}. A consumer that drops such
 * duplicates gets each stream in order.
 */
public final class KafkaPublisher {
  private static final int MAX_BATCH = 10_000;

  private final Map<String, Object> settings;
  private final Records records;
  private final boolean prefersRedacted;

  private KafkaPublisher(Map<String, Object> settings, Records records, boolean prefersRedacted) {
    this.settings = settings;
    this.records = records;
    this.prefersRedacted = prefersRedacted;
  }

  /**
   * A publisher for a topic. It does not connect until it has a record to send.
   *
   * @param source the attribute {@code source} of all records, such as {@code /shop/orders}. Give
   *     each store its own, and never change it: consumers use it to detect duplicates
   * @param producerSettings the settings of Kafka's producer, at least {@code bootstrap.servers}.
   *     Serializers are ignored
   * @throws IllegalArgumentException if the source is empty, if the topic's name or a setting is
   *     invalid, or if a setting could lose or reorder events, such as {@code acks=1}
   */
  public static KafkaPublisher to(String topic, URI source, Map<String, ?> producerSettings) {
    if (requireNonNull(source, "source").toString().isEmpty()) {
      throw new IllegalArgumentException("the source is empty; name the store, as in /shop/orders");
    }
    Records records =
        new Records(
            KafkaRecord.checkedTopic(topic),
            URI.create(source.toASCIIString()),
            EncryptedPayloads.REFUSE,
            null,
            Set.of());
    return new KafkaPublisher(
        ProducerSettings.complete(requireNonNull(producerSettings, "producerSettings")),
        records,
        /* prefersRedacted= */ false);
  }

  /**
   * Returns a copy with a function that turns each event into any number of records. Of the event's
   * metadata, they have only the trace context.
   *
   * <p>A record's id is derived from its event, topic, key and type, and from its position among
   * the event's records that share these. It therefore stays the same when the record is sent
   * again.
   *
   * @param function must be thread-safe, and return the same records for the same event. If it
   *     throws, the failure policy applies. The payload is an {@link
   *     io.holdfast.eventstore.ErasedPayload} if it is erased or {@linkplain
   *     EncryptedPayloads#LEAVE_OUT left out}
   */
  public KafkaPublisher records(Function<StreamDomainEvent<?>, List<KafkaRecord>> function) {
    return with(records.encrypted(), requireNonNull(function, "function"), records.erasureTopics());
  }

  /**
   * Returns a copy that handles encrypted payloads in the given way. The default is {@link
   * EncryptedPayloads#REFUSE}.
   */
  public KafkaPublisher encryptedPayloads(EncryptedPayloads encrypted) {
    return with(
        requireNonNull(encrypted, "encrypted"), records.contract(), records.erasureTopics());
  }

  /**
   * Returns a copy that publishes the {@linkplain
   * io.holdfast.eventstore.EventStoreBuilder#redaction redacted form} of an event even before the
   * erasure. {@link #encryptedPayloads} applies to the events that were stored without one.
   */
  public KafkaPublisher redactedForms() {
    return new KafkaPublisher(settings, records, /* prefersRedacted= */ true);
  }

  /**
   * Returns a copy that announces each erasure with a record of the type {@code
   * io.holdfast.subject.erased}. Each partition gets at least one after its last record with that
   * subject's data. The subscription's own {@code onErased} still runs. Starting the publisher
   * throws an {@link IllegalStateException} if the store has no encryption.
   *
   * @param otherTopics the topics, other than the publisher's own, to which {@link #records} sends
   *     personal data. An event whose data would go to any other topic cannot be published
   */
  public KafkaPublisher announceErasures(String... otherTopics) {
    Set<String> topics = new HashSet<>(Set.of(records.topic()));
    for (String topic : requireNonNull(otherTopics, "otherTopics")) {
      topics.add(KafkaRecord.checkedTopic(topic));
    }
    return with(records.encrypted(), records.contract(), Set.copyOf(topics));
  }

  private KafkaPublisher with(
      EncryptedPayloads encrypted,
      @Nullable Function<StreamDomainEvent<?>, List<KafkaRecord>> contract,
      Set<String> erasureTopics) {
    Records changed =
        new Records(records.topic(), records.source(), encrypted, contract, erasureTopics);
    return new KafkaPublisher(settings, changed, prefersRedacted);
  }

  /**
   * Starts the subscription on this node, as {@link
   * DurableSubscriptionBuilder#startInBatches(EventStore, int,
   * io.holdfast.eventstore.subscription.FeedBatchHandler) startInBatches} does. Its producers are
   * closed with the actor system, or when they have been idle for a few minutes.
   *
   * @param subscription has the name, the filter and the instances. Its failure policy applies to
   *     events that cannot be published, such as those that are too large. Under every policy, the
   *     publisher waits while Kafka is not available, and parks nothing for that reason
   * @throws IllegalArgumentException if the store has a wrapper that subscriptions refuse
   * @throws IllegalStateException if it would send the payloads of subjects {@linkplain
   *     EncryptedPayloads#SEND_IN_CLEAR in clear} without following their erasures
   */
  public DurableSubscription start(EventStore store, DurableSubscriptionBuilder subscription) {
    requireNonNull(subscription, "subscription");
    ActorSystem<?> system = Destination.systemOf(store);
    EventSerializer serializer = store.serializer().orElseThrow();
    boolean announces = !records.erasureTopics().isEmpty();
    boolean sendsInClear = records.encrypted() == EncryptedPayloads.SEND_IN_CLEAR;
    boolean needsSubjects = announces && sendsInClear;
    if (!sendsInClear) {
      subscription.keepsNoPersonalData();
    }
    Optional<EventStore> view = viewWithContents(store);
    ActorContents actors = new ActorContents(system);
    Publishing handler =
        new Publishing(
            records,
            actors,
            view.isPresent()
                ? null
                : new WrappedEvents(
                    system, store, serializer, actors, prefersRedacted, needsSubjects),
            new Sender(
                new Producers(system, settings),
                /* mayPark= */ subscription.failurePolicy().maxParked() > 0));
    return subscription.startInBatches(
        view.orElse(store),
        MAX_BATCH,
        announces ? new ErasingHandler(handler, handler::announceErasure) : handler);
  }

  /** Empty for a wrapper that may look at payloads, which is any but the one for tracing. */
  private Optional<EventStore> viewWithContents(EventStore store) {
    if (store instanceof TracingEventStore tracing) {
      return viewWithContents(tracing.delegate()).map(tracing::withDelegate);
    }
    return Destination.viewOf(
        store, new ContentReading(/* withObjects= */ records.contract() != null, prefersRedacted));
  }
}

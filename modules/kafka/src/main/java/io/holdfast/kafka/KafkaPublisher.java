// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kafka;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.DurableSubscriptionBuilder;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.serialization.EventSerializer;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Publishes the events of a durable subscription to a topic. Each record is a CloudEvent in binary
 * mode, with the attributes of {@link io.holdfast.eventstore.CloudEventWriter}, and with the stream
 * id as its key. Immutable.
 *
 * <pre>{@code
 * KafkaPublisher.to("orders", Map.of("bootstrap.servers", "kafka:9092"))
 *     .start(system, store, DurableSubscription.named("orders-to-kafka"));
 * }</pre>
 *
 * <p>An event counts as handled when all in-sync replicas have it. After a failure it may be
 * published again, with the same {@code source} and {@code id}. A consumer that drops such repeats
 * gets each stream in order.
 */
public final class KafkaPublisher {
  private static final int MAX_BATCH = 10_000;
  private static final Pattern TOPIC = Pattern.compile("(?!\\.\\.?$)[\\w.-]{1,249}");

  private final String topic;
  private final Map<String, Object> settings;
  private final FailurePolicy policy;
  private final EncryptedPayloads encrypted;

  private KafkaPublisher(
      String topic,
      Map<String, Object> settings,
      FailurePolicy policy,
      EncryptedPayloads encrypted) {
    this.topic = topic;
    this.settings = settings;
    this.policy = requireNonNull(policy, "policy");
    this.encrypted = requireNonNull(encrypted, "encrypted");
  }

  /**
   * A publisher for one topic. It connects to nothing before it has an event.
   *
   * @param producerSettings the settings of Kafka's producer, at least {@code bootstrap.servers}.
   *     Serializers are ignored
   * @throws IllegalArgumentException if the topic's name or a setting is invalid, or if a setting
   *     could lose or reorder events, such as {@code acks=1}
   */
  public static KafkaPublisher to(String topic, Map<String, ?> producerSettings) {
    if (!TOPIC.matcher(requireNonNull(topic, "topic")).matches()) {
      throw new IllegalArgumentException(
          "topic '%s': must have 1 to 249 ASCII letters, digits, '.', '_' or '-'".formatted(topic));
    }
    return new KafkaPublisher(
        topic,
        ProducerSettings.complete(requireNonNull(producerSettings, "producerSettings")),
        FailurePolicy.retryForever(),
        EncryptedPayloads.REFUSE);
  }

  /**
   * This publisher with a policy for events that cannot be published, such as those that are too
   * large. The default is {@link FailurePolicy#retryForever}. Under every policy, the publisher
   * waits while Kafka is not available, and parks nothing for that reason.
   */
  public KafkaPublisher onFailure(FailurePolicy policy) {
    return new KafkaPublisher(topic, settings, policy, encrypted);
  }

  /**
   * This publisher with a treatment of encrypted payloads. The default is {@link
   * EncryptedPayloads#REFUSE}.
   */
  public KafkaPublisher encryptedPayloads(EncryptedPayloads encrypted) {
    return new KafkaPublisher(topic, settings, policy, encrypted);
  }

  /**
   * Starts the subscription on this node, as {@link DurableSubscriptionBuilder#startInBatches}
   * does. Its producers are closed with the actor system, or when they are idle for some minutes.
   *
   * @param subscription has the name, the filter and the instances. This method replaces its
   *     failure policy with {@linkplain #onFailure that of the publisher}
   * @throws IllegalArgumentException if the store does not name its {@linkplain
   *     EventStore#serializer serializer}
   */
  public DurableSubscription start(
      ActorSystem<?> system, EventStore store, DurableSubscriptionBuilder subscription) {
    requireNonNull(system, "system");
    requireNonNull(subscription, "subscription");
    EventSerializer serializer =
        requireNonNull(store, "store")
            .serializer()
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "%s does not implement EventStore.serializer; add the method, or pass the store that it wraps"
                            .formatted(store.getClass().getName())));
    Sender sender =
        new Sender(
            topic,
            new Records(topic, serializer, encrypted),
            new Producers(system, settings),
            /* mayPark= */ policy.maxParked() > 0);
    return subscription.onFailure(policy).startInBatches(system, store, MAX_BATCH, sender);
  }
}

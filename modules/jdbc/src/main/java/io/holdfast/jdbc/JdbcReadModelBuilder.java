// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.DurableSubscriptionBuilder;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Configures one {@link JdbcReadModel}. Not thread-safe. */
public final class JdbcReadModelBuilder {
  private final DataSource dataSource;
  private final String name;
  private @Nullable DurableSubscriptionBuilder subscription;
  private FeedFilter filter = FeedFilter.all();
  private int batchSize = 1_000;
  private Optional<Duration> handlerTimeout = Optional.empty();
  private boolean createsTables = true;
  private Optional<JdbcHandler<String>> onErased = Optional.empty();
  private Optional<JdbcWork> onRebuild = Optional.empty();

  JdbcReadModelBuilder(DataSource dataSource, String name) {
    this.dataSource = dataSource;
    this.name = name;
    this.subscription = DurableSubscription.named(name).onFailure(FailurePolicy.retryForever());
  }

  /**
   * Selects events; by default all events of the streams. A new filter applies to earlier events
   * only after a rebuild.
   */
  public JdbcReadModelBuilder filter(FeedFilter filter) {
    this.filter = requireNonNull(filter, "filter");
    return this;
  }

  /** Sets where the read model begins the first time it runs; by default at the beginning. */
  public JdbcReadModelBuilder from(FeedOffset from) {
    subscription().from(from);
    return this;
  }

  /**
   * Sets how many transactions run at a time in the cluster; see {@link
   * DurableSubscriptionBuilder#instances}.
   */
  public JdbcReadModelBuilder instances(int instances) {
    subscription().instances(instances);
    return this;
  }

  /**
   * Sets the maximum number of events per transaction, 1–10,000; by default 1,000. No transaction
   * waits for more events.
   */
  public JdbcReadModelBuilder batchSize(int events) {
    this.batchSize = events;
    return this;
  }

  /**
   * Sets what happens when the handler keeps failing on an event; by default it is retried forever.
   *
   * @throws IllegalArgumentException if the policy does not keep the order of a stream
   */
  public JdbcReadModelBuilder onFailure(FailurePolicy policy) {
    if (!requireNonNull(policy, "policy").keepsOrder()) {
      throw new IllegalArgumentException(
          "read model '%s' needs each stream's events in order, which parkEvent() does not keep. Use retryForever() or parkStream()"
              .formatted(name));
    }
    subscription().onFailure(policy);
    return this;
  }

  /**
   * Sets how long a transaction may take; by default there is no limit. A longer one is cancelled
   * and retried with fewer events, and parks nothing. The lock timeout is half of this time, but at
   * most 5 seconds.
   */
  public JdbcReadModelBuilder handlerTimeout(Duration timeout) {
    subscription().handlerTimeout(timeout);
    handlerTimeout = Optional.of(timeout);
    return this;
  }

  /**
   * Sets whether the tables of {@link JdbcReadModel#schema} are created if a start or a rebuild
   * finds them missing, and altered if Holdfast itself created them with an unsuitable definition;
   * by default they are. Otherwise the read model waits for them. It also waits if a read model in
   * the database would continue from its offset without the rows of a missing table.
   */
  public JdbcReadModelBuilder createTables(boolean create) {
    this.createsTables = create;
    return this;
  }

  /**
   * Sets the callback that removes the data of an erased subject from the tables. It gets the
   * subject's id, after the last event of that subject that can take effect in plaintext. It must
   * be idempotent: each instance runs it for each subject, and may repeat it after a restore or a
   * rescale. The first start and each rebuild run it for all earlier erasures, possibly before the
   * subject's redacted events arrive; see {@link #skipEarlierErasures}. A failure is retried
   * indefinitely. {@link DurableSubscription#awaitCaughtUp} waits for it.
   *
   * <p>Starting the subscription throws an {@link IllegalStateException} if the store has no
   * encryption.
   */
  public JdbcReadModelBuilder onErased(JdbcHandler<String> callback) {
    this.onErased = Optional.of(requireNonNull(callback, "callback"));
    return this;
  }

  /**
   * Declares that an erasure leaves nothing to remove from the tables. On a store with encryption,
   * a read model starts only with this declaration or with {@link #onErased}.
   */
  public JdbcReadModelBuilder keepsNoPersonalData() {
    subscription().keepsNoPersonalData();
    return this;
  }

  /**
   * Sets how the tables are emptied when an operator rebuilds the read model with the tool or the
   * console. Without it, the operator must pause the read model and empty them.
   *
   * @param clear as for {@link JdbcReadModel#rebuild(FeedOffset, JdbcWork)}
   */
  public JdbcReadModelBuilder onRebuild(JdbcWork clear) {
    this.onRebuild = Optional.of(requireNonNull(clear, "clear"));
    return this;
  }

  /**
   * Declares that the tables have no personal data before the very first start; see {@link
   * DurableSubscriptionBuilder#skipEarlierErasures}. A rebuild from the beginning or from {@link
   * FeedOffset#streamsFirst} then repeats no finished erasure either. Do not set this if {@link
   * #onErased} writes anything that the redacted events would not.
   */
  public JdbcReadModelBuilder skipEarlierErasures() {
    subscription().skipEarlierErasures();
    return this;
  }

  /**
   * Defines a read model of one entity type. The handler does not get {@linkplain ErasedPayload
   * erased} events.
   */
  public <E> JdbcReadModel build(
      TypedStreams<E> streams, JdbcHandler<StreamDomainEvent<E>> handler) {
    return buildInBatches(streams, oneByOne(handler));
  }

  /**
   * Defines a read model of all streams that the filter selects. A payload may be an {@link
   * ErasedPayload}.
   */
  public JdbcReadModel build(EventStore store, JdbcHandler<StreamDomainEvent<?>> handler) {
    return buildInBatches(store, oneByOne(handler));
  }

  /**
   * Like {@link #build(TypedStreams, JdbcHandler)}, with a handler that gets several events at a
   * time, for {@code executeBatch}.
   */
  public <E> JdbcReadModel buildInBatches(
      TypedStreams<E> streams, JdbcHandler<List<StreamDomainEvent<E>>> handler) {
    requireNonNull(handler, "handler");
    return filter(filter.entityType(streams.entityType()))
        .define(
            streams.store(),
            streams.eventType(),
            (connection, events) -> {
              List<StreamDomainEvent<E>> typed =
                  events.stream()
                      .filter(event -> !(event.payload() instanceof ErasedPayload))
                      .map(streams::typed)
                      .toList();
              if (!typed.isEmpty()) {
                handler.handle(connection, typed);
              }
            });
  }

  /**
   * Like {@link #build(EventStore, JdbcHandler)}, with a handler that gets several events at a
   * time.
   */
  public JdbcReadModel buildInBatches(
      EventStore store, JdbcHandler<List<StreamDomainEvent<?>>> handler) {
    return define(store, Object.class, handler);
  }

  private JdbcReadModel define(
      EventStore store, Class<?> payloadType, JdbcHandler<List<StreamDomainEvent<?>>> handler) {
    Definition definition =
        new Definition(
            dataSource,
            name,
            createsTables,
            batchSize,
            handlerTimeout,
            subscription().filter(filter),
            requireNonNull(store, "store"),
            payloadType,
            requireNonNull(handler, "handler"),
            onErased,
            onRebuild);
    subscription = null;
    return new JdbcReadModel(definition);
  }

  private DurableSubscriptionBuilder subscription() {
    if (subscription == null) {
      throw new IllegalStateException(
          "read model '%s' is built already: use a new builder".formatted(name));
    }
    return subscription;
  }

  private static <T> JdbcHandler<List<T>> oneByOne(JdbcHandler<T> handler) {
    requireNonNull(handler, "handler");
    return (connection, events) -> {
      for (T event : events) {
        handler.handle(connection, event);
      }
    };
  }
}

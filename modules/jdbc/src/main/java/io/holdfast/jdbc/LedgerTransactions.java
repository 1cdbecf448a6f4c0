// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import static io.holdfast.internal.subscription.SubscriptionFailures.ALL_STREAMS;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedStage;

import io.holdfast.eventstore.Blocking;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.eventstore.subscription.FeedBatch;
import io.holdfast.eventstore.subscription.FeedBatch.OffsetChange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.subscription.Delivery;
import io.holdfast.internal.subscription.LedgerHandler;
import io.holdfast.internal.subscription.LocalSubscription;
import io.holdfast.internal.subscription.store.SubscriptionStore.Subscription;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/**
 * The transactions of a read model on one node. All methods block; a subscription has threads for
 * that. Thread-safe.
 */
final class LedgerTransactions implements LedgerHandler {
  private static final CompletionStage<Done> DONE = completedStage(Done.getInstance());

  private final Database database;
  private final JdbcHandler<List<StreamDomainEvent<?>>> handler;
  private volatile @Nullable LocalSubscription attached;

  LedgerTransactions(Database database, JdbcHandler<List<StreamDomainEvent<?>>> handler) {
    this.database = database;
    this.handler = handler;
  }

  @Override
  public void attach(LocalSubscription local) {
    attached = local;
  }

  /** Each event before the returned offset is in the database, parked, or discarded. */
  @Override
  public CompletionStage<Optional<String>> offset(int instance) throws Exception {
    Map<String, Long> parked = new HashMap<>();
    Optional<String> offset =
        database.transaction(
            ledger -> {
              parked.putAll(ledger.firstParked());
              return offsets(ledger).read(instance);
            });
    Subscription definition = local().definition();
    parked
        .keySet()
        .removeIf(stream -> InstanceSlices.instanceOf(stream, definition.instances()) != instance);
    if (!parked.isEmpty()) {
      Blocking.await(local().parked(definition).ofInstance(instance))
          .orElse(List.of())
          .forEach(event -> parked.remove(event.streamId(), event.version()));
    }
    for (String stream : parked.keySet()) {
      database.exclusively(ledger -> effects(ledger).settle(stream, Long.MAX_VALUE));
    }
    return completedStage(offset);
  }

  @Override
  public CompletionStage<?> handle(FeedBatch batch) throws Exception {
    if (batch.offset().isEmpty()) {
      return replay(batch.events());
    }
    return database.transaction(
        ledger -> {
          if (batch.events().isEmpty()) {
            offsets(ledger).move(batch.offset().orElseThrow());
          } else {
            offsets(ledger).replace(batch.offset().orElseThrow());
            effects(ledger).apply(batch.events());
          }
          return DONE;
        });
  }

  private CompletionStage<?> replay(List<FeedEvent> events) throws Exception {
    database.exclusively(
        ledger -> {
          effects(ledger).replay(events);
          return Done.getInstance();
        });
    Receipts receipts = new Receipts(local());
    events.stream()
        .filter(FeedEvent::last)
        .map(FeedEvent::event)
        .forEach(event -> receipts.add(event.streamId(), event.version()));
    return DONE;
  }

  @Override
  public CompletionStage<?> park(OffsetChange change, List<Delivery> parked) throws Exception {
    return database.transaction(
        ledger -> {
          offsets(ledger).replace(change);
          for (Delivery event : parked) {
            effects(ledger).park(event.streamId(), event.version());
          }
          return DONE;
        });
  }

  /**
   * Instances notice the new offsets at their next transaction, which fails, or when they next read
   * them.
   */
  void rebuild(Optional<FeedOffset> from, JdbcWork clear) {
    AtomicBoolean isCommitting = new AtomicBoolean();
    try {
      ParkedBeforeRebuild parked =
          database.exclusively(
              ledger -> {
                offsets(ledger).reset(from);
                ParkedBeforeRebuild found = ParkedBeforeRebuild.read(local(), ledger);
                clear(ledger, clear);
                ledger.forgetEvents();
                isCommitting.set(true);
                return found;
              });
      if (!parked.rows().isEmpty()) {
        database.exclusively(
            ledger -> {
              parked.release(ledger);
              return Done.getInstance();
            });
      }
    } catch (Exception e) {
      if (!isCommitting.get() && e.getCause() instanceof RejectedException rejected) {
        throw rejected;
      }
      throw isCommitting.get()
          ? new UnknownOutcomeException(
              ALL_STREAMS,
              "read model '%s' may have begun its rebuild; call rebuild again: %s"
                  .formatted(local().name(), e.getMessage()),
              e)
          : new UnavailableException(ALL_STREAMS, unchanged(e), e);
    }
  }

  private void clear(Ledger ledger, JdbcWork clear) throws Exception {
    try {
      database.run(ledger.connection(), clear);
    } catch (Exception e) {
      throw Database.isAlive(ledger.connection())
          ? new RejectedException(ALL_STREAMS, unchanged(e), e)
          : e;
    }
  }

  private String unchanged(Exception failure) {
    return "read model '%s' is unchanged, because its rebuild has failed: %s"
        .formatted(local().name(), failure);
  }

  private Offsets offsets(Ledger ledger) {
    return new Offsets(local(), ledger);
  }

  private Effects effects(Ledger ledger) {
    return new Effects(local(), database, ledger, handler);
  }

  private LocalSubscription local() {
    return requireNonNull(attached);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import static io.holdfast.internal.subscription.SubscriptionFailures.ALL_STREAMS;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedStage;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.eventstore.subscription.FeedBatch;
import io.holdfast.eventstore.subscription.FeedBatch.OffsetChange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.serialization.WithheldFailures;
import io.holdfast.internal.subscription.Delivery;
import io.holdfast.internal.subscription.LedgerHandler;
import io.holdfast.internal.subscription.LocalSubscription;
import io.holdfast.internal.subscription.OffsetText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The transactions of a read model on one node. All methods block; a subscription has threads for
 * that. Thread-safe.
 */
final class LedgerTransactions implements LedgerHandler {
  private static final Logger LOG = LoggerFactory.getLogger(JdbcReadModel.class);
  private static final CompletionStage<Done> DONE = completedStage(Done.getInstance());

  private interface Step {
    void run(Effects effects) throws Exception;
  }

  private final Database database;
  private final JdbcHandler<List<StreamDomainEvent<?>>> handler;

  /**
   * By instance. A transaction takes its entry out, because one that was given up may still run.
   */
  private final Map<Integer, Versions> remembered = new ConcurrentHashMap<>();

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
    Map<String, Set<Long>> parked = new HashMap<>();
    Optional<String> offset =
        database.transaction(
            ledger -> {
              parked.putAll(ledger.parked());
              return offsets(ledger).read(instance);
            });
    Set<String> incomplete = copies().incomplete(instance, parked);
    for (String stream : incomplete) {
      reconcile(instance, stream);
    }
    return completedStage(
        incomplete.isEmpty()
            ? offset
            : database.transaction(ledger -> offsets(ledger).read(instance)));
  }

  /**
   * Applies the parked events that have lost their rows in Cassandra, or else restores the rows.
   */
  private void reconcile(int instance, String stream) throws Exception {
    try {
      exclusively(effects -> effects.settle(stream, Long.MAX_VALUE));
    } catch (Exception e) {
      LOG.warn(
          "Read model '{}' cannot apply the parked events of stream '{}' yet: {}",
          local().name(),
          stream,
          WithheldFailures.describe(e));
    }
    // This commits first. If this node then dies, the instance restores the rows itself.
    boolean lacksRows =
        database.exclusively(
            ledger -> {
              if (copies().missing(ledger, stream).isEmpty()) {
                return false;
              }
              offsets(ledger).disturb(instance);
              return true;
            });
    if (lacksRows) {
      exclusively(effects -> copies().restore(effects.ledger(), stream));
    }
  }

  @Override
  public CompletionStage<?> handle(FeedBatch batch) throws Exception {
    if (batch.offset().isEmpty()) {
      return replay(batch.events());
    }
    OffsetChange change = batch.offset().orElseThrow();
    if (!batch.events().isEmpty()) {
      return advance(change, effects -> effects.apply(batch.events()));
    }
    return database.transaction(
        ledger -> {
          offsets(ledger).move(change);
          return DONE;
        });
  }

  private CompletionStage<?> replay(List<FeedEvent> parts) throws Exception {
    exclusively(effects -> effects.replay(parts));
    StreamDomainEvent<?> event = parts.get(0).event();
    copies().forgetDiscard(event.streamId(), event.version());
    return DONE;
  }

  @Override
  public CompletionStage<?> park(OffsetChange change, List<Delivery> parked) throws Exception {
    return advance(
        change,
        effects -> {
          for (Delivery event : parked) {
            effects.park(event.streamId(), event.version());
          }
        });
  }

  private CompletionStage<?> advance(OffsetChange change, Step step) throws Exception {
    Ledger.Share share =
        new Ledger.Share(
            change.instance(), OffsetText.parse(Optional.of(change.after())).instances());
    return database.transaction(
        ledger -> {
          offsets(ledger).replace(change);
          Versions versions = Versions.of(ledger, share, remembered.remove(share.instance()));
          try {
            step.run(new Effects(local(), database, ledger, versions, handler));
          } finally {
            remembered.put(share.instance(), versions);
          }
          return DONE;
        });
  }

  private void exclusively(Step step) throws Exception {
    database.exclusively(
        ledger -> {
          step.run(
              new Effects(
                  local(), database, ledger, Versions.of(ledger, Ledger.Share.ALL, null), handler));
          return Done.getInstance();
        });
  }

  /**
   * Instances notice the new offsets at their next transaction, which fails, or when they next read
   * them.
   */
  void rebuild(Optional<FeedOffset> from, JdbcWork clear) {
    AtomicBoolean isCommitting = new AtomicBoolean();
    try {
      database.exclusively(
          ledger -> {
            offsets(ledger).reset(from);
            clear(ledger, clear);
            copies().removeAll(ledger);
            ledger.forgetEvents();
            isCommitting.set(true);
            return Done.getInstance();
          });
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

  private ParkedCopies copies() {
    return new ParkedCopies(local());
  }

  private LocalSubscription local() {
    return requireNonNull(attached);
  }
}

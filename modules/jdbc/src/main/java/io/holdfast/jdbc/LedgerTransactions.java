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
import java.util.concurrent.atomic.AtomicReference;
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
  private final OffsetMemory memory;
  private volatile boolean isPrepared;
  private final JdbcHandler<List<StreamDomainEvent<?>>> handler;

  /**
   * By instance. A transaction takes its entry out, because one that was given up may still run.
   */
  private final Map<Integer, Versions> remembered = new ConcurrentHashMap<>();

  private volatile @Nullable LocalSubscription attached;

  LedgerTransactions(Database database, OffsetMemory memory, JdbcHandler<List<StreamDomainEvent<?>>> handler) {
    this.memory = memory;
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
    if (!isPrepared || !memory.hasHadOffset()) {
      database.prepare(!memory.hasHadOffset());
      isPrepared = true;
    }
    Map<String, Set<Long>> parked = new HashMap<>();
    AtomicReference<Optional<String>> offset = new AtomicReference<>();
    Transaction.Work read =
        transaction -> {
          parked.putAll(memory.check(transaction.ledger()::contents).parked());
          offset.set(offsets(transaction.ledger()).read(instance));
        };
    database.read(read);
    Set<String> incomplete = Set.copyOf(copies().incomplete(instance, parked));
    for (String stream : incomplete) {
      reconcile(instance, stream);
    }
    if (!incomplete.isEmpty()) {
      database.read(read);
    }
    return completedStage(offset.get());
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
    AtomicBoolean lacksRows = new AtomicBoolean();
    exclusively(
        effects -> {
          if (!copies().missing(effects.ledger(), stream).isEmpty()) {
            offsets(effects.ledger()).disturb(instance);
            lacksRows.set(true);
          }
        });
    if (lacksRows.get()) {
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
    database.write(
        transaction -> {
          memory.check(transaction.ledger()::contents);
          offsets(transaction.ledger()).move(change);
        });
    memory.remember();
    return DONE;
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
    database.batch(
        change,
        share.instances(),
        transaction -> {
          Ledger ledger = transaction.ledger();
          Versions versions = Versions.of(ledger, share, remembered.remove(share.instance()));
          try {
            step.run(new Effects(local(), transaction, ledger, versions, handler));
          } finally {
            remembered.put(share.instance(), versions);
          }
        });
    return DONE;
  }

  private void exclusively(Step step) throws Exception {
    database.exclusively(
        transaction -> {
          Ledger ledger = transaction.ledger();
          if (ledger.lockOffsets().isEmpty() && memory.hasHadOffset()) {
            throw OffsetMemory.missing();
          }
          LedgerSchema.requireRestored(ledger);
          Versions versions = Versions.of(ledger, Ledger.Share.ALL, null);
          step.run(new Effects(local(), transaction, ledger, versions, handler));
        });
  }

  /**
   * Instances notice the new offsets at their next transaction, which fails, or when they next read
   * them.
   */
  void rebuild(Optional<FeedOffset> from, JdbcWork clear) {
    database.rebuild(
        transaction -> {
          Ledger ledger = transaction.ledger();
          ledger.lockOffsets();
          offsets(ledger).reset(from);
          transaction.call(clear);
          copies().removeAll(ledger);
          ledger.forgetEvents();
        });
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

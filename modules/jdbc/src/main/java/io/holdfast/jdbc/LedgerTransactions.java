// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedStage;

import io.holdfast.eventstore.Blocking;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.subscription.FeedBatch;
import io.holdfast.eventstore.subscription.FeedBatch.OffsetChange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.subscription.LedgerStore;
import io.holdfast.internal.subscription.OffsetWitnesses;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/**
 * The transactions of a read model on one node. All methods block; a subscription has threads for
 * that. Thread-safe.
 */
final class LedgerTransactions implements LedgerStore {
  private static final CompletionStage<Done> DONE = completedStage(Done.getInstance());

  private interface Step {
    void run(Effects effects) throws Exception;
  }

  private final Definition definition;
  private final Database database;
  private final OffsetMemory memory;

  /**
   * By instance. A transaction takes its entry out, because one that was given up may still run.
   */
  private final Map<Integer, Versions> remembered = new ConcurrentHashMap<>();

  private volatile @Nullable Host attached;

  LedgerTransactions(Definition definition, Database database, OffsetMemory memory) {
    this.definition = definition;
    this.database = database;
    this.memory = memory;
  }

  @Override
  public void attach(Host host) {
    attached = host;
  }

  @Override
  public void meet(OffsetWitnesses witnesses) {
    memory.meet(witnesses);
  }

  @Override
  public Class<?> payloadType() {
    return definition.payloadType();
  }

  @Override
  public CompletionStage<Contents> read() throws Exception {
    return completedStage(database.read());
  }

  @Override
  public CompletionStage<Contents> open(int instance) throws Exception {
    database.prepare(memory.mayBegin(database));
    CompletableFuture<Contents> found = new CompletableFuture<>();
    database.write(
        transaction -> {
          transaction.ledger().lockOffset(instance);
          found.complete(memory.check(transaction.ledger()::contents));
        });
    return found;
  }

  @Override
  public CompletionStage<?> handle(FeedBatch batch) throws Exception {
    OffsetChange change = batch.offset().orElseThrow();
    if (batch.events().isEmpty()) {
      database.move(change);
      return DONE;
    }
    return advance(change, effects -> effects.apply(batch.events()));
  }

  @Override
  public CompletionStage<?> park(OffsetChange change, String stream, long version)
      throws Exception {
    return advance(change, effects -> effects.park(stream, version));
  }

  private CompletionStage<?> advance(OffsetChange change, Step step) throws Exception {
    Ledger.Share share = new Ledger.Share(change.instance(), LedgerStore.instancesOf(change));
    database.batch(
        change,
        share.instances(),
        transaction -> {
          Ledger ledger = transaction.ledger();
          Ledger.Summary stored = ledger.summary(share);
          Versions versions =
              Versions.of(ledger, share, stored, remembered.remove(share.instance()));
          try {
            step.run(new Effects(transaction, versions, stored.hasParked(), definition.handler()));
          } finally {
            remembered.put(share.instance(), versions);
          }
        });
    return DONE;
  }

  @Override
  public CompletionStage<?> replay(String stream, long version, List<FeedEvent> parts)
      throws Exception {
    database.exclusively(
        transaction -> {
          Ledger ledger = transaction.ledger();
          Versions versions = Versions.unpacked(ledger, Ledger.Share.ALL);
          new Effects(transaction, versions, true, definition.handler())
              .replay(stream, version, parts);
        });
    return DONE;
  }

  @Override
  public CompletionStage<?> replaceOffsets(
      Map<Integer, String> before, Map<Integer, String> changed) throws Exception {
    database.prepare(memory.mayBegin(database));
    database.exclusively(
        transaction -> {
          Ledger ledger = transaction.ledger();
          if (!ledger.lockOffsets().equals(before)) {
            throw new OutageException("the offsets have changed", null);
          }
          for (Map.Entry<Integer, String> offset : changed.entrySet()) {
            Optional<String> former = Optional.ofNullable(before.get(offset.getKey()));
            ledger.storeOffset(new OffsetChange(offset.getKey(), former, offset.getValue()));
          }
        });
    return DONE;
  }

  /**
   * Each instance gets a row, so that no transaction that expects none can commit. Instances notice
   * the new offsets at their next transaction, which fails, or when they next read them.
   */
  void rebuild(Optional<FeedOffset> from, JdbcWork clear) {
    Host host = requireNonNull(attached);
    database.rebuild(
        transaction -> {
          Ledger ledger = transaction.ledger();
          ledger.lockOffsets();
          LedgerSchema.requireRestored(ledger);
          List<String> offsets = Blocking.await(host.beginnings(from));
          for (int instance = 0; instance < offsets.size(); instance++) {
            ledger.overwriteOffset(instance, offsets.get(instance));
          }
          transaction.call(clear);
          Blocking.await(host.rebuilding(offsets.size(), ledger.contents().parked()));
          ledger.forgetEvents();
        });
  }
}

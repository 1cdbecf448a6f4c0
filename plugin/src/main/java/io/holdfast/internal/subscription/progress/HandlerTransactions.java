// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.progress;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.subscription.FeedBatch;
import io.holdfast.eventstore.subscription.FeedBatch.OffsetChange;
import io.holdfast.eventstore.subscription.TransactionalFeedHandler;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.Stages;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.subscription.handler.HandlerCalls;
import io.holdfast.internal.subscription.handler.HandlerCalls.Turn;
import io.holdfast.internal.subscription.handler.HandlerException;
import io.holdfast.internal.subscription.handler.LedgerStore.OutageException;
import io.holdfast.internal.subscription.handler.OffsetText;
import io.holdfast.internal.subscription.handler.Receipt;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Calls a {@link TransactionalFeedHandler} for {@link TransactionalProgress}, so that a parked
 * event takes effect once. Callers see the offsets without receipts. Thread-safe.
 *
 * <p>A parked event has rows in Cassandra, which cannot change together with the handler's
 * database. So the transaction adds a {@link Receipt} ("event 7 is applied") to the offset, and
 * nobody replaces such an offset before the rows are removed. That also holds after a crash, and in
 * this race:
 *
 * <ol>
 *   <li>Node A replays event 7, and changes the offset from X to "X with a receipt for 7".
 *   <li>The instance on node B tries to go from X to Y. The handler refuses, since X is not stored.
 *   <li>B reads the offset, sees that only the receipt is new, removes the rows of 7, and retries.
 * </ol>
 */
final class HandlerTransactions {
  /** A replay gives up if an instance on another node is faster this often. */
  private static final int MAX_RACES = 20;

  private final LocalSubscription local;
  private final TransactionalFeedHandler handler;
  private final HandlerCalls calls;
  private final boolean allowsOverlap;

  /** The offsets as they were last seen, with their receipts. */
  private final Map<Integer, Optional<String>> seen = new ConcurrentHashMap<>();

  /** Queues this node's changes of each offset, or a replay would always lose to its instance. */
  private final Map<Integer, CompletionStage<?>> changes = new ConcurrentHashMap<>();

  HandlerTransactions(
      LocalSubscription local, TransactionalFeedHandler handler, boolean allowsOverlap) {
    this.local = local;
    this.handler = handler;
    this.calls = local.handling().calls();
    this.allowsOverlap = allowsOverlap;
  }

  /** Orders single calls of the handler. {@link #queued} orders whole changes, with their reads. */
  private Turn turn(int instance) {
    return allowsOverlap ? Turn.NONE : new Turn(instance, /* awaitsReturn= */ true);
  }

  private CompletionStage<Optional<String>> readStored(int instance) {
    return calls
        .<Optional<String>>ask(turn(instance), () -> handler.offset(instance))
        .thenApply(stored -> remember(instance, stored));
  }

  private Optional<String> remember(int instance, Optional<String> stored) {
    seen.put(instance, stored);
    return stored;
  }

  private CompletionStage<Void> handle(
      int instance, List<FeedEvent> events, Optional<OffsetChange> change) {
    return calls
        .<Object>call(turn(instance), () -> handler.handle(new FeedBatch(events, change)))
        .thenRun(() -> change.ifPresent(made -> remember(instance, Optional.of(made.after()))));
  }

  /** The offset. Unlike {@link #open}, it removes no rows. */
  CompletionStage<Optional<String>> offset(int instance) {
    return readStored(instance).thenApply(Receipt::without);
  }

  /** The offset, after the rows of its receipt are removed. */
  CompletionStage<Optional<String>> open(int instance) {
    return readStored(instance)
        .thenCompose(stored -> removeAppliedRows(instance, stored))
        .thenApply(Receipt::without);
  }

  /**
   * Removes the rows of the event that an offset's receipt names. Reads the rows, and then the
   * offset again: if that has changed, a rebuild may have parked the event anew. Returns the offset
   * that it has last seen, still with its receipt.
   */
  private CompletionStage<Optional<String>> removeAppliedRows(
      int instance, Optional<String> stored) {
    Receipt receipt = Receipt.in(stored).orElse(null);
    if (receipt == null) {
      return completedFuture(stored);
    }
    ParkedRows rows = local.parked(local.definition());
    List<ParkedEvent> applied = new ArrayList<>();
    return addRowsOfReceipt(receipt, rows, applied)
        .thenCompose(done -> applied.isEmpty() ? completedFuture(stored) : readStored(instance))
        .thenCompose(
            now ->
                now.equals(stored)
                    ? rows.removeRows(applied).thenApply(removed -> stored)
                    : removeAppliedRows(instance, now));
  }

  private static CompletionStage<Void> addRowsOfReceipt(
      Receipt receipt, ParkedRows rows, List<ParkedEvent> into) {
    Predicate<ParkedEvent> isNamed =
        event -> receipt.part().isEmpty() || event.part().equals(receipt.part());
    return rows.ofStream(receipt.stream(), receipt.version(), receipt.version())
        .thenApply(events -> events.stream().filter(isNamed).toList())
        .thenCompose(
            named -> Stages.oneByOne(named, event -> rows.rowsOf(event).thenAccept(into::addAll)));
  }

  private CompletionStage<Void> queued(int instance, Supplier<CompletionStage<Void>> change) {
    CompletableFuture<Boolean> over = new CompletableFuture<>();
    CompletionStage<?> before = changes.put(instance, over);
    return (before == null ? completedFuture(true) : before)
        .thenCompose(done -> change.get())
        .whenComplete((done, failure) -> over.complete(true));
  }

  /** Replaces an offset. If a receipt names a parked event, removes its rows after the commit. */
  CompletionStage<Void> commit(
      OffsetChange change, List<FeedEvent> events, Optional<Receipt> receipt) {
    return replace(change, made -> handle(change.instance(), events, Optional.of(made)), receipt);
  }

  /** Replaces an offset in the transaction of the callback for an erasure. */
  CompletionStage<Void> erase(String subject, OffsetChange change) {
    return replace(change, made -> callForErasure(subject, made), /* receipt= */ Optional.empty());
  }

  private CompletionStage<Void> callForErasure(String subject, OffsetChange change) {
    return local
        .handling()
        .erase(turn(change.instance()), subject, Optional.of(change))
        .thenRun(() -> remember(change.instance(), Optional.of(change.after())));
  }

  private CompletionStage<Void> replace(
      OffsetChange change,
      Function<OffsetChange, CompletionStage<Void>> transaction,
      Optional<Receipt> receipt) {
    int instance = change.instance();
    String after =
        receipt
            .map(note -> note.addTo(Optional.of(change.after()), local.definition().instances()))
            .orElse(change.after());
    return queued(instance, () -> tryCommit(change, transaction, beforeWithReceipt(change), after))
        .thenCompose(done -> removeAppliedRows(instance, Optional.of(after)))
        .thenAccept(cleared -> {});
  }

  /** The handler compares whole strings, so this puts back the receipt that the caller lacks. */
  private Optional<String> beforeWithReceipt(OffsetChange change) {
    Optional<String> last = seen.getOrDefault(change.instance(), Optional.empty());
    return Receipt.without(last).equals(change.before()) ? last : change.before();
  }

  /**
   * Commits the caller's {@code change}, whose offsets with their receipts are {@code before} and
   * {@code after}. Retries if a replay has changed only the receipt meanwhile (step 3 above).
   */
  private CompletionStage<Void> tryCommit(
      OffsetChange change,
      Function<OffsetChange, CompletionStage<Void>> transaction,
      Optional<String> before,
      String after) {
    int instance = change.instance();
    CompletionStage<Void> committed =
        removeAppliedRows(instance, before)
            .exceptionallyCompose(failure -> failedFuture(outage(failure)))
            .thenCompose(cleared -> transaction.apply(new OffsetChange(instance, before, after)));
    if (!handler.allowsOffsetsInReplays()) {
      // Only this instance writes receipts, and its caller reads the offset after a failure.
      return committed;
    }
    Predicate<Optional<String>> hasOnlyAnotherReceipt =
        now ->
            !now.equals(before)
                && !now.equals(Optional.of(after))
                && Receipt.without(now).equals(change.before());
    return committed.exceptionallyCompose(
        failure ->
            readStored(instance)
                .exceptionally(unread -> before) // Counts as unchanged, so the failure stands.
                .thenCompose(
                    now ->
                        hasOnlyAnotherReceipt.test(now)
                            ? tryCommit(change, transaction, now, after)
                            : failedFuture(failure)));
  }

  /** Marks a failure that is not the event's fault: the call is retried, and nothing is parked. */
  private static OutageException outage(Throwable failure) {
    return new OutageException(HandlerException.of(failure).toString(), failure);
  }

  /**
   * Applies a parked event, unless a receipt shows that this is done.
   *
   * @param withOffset whether the handler may get an offset, and so stores a receipt
   */
  CompletionStage<Void> replay(ParkedEvent event, List<FeedEvent> parts, boolean withOffset) {
    Subscription definition = local.definition();
    int instance = InstanceSlices.instanceOf(event.streamId(), definition.instances());
    return withOffset
        ? queued(instance, () -> replayWithReceipt(definition, instance, event, parts, MAX_RACES))
        : ifStillParked(instance, event, stored -> handle(instance, parts, Optional.empty()));
  }

  /** Applies the event and notes a receipt. Tries again if the offset has moved meanwhile. */
  private CompletionStage<Void> replayWithReceipt(
      Subscription definition,
      int instance,
      ParkedEvent event,
      List<FeedEvent> parts,
      int racesLeft) {
    Supplier<CompletionStage<Void>> retry =
        () -> replayWithReceipt(definition, instance, event, parts, racesLeft - 1);
    return ifStillParked(
        instance,
        event,
        stored -> {
          // of() is empty after a rescale: the offset is for another number of instances.
          if (racesLeft == 0 || OffsetText.parse(stored).of(definition, instance).isEmpty()) {
            throw new OutageException(
                "the offset of instance %s keeps changing; pause the subscription, and replay again"
                    .formatted(instance),
                null);
          }
          Receipt receipt = new Receipt(event.streamId(), event.version(), event.part());
          String after = receipt.addTo(Receipt.without(stored), definition.instances());
          OffsetChange change = new OffsetChange(instance, stored, after);
          return local
              .handling()
              .requireUnerased(parts) // Fails if the callback for their erasure may have run.
              .thenCompose(unerased -> handle(instance, parts, Optional.of(change)))
              .exceptionallyCompose(failure -> retryIfOffsetMoved(change, failure, retry));
        });
  }

  private CompletionStage<Void> retryIfOffsetMoved(
      OffsetChange tried, Throwable failure, Supplier<CompletionStage<Void>> retry) {
    return readStored(tried.instance())
        .exceptionallyCompose(unread -> failedFuture(outage(unread)))
        .thenCompose(now -> now.equals(tried.before()) ? failedFuture(failure) : retry.get());
  }

  /**
   * Reads the offset, and applies the event only if it then still has rows. In the other order, a
   * caller could apply the event and replace its receipt between the reads, and go unnoticed.
   */
  private CompletionStage<Void> ifStillParked(
      int instance, ParkedEvent event, Function<Optional<String>, CompletionStage<Void>> apply) {
    record Found(Optional<String> offset, boolean isParked) {}
    return readStored(instance)
        .thenCompose(stored -> removeAppliedRows(instance, stored))
        .thenCompose(
            stored -> {
              ParkedRows parked = local.parked(local.definition());
              return parked.rowsOf(event).thenApply(rows -> new Found(stored, !rows.isEmpty()));
            })
        .exceptionallyCompose(failure -> failedFuture(outage(failure)))
        .thenCompose(now -> now.isParked() ? apply.apply(now.offset()) : completedFuture(null));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.progress;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.subscription.FeedBatch;
import io.holdfast.eventstore.subscription.FeedBatch.OffsetChange;
import io.holdfast.eventstore.subscription.TransactionalFeedHandler;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.subscription.handler.HandlerCalls;
import io.holdfast.internal.subscription.handler.HandlerCalls.Turn;
import io.holdfast.internal.subscription.handler.HandlerException;
import io.holdfast.internal.subscription.handler.LedgerStore;
import io.holdfast.internal.subscription.handler.LedgerStore.EarlierEventParkedException;
import io.holdfast.internal.subscription.handler.LedgerStore.OutageException;
import io.holdfast.internal.subscription.handler.OwedAnnotation;
import io.holdfast.internal.subscription.handler.OwedAnnotation.Change;
import io.holdfast.internal.subscription.handler.OwedEvents;
import io.holdfast.internal.subscription.handler.Receipt;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscriptionstore.ParkedRows;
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
 * event takes effect once. A change names offsets without annotations; this class adds the {@link
 * OwedAnnotation} and the receipt. Thread-safe.
 *
 * <p>A parked event has rows in Cassandra, which cannot change together with the handler's
 * database. So the transaction adds a {@link Receipt} ("event 7 is applied") to the offset, and
 * nobody replaces such an offset before the rows are removed. That also holds after a crash, and in
 * this race:
 *
 * <ol>
 *   <li>Node A replays event 7, and changes the offset from X to "X with a receipt for 7".
 *   <li>The instance on node B tries to go from X to Y. The handler refuses, since X is not stored.
 *   <li>B reads the offset, sees that only the annotations differ, removes the rows of 7, and
 *       retries.
 * </ol>
 *
 * <p>A late transaction, or one of a former owner, may move the offset past an event that has a
 * row. So an instance that meets such an event again removes the row only after its own transaction
 * is committed. If that outcome is unknown, the event stays parked, and its replay may be a
 * duplicate.
 */
final class HandlerTransactions {
  /** Changes the owed events. It is repeated if a replay or a restore has changed them first. */
  @FunctionalInterface
  interface Edit {
    Edit NONE = before -> completedFuture(Change.NONE);

    CompletionStage<Change> apply(OwedEvents before);
  }

  private final LocalSubscription local;
  private final TransactionalFeedHandler handler;
  private final HandlerCalls calls;
  private final boolean allowsOverlap;
  private final OwedPages pages;

  /** The offsets as they were last seen, with their annotations. */
  private final Map<Integer, Optional<String>> seen = new ConcurrentHashMap<>();

  /** Queues this node's changes of each offset, or a replay would always lose to its instance. */
  private final Map<Integer, CompletionStage<?>> changes = new ConcurrentHashMap<>();

  HandlerTransactions(
      LocalSubscription local, TransactionalFeedHandler handler, boolean allowsOverlap) {
    this.local = local;
    this.handler = handler;
    this.calls = local.handling().calls();
    this.allowsOverlap = allowsOverlap;
    this.pages = new OwedPages(local);
  }

  /** Orders single calls of the handler. {@link #queued} orders whole changes, with their reads. */
  private Turn turn(int instance) {
    return allowsOverlap ? Turn.NONE : new Turn(instance, /* awaitsReturn= */ true);
  }

  /** The offset with its annotations. A slow read does not replace the memory of a later commit. */
  CompletionStage<Optional<String>> readStored(int instance) {
    Optional<String> before = seen.computeIfAbsent(instance, first -> Optional.empty());
    return calls
        .<Optional<String>>ask(turn(instance), () -> handler.offset(instance))
        .thenApply(stored -> {
          seen.replace(instance, before, stored);
          return stored;
        });
  }

  CompletionStage<Void> handle(int instance, List<FeedEvent> events, OffsetChange change) {
    return calls
        .<Object>call(
            turn(instance), () -> handler.handle(new FeedBatch(events, Optional.of(change))))
        .thenRun(() -> seen.put(instance, Optional.of(change.after())));
  }

  /** The offset without annotations. */
  CompletionStage<Optional<String>> offset(int instance) {
    return readStored(instance).thenApply(OwedAnnotation::withoutAnnotations);
  }

  /** The offset with its annotations, after the rows of its receipt are removed. */
  CompletionStage<Optional<String>> open(int instance) {
    return readStored(instance).thenCompose(stored -> removeAppliedRows(instance, stored));
  }

  Optional<String> lastSeen(int instance) {
    return seen.getOrDefault(instance, Optional.empty());
  }

  /** The events that an offset names. */
  CompletionStage<OwedEvents> owed(int instance, Optional<String> stored) {
    return pages.annotationIn(instance, stored).thenApply(OwedAnnotation::events);
  }

  /** Edits the annotation of an offset, and runs the transaction that stores the result. */
  <T> CompletionStage<T> withAnnotation(
      int instance,
      Optional<String> stored,
      Edit edit,
      Function<OwedAnnotation, CompletionStage<T>> transaction) {
    return pages
        .annotationIn(instance, stored)
        .thenCompose(annotation ->
            edit.apply(annotation.events())
                .thenCompose(change -> pages.prepare(annotation, change)))
        .thenCompose(annotation ->
            transaction
                .apply(annotation)
                .thenApply(result -> {
                  pages.remember(instance, annotation);
                  return result;
                }));
  }

  /** Those of some events that the offset names now. */
  CompletionStage<OwedEvents> stillOwed(int instance, OwedEvents events) {
    return events.isEmpty()
        ? completedFuture(events)
        : readStored(instance)
            .thenCompose(now -> owed(instance, now))
            .thenApply(all -> events.filter(all::has));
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
        .thenCompose(now ->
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

  <T> CompletionStage<T> queued(int instance, Supplier<CompletionStage<T>> change) {
    CompletableFuture<Boolean> over = new CompletableFuture<>();
    CompletionStage<?> before = changes.put(instance, over);
    return (before == null ? completedFuture(true) : before)
        .thenCompose(done -> change.get())
        .whenComplete((done, failure) -> over.complete(true));
  }

  /** Replaces an offset. If a receipt names a parked event, removes its rows after the commit. */
  CompletionStage<Void> commit(
      OffsetChange change, List<FeedEvent> events, Optional<Receipt> receipt) {
    return replace(
        change,
        made -> handle(change.instance(), events, made),
        owed -> completedFuture(Change.removing(owedAmong(events, owed))),
        receipt);
  }

  /** Replaces an offset in a transaction without events. */
  CompletionStage<Void> commit(OffsetChange change, Edit edit) {
    return replace(
        change, made -> handle(change.instance(), List.of(), made), edit, Optional.empty());
  }

  /** Fails if an event would overtake an owed one, which a restore may have just brought back. */
  private OwedEvents owedAmong(List<FeedEvent> events, OwedEvents before) {
    OwedEvents owed = before;
    OwedEvents applied = OwedEvents.NONE;
    for (FeedEvent given : events) {
      String stream = given.event().streamId();
      long version = given.event().version();
      if (local.build().keepsOrder() && owed.versionsOf(stream).lower(version) != null) {
        throw new EarlierEventParkedException(stream, owed.versionsOf(stream).first());
      } else if (owed.has(stream, version)) {
        owed = owed.minus(OwedEvents.of(stream, version));
        applied = applied.plus(OwedEvents.of(stream, version));
      }
    }
    return applied;
  }

  /** Replaces an offset in the transaction of the callback for an erasure. */
  CompletionStage<Void> erase(String subject, OffsetChange change) {
    return replace(
        change, made -> callForErasure(subject, made), Edit.NONE, /* receipt= */ Optional.empty());
  }

  private CompletionStage<Void> callForErasure(String subject, OffsetChange change) {
    return local
        .handling()
        .erase(turn(change.instance()), subject, Optional.of(change))
        .thenRun(() -> seen.put(change.instance(), Optional.of(change.after())));
  }

  private CompletionStage<Void> replace(
      OffsetChange change,
      Function<OffsetChange, CompletionStage<Void>> transaction,
      Edit edit,
      Optional<Receipt> receipt) {
    Replacement replacement = new Replacement(change, transaction, edit, receipt);
    return queued(change.instance(), () -> tryCommit(replacement, beforeWithAnnotations(change)))
        .thenCompose(after -> removeAppliedRows(change.instance(), Optional.of(after)))
        .thenAccept(cleared -> {});
  }

  private record Replacement(
      OffsetChange change,
      Function<OffsetChange, CompletionStage<Void>> transaction,
      Edit edit,
      Optional<Receipt> receipt) {
    String after(OwedAnnotation owed, int instances) {
      String offset = owed.addTo(change.after(), instances);
      return receipt.map(it -> it.addTo(Optional.of(offset), instances)).orElse(offset);
    }
  }

  /**
   * The handler compares whole strings, so this puts back the annotations that the caller lacks.
   */
  private Optional<String> beforeWithAnnotations(OffsetChange change) {
    Optional<String> last = lastSeen(change.instance());
    return OwedAnnotation.withoutAnnotations(last).equals(change.before()) ? last : change.before();
  }

  /** Returns the offset that it has stored, with its annotations. */
  private CompletionStage<String> tryCommit(Replacement wanted, Optional<String> before) {
    int instance = wanted.change().instance();
    Function<OwedAnnotation, CompletionStage<String>> transaction =
        annotation -> {
          String after = wanted.after(annotation, local.definition().instances());
          return commitOrRetry(wanted, new OffsetChange(instance, before, after));
        };
    return asOutage(removeAppliedRows(instance, before))
        .thenCompose(cleared -> withAnnotation(instance, before, wanted.edit(), transaction));
  }

  /** Retries if only the annotations have changed meanwhile (step 3 above). */
  private CompletionStage<String> commitOrRetry(Replacement wanted, OffsetChange annotated) {
    Predicate<Optional<String>> hasOnlyOtherAnnotations =
        now ->
            !now.equals(annotated.before())
                && !now.equals(Optional.of(annotated.after()))
                && OwedAnnotation.withoutAnnotations(now).equals(wanted.change().before());
    CompletionStage<String> committed =
        wanted.transaction().apply(annotated).thenApply(done -> annotated.after());
    if (handler instanceof LedgerStore && OwedAnnotation.textIn(annotated.before()).isEmpty()) {
      // Its replays change no annotation, and the caller reads the offset after a failure.
      return committed;
    }
    return committed.exceptionallyCompose(failure ->
        readStored(annotated.instance())
            .exceptionally(unread -> annotated.before()) // So the failure stands.
            .thenCompose(now ->
                hasOnlyOtherAnnotations.test(now)
                    ? tryCommit(wanted, now)
                    : failedFuture(failure)));
  }

  /** Marks a failure that is not the event's fault: the call is retried, and nothing is parked. */
  static <T> CompletionStage<T> asOutage(CompletionStage<T> step) {
    return step.exceptionallyCompose(failure ->
        failedFuture(new OutageException(HandlerException.of(failure).toString(), failure)));
  }
}

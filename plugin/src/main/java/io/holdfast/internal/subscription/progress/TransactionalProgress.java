// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.progress;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.subscription.FeedBatch.OffsetChange;
import io.holdfast.eventstore.subscription.TransactionalFeedHandler;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.SharedRead;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.serialization.ErasureLog.Cursor;
import io.holdfast.internal.serialization.ErasureLog.Entry;
import io.holdfast.internal.subscription.handler.ErasureHandling;
import io.holdfast.internal.subscription.handler.HandlerException;
import io.holdfast.internal.subscription.handler.HandlerException.Blame;
import io.holdfast.internal.subscription.handler.OffsetText;
import io.holdfast.internal.subscription.handler.OwedAnnotation;
import io.holdfast.internal.subscription.handler.OwedAnnotation.Change;
import io.holdfast.internal.subscription.handler.OwedEvents;
import io.holdfast.internal.subscription.handler.Receipt;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.ProgressStore;
import io.holdfast.internal.subscription.node.ProgressStore.Position;
import io.holdfast.internal.subscription.progress.HandlerTransactions.Edit;
import io.holdfast.internal.subscription.reading.Delivery;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Progress;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The progress of an application's own {@link TransactionalFeedHandler}. The handler stores one
 * string for each instance, an {@link OffsetText}, in the same transaction as its effects. It names
 * the {@link OwedEvents}, so a restore loses no parked event.
 *
 * <p>In a <em>handover</em> from 2 to 4 instances, {@link #freeze} rewrites both strings as meant
 * for {@code NONE} instances, so that a late transaction fails its comparison. Then {@link #assign}
 * writes the 4 new ones. A string is foreign if it is for another number of instances.
 *
 * @param allowsOverlap if false, the handler gets the calls of an instance one at a time
 * @param waitingReads by instance, without overlap. Reads that wait for their turn share one call,
 *     because many calls would delay the next transaction
 */
record TransactionalProgress(
    LocalSubscription local,
    TransactionalFeedHandler handler,
    boolean allowsOverlap,
    HandlerTransactions transactions,
    Map<Integer, SharedRead<Optional<String>>> waitingReads)
    implements ProgressStore {
  /** The most instances whose offsets a handler must store in one string. */
  private static final int MAX_MERGED = 32;

  TransactionalProgress(LocalSubscription local, TransactionalFeedHandler handler) {
    this(local, handler, handler.allowsOverlappingCalls());
  }

  private TransactionalProgress(
      LocalSubscription local, TransactionalFeedHandler handler, boolean allowsOverlap) {
    this(
        local,
        handler,
        allowsOverlap,
        new HandlerTransactions(local, handler, allowsOverlap),
        new ConcurrentHashMap<>());
  }

  @Override
  public boolean storesOffsets() {
    return true;
  }

  @Override
  public boolean mayPassParkedLate() {
    return true;
  }

  private CompletionStage<Optional<String>> readStoredText(int instance) {
    return allowsOverlap
        ? transactions.readStored(instance)
        : waitingReads
            .computeIfAbsent(instance, one -> new SharedRead<>(() -> transactions.readStored(one)))
            .get();
  }

  /** The last handled erasure; none without {@code onErased}, or if the string is foreign. */
  Cursor cursorIn(Optional<String> text, Subscription definition) {
    return local.handling().erasures().isPresent()
        ? OffsetText.parse(text).cursorFor(definition.instances())
        : Cursor.NONE;
  }

  /**
   * The last erasure that all instances have handled before a handover. A string that is not frozen
   * may come from a restore, and so counts as none.
   */
  CompletionStage<Cursor> commonCursor(
      Subscription old, Function<Integer, CompletionStage<Optional<String>>> stored) {
    Optional<ErasureHandling> erasures = local.handling().erasures();
    if (erasures.isEmpty()) {
      return completedFuture(Cursor.NONE);
    }
    return Stages.results(
            old.instances(),
            i ->
                stored
                    .apply(i)
                    .thenApply(text -> OffsetText.parse(text).cursorFor(OffsetText.NONE)))
        .thenCompose(erasures.get().log()::earliest);
  }

  @Override
  public CompletionStage<Optional<Position>> read(
      Subscription definition, int instance, Optional<Progress> reported) {
    return readStoredText(instance)
        .thenCompose(
            text -> position(instance, OffsetText.parse(text).of(definition, instance), text));
  }

  private CompletionStage<Optional<Position>> position(
      int instance, Optional<FeedOffset> offset, Optional<String> stored) {
    return transactions
        .owed(instance, stored)
        .thenApply(owed -> offset.map(at -> new Position(at, owed.byStream())));
  }

  @Override
  public CompletionStage<Boolean> awaitsRows(OwedEvents listed) {
    return new OwedRows(local).unresolved(listed).thenApply(lost -> !lost.isEmpty());
  }

  @Override
  public CompletionStage<Cursor> erased(Subscription definition, int instance) {
    return readStoredText(instance).thenApply(text -> cursorIn(text, definition));
  }

  /**
   * The session's chain remembers each string that it reads or tries to store, and so tells its own
   * commits from all others. {@code discreet} hides error texts that may quote personal data.
   */
  @Override
  public Session session(Subscription definition, int instance) {
    OffsetChain chain = new OffsetChain(instance, () -> transactions.offset(instance));
    SharedRead<Optional<String>> reads =
        new SharedRead<>(() -> chain.discreet(transactions.readStored(instance)));
    return new Session() {
      @Override
      public CompletionStage<Optional<FeedOffset>> open(FeedOffset reported) {
        return chain
            .discreet(transactions.open(instance))
            .thenCompose(stored -> {
              Optional<String> text = OwedAnnotation.withoutAnnotations(stored);
              OffsetText found = OffsetText.parse(text);
              chain.beginAt(text, found.instances(), cursorIn(text, definition));
              Optional<FeedOffset> offset = found.of(definition, instance); // empty if foreign
              return offset.isPresent()
                  ? chain
                      .discreet(reconcile(instance, stored, offset.get()))
                      .thenApply(done -> offset)
                  : requireRescaled(definition);
            });
      }

      @Override
      public CompletionStage<Optional<Position>> current(FeedOffset reported) {
        OffsetChain.Link beforeRead = chain.last();
        return reads
            .get()
            .thenCompose(
                stored -> // The string must be unchanged, or one that this session wrote.
                beforeRead.leadsTo(OwedAnnotation.withoutAnnotations(stored))
                        ? position(instance, Optional.of(reported), stored)
                        : completedFuture(Optional.empty()));
      }

      @Override
      public CompletionStage<Void> recordParked(List<ParkedEvent> listed) {
        return chain.discreet(
            new UnnamedRows(transactions, new OwedRows(local), definition, instance).name(listed));
      }

      @Override
      public CompletionStage<Commit> handle(List<FeedEvent> events, FeedOffset offset) {
        return handle(events, offset, Optional.empty());
      }

      @Override
      public CompletionStage<Commit> handle(
          List<FeedEvent> events, FeedOffset offset, Optional<Receipt> receipt) {
        return chain.commit(events, offset, change -> transactions.commit(change, events, receipt));
      }

      @Override
      public CompletionStage<Commit> erase(Entry erasure, FeedOffset offset) {
        return chain.commit(
            erasure.cursor(),
            definition.instances(),
            offset,
            change -> transactions.erase(erasure.subject(), change));
      }

      @Override
      public CompletionStage<Commit> skipErasures(Cursor to, FeedOffset offset) {
        return chain.commit(
            to, definition.instances(), offset, change -> transactions.commit(change, Edit.NONE));
      }

      @Override
      public Optional<Cursor> erased() {
        return Optional.of(chain.erased());
      }

      @Override
      public CompletionStage<Commit> park(Delivery event) {
        Edit add =
            owed ->
                completedFuture(Change.adding(OwedEvents.of(event.streamId(), event.version())));
        return chain.commit(List.of(), event.offset(), change -> transactions.commit(change, add));
      }
    };
  }

  /** Each owed event that has no row gets a new one, or leaves the offset if it is resolved. */
  private CompletionStage<Void> reconcile(int instance, Optional<String> stored, FeedOffset at) {
    OwedRows rows = new OwedRows(local);
    return transactions
        .owed(instance, stored)
        .thenCompose(owed -> rows.withoutRows(instance, owed))
        .thenCompose(lacking ->
            rows.resolutionsOf(lacking)
                .thenCompose(resolutions -> dropResolved(instance, stored, resolutions))
                .thenApply(lacking::minus))
        .thenCompose(left -> transactions.stillOwed(instance, left)) // or just replayed
        .thenCompose(lost -> rows.parkAgain(lost, at));
  }

  private CompletionStage<OwedEvents> dropResolved(
      int instance, Optional<String> stored, List<ParkedEvent> resolutions) {
    if (resolutions.isEmpty()) {
      return completedFuture(OwedEvents.NONE);
    }
    OwedEvents resolved = OwedEvents.of(resolutions);
    Optional<String> offset = OwedAnnotation.withoutAnnotations(stored);
    OffsetChange inPlace = new OffsetChange(instance, offset, offset.orElseThrow());
    return transactions
        .commit(inPlace, owed -> completedFuture(Change.removing(resolved)))
        .thenCompose(done -> new OwedRows(local).resolutions().removeReplayed(resolutions))
        .thenApply(done -> resolved);
  }

  /** Fails unless a rescaling explains the foreign offset that was found. */
  private CompletionStage<Optional<FeedOffset>> requireRescaled(Subscription known) {
    return local
        .read()
        .thenApply(now -> {
          if (now.keepsInstancesOf(known)) {
            throw foreignOffset();
          }
          return Optional.empty();
        });
  }

  private static IllegalStateException foreignOffset() {
    return new IllegalStateException(
        "the handler's offset belongs to another number of instances. Restore a backup from after the last rescale, or delete the handler's data and offsets");
  }

  /** The offset gets a {@link Receipt} that prevents a second replay. */
  @Override
  public CompletionStage<Commit> replay(ParkedEvent event, List<FeedEvent> parts) {
    HandlerReplay replay = new HandlerReplay(local, transactions, event, parts);
    Blame forTimeout = Blame.OUTAGE; // A timeout does not count against the event.
    return (parts.isEmpty() ? replay.withoutTransaction() : replay.inTransaction())
        .handle((done, failure) ->
            failure == null
                ? new Commit.Committed()
                : Commit.refusedBy(HandlerException.at(parts, failure), forTimeout));
  }

  @Override
  public Optional<String> obstacle(int from, int to) {
    if (from != to && !handler.allowsRescaling()) {
      return Optional.of(
          "its handler does not allow another number of instances. Build a new read model under another name");
    }
    return from / to <= MAX_MERGED
        ? Optional.empty()
        : Optional.of(
            "from %s to %s instances, the offsets would be too long for its handler. Divide the number by at most %s at a time"
                .formatted(from, to, MAX_MERGED));
  }

  @Override
  public CompletionStage<Optional<FeedOffset>> freeze(
      Subscription old, int instance, FeedOffset reported) {
    Supplier<OffsetText> refuse =
        () -> {
          throw foreignOffset();
        };
    return freeze(old, instance, refuse);
  }

  /** Also for {@link LedgerProgress}, which replaces a foreign offset that a restore has left. */
  CompletionStage<Optional<FeedOffset>> freeze(
      Subscription old, int instance, Supplier<OffsetText> ifForeign) {
    return readInHandover(old, instance, text -> freeze(old, instance, text, ifForeign));
  }

  private CompletionStage<FeedOffset> freeze(
      Subscription old, int instance, Optional<String> text, Supplier<OffsetText> ifForeign) {
    Function<OffsetText, CompletionStage<FeedOffset>> freezeAs =
        frozen ->
            store(instance, text, frozen, Edit.NONE)
                .thenApply(done -> frozen.offset().orElseGet(() -> old.beginningOf(instance)));
    OffsetText found = OffsetText.parse(text);
    if (found.instances() == OffsetText.NONE || found.of(old, instance).isPresent()) {
      return freezeAs.apply(new OffsetText(OffsetText.NONE, found.offset(), found.erased()));
    }
    // Another owner of the instance may have assigned this string. It has reported the final offset
    // before that, so the string comes from a restore only if there is no such report now.
    return local
        .finalOffset(old, instance)
        .thenCompose(reported ->
            reported.isPresent()
                ? completedFuture(reported.get())
                : freezeAs.apply(ifForeign.get()));
  }

  /** Keeps the old beginning, because a handler whose offsets are deleted rebuilds from there. */
  @Override
  public CompletionStage<Optional<FeedOffset>> assign(Subscription old, List<FeedOffset> finals) {
    return commonCursor(old, transactions::readStored)
        .thenCompose(cursor -> assign(old, finals, cursor));
  }

  private CompletionStage<Optional<FeedOffset>> assign(
      Subscription old, List<FeedOffset> finals, Cursor cursor) {
    List<OffsetText> newOffsets =
        OffsetText.divided(InstanceSlices.ofInstances(finals), old.nextInstances());
    CompletionStage<Boolean> isHandoverOn = completedFuture(true);
    for (int i = 0; i < newOffsets.size(); i++) {
      // In this order, no string is replaced before all its owed events are in the new ones.
      int instance = newOffsets.size() > old.instances() ? newOffsets.size() - 1 - i : i;
      Edit inherit =
          owed -> inherited(old, instance).thenApply(own -> new Change(own, owed.minus(own)));
      // An earlier attempt may have assigned this string, and replaced those that it inherits from.
      Function<OffsetText, Edit> editOf =
          found -> found.instances() == old.nextInstances() ? Edit.NONE : inherit;
      // A restore since the read of the cursor shows in the string of a former instance. One of
      // those comes last, and then runs all callbacks again.
      UnaryOperator<OffsetText> toNewOffset =
          found ->
              instance >= old.instances()
                      || found.cursorFor(OffsetText.NONE).number() >= cursor.number()
                  ? newOffsets.get(instance).with(cursor)
                  : newOffsets.get(instance);
      Function<Optional<String>, CompletionStage<OffsetText>> assignOne =
          text -> {
            OffsetText found = OffsetText.parse(text);
            return store(instance, text, toNewOffset.apply(found), editOf.apply(found));
          };
      Supplier<CompletionStage<Boolean>> replace =
          () -> readInHandover(old, instance, assignOne).thenApply(Optional::isPresent);
      isHandoverOn = isHandoverOn.thenCompose(on -> on ? replace.get() : completedFuture(false));
    }
    return isHandoverOn.thenApply(on -> on ? Optional.of(old.beginning()) : Optional.empty());
  }

  /** The owed events of a new instance, from the frozen offsets that have its slices. */
  private CompletionStage<OwedEvents> inherited(Subscription old, int instance) {
    int next = old.nextInstances();
    int first = instance * old.instances() / next;
    return Stages.results(
            Math.max(1, old.instances() / next),
            i ->
                transactions
                    .readStored(first + i)
                    .thenCompose(text -> transactions.owed(first + i, text)))
        .thenApply(each -> each.stream().reduce(OwedEvents.NONE, OwedEvents::plus))
        .thenApply(
            all -> all.filter((id, version) -> InstanceSlices.instanceOf(id, next) == instance));
  }

  /**
   * Reads the offset, and runs the step if the handover is then still on; empty if not. So a late
   * caller never replaces an offset that the next generation has stored.
   */
  private <T> CompletionStage<Optional<T>> readInHandover(
      Subscription old, int instance, Function<Optional<String>, CompletionStage<T>> step) {
    record Found(Optional<String> text, Subscription row) {}
    return transactions
        .offset(instance)
        .thenCompose(before -> local.read().thenApply(row -> new Found(before, row)))
        .thenCompose(found ->
            found.row().isHandoverOf(old)
                ? step.apply(found.text()).thenApply(Optional::of)
                : completedFuture(Optional.empty()));
  }

  private CompletionStage<OffsetText> store(
      int instance, Optional<String> before, OffsetText after, Edit edit) {
    return before.equals(Optional.of(after.text()))
        ? completedFuture(after)
        : transactions
            .commit(new OffsetChange(instance, before, after.text()), edit)
            .thenApply(done -> after);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.progress;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.subscription.FeedBatch;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.SharedRead;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.serialization.ErasureLog.Cursor;
import io.holdfast.internal.serialization.ErasureLog.Entry;
import io.holdfast.internal.subscription.handler.HandlerCalls;
import io.holdfast.internal.subscription.handler.HandlerCalls.Turn;
import io.holdfast.internal.subscription.handler.HandlerException;
import io.holdfast.internal.subscription.handler.HandlerException.Blame;
import io.holdfast.internal.subscription.handler.LedgerStore;
import io.holdfast.internal.subscription.handler.LedgerStore.Contents;
import io.holdfast.internal.subscription.handler.OffsetText;
import io.holdfast.internal.subscription.handler.OffsetWitnesses;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.ProgressStore;
import io.holdfast.internal.subscription.node.ProgressStore.Position;
import io.holdfast.internal.subscription.reading.Delivery;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Progress;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * The progress of a read model in SQL. Its <em>ledger</em>, the {@link LedgerStore}, has the
 * offsets, the parked events and the last handled version of each stream.
 *
 * <p>A handover changes the number of instances: {@link #freeze} makes each offset final, and
 * {@link #assign} divides these among the new instances. A restore may undo both. For example, 4
 * instances run, and a backup brings back the foreign offsets of 2. Each instance then begins where
 * the subscription began. That is safe: the ledger leaves out the events that it has.
 */
final class LedgerProgress implements ProgressStore {
  /** A pool may wait much longer for a database that is down. */
  private static final Duration LOOK_TIMEOUT = Duration.ofSeconds(10);

  private final LedgerStore ledger;
  private final LocalSubscription local;
  private final HandlerCalls calls;
  private final TransactionalProgress offsets; // for the rules that all stored offsets share
  private final ParkedCopies copies; // Cassandra's rows of the ledger's parked events

  /** One read serves all instances and callers on the node. */
  private final SharedRead<Contents> reads;

  private LedgerProgress(LedgerStore ledger, LocalSubscription local) {
    this.ledger = ledger;
    this.local = local;
    this.calls = local.handling().calls();
    this.offsets = new TransactionalProgress(local, ledger);
    this.copies = new ParkedCopies(local, ledger);
    this.reads = new SharedRead<>(() -> local.handling().calls().ask(Turn.NONE, ledger::read));
  }

  static LedgerProgress attachedTo(LedgerStore ledger, LocalSubscription local) {
    ledger.attach(new LedgerHost(local));
    return new LedgerProgress(ledger, local);
  }

  @Override
  public void meet(OffsetWitnesses witnesses) {
    ledger.meet(witnesses);
  }

  /** {@code resume()} accepts only a restore that the ledger has noticed, so make it look. */
  @Override
  public CompletionStage<Void> beforeResume() {
    CompletableFuture<Void> seen = new CompletableFuture<>();
    reads.get().whenComplete((contents, failure) -> seen.complete(null));
    local.clocks().onTimeout(seen, LOOK_TIMEOUT, () -> seen.complete(null));
    return seen;
  }

  @Override
  public CompletionStage<Void> rebuild(Optional<FeedOffset> from, List<String> emptied) {
    return ledger.rebuildOnRequest(from, emptied);
  }

  @Override
  public Optional<String> warning() {
    return ledger.warning();
  }

  @Override
  public boolean storesOffsets() {
    return true;
  }

  @Override
  public boolean listsParked() {
    return true;
  }

  /** Waits for no other call ({@code Turn.NONE}): the database's locks keep transactions apart. */
  private CompletionStage<Object> write(Callable<CompletionStage<?>> transaction) {
    return calls.<Object>call(Turn.NONE, transaction);
  }

  /** An instance's offset in its stored form, an {@link OffsetText}. */
  private static Optional<String> text(Contents contents, int instance) {
    return Optional.ofNullable(contents.offsets().get(instance));
  }

  private static Optional<FeedOffset> offset(Contents contents, Subscription row, int instance) {
    return OffsetText.parse(text(contents, instance)).of(row, instance);
  }

  private static Position position(Contents contents, Subscription row, int instance) {
    Map<String, Set<Long>> own = new HashMap<>(contents.parked());
    own.keySet().removeIf(id -> InstanceSlices.instanceOf(id, row.instances()) != instance);
    return new Position(
        offset(contents, row, instance).orElseGet(() -> row.beginningOf(instance)), own);
  }

  /** Empty if the offset is foreign because of a handover, as a fresh definition shows. */
  private CompletionStage<Optional<Position>> positionIfValid(
      Contents contents, Subscription row, int instance) {
    Optional<Position> position = Optional.of(position(contents, row, instance));
    return offset(contents, row, instance).isPresent()
        ? completedFuture(position)
        : local.read().thenApply(now -> now.keepsInstancesOf(row) ? position : Optional.empty());
  }

  @Override
  public CompletionStage<Optional<Position>> read(
      Subscription definition, int instance, Optional<Progress> reported) {
    return reads.get().thenCompose(contents -> positionIfValid(contents, definition, instance));
  }

  @Override
  public CompletionStage<Cursor> erased(Subscription definition, int instance) {
    return reads
        .get()
        .thenApply(contents -> offsets.cursorIn(text(contents, instance), definition));
  }

  @Override
  public Session session(Subscription definition, int instance) {
    OffsetChain chain = // Makes each transaction expect the offset of the one before.
        new OffsetChain(
            instance, () -> reads.get().thenApply(contents -> text(contents, instance)));
    return new Session() {
      @Override
      public CompletionStage<Optional<FeedOffset>> open(FeedOffset reported) {
        // Also makes Cassandra's rows equal to the ledger's list of parked events.
        return copies.reconcile(definition, instance, this::openLedger);
      }

      private CompletionStage<Optional<Position>> openLedger() {
        return chain // discreet() withholds personal data from a failure.
            .discreet(calls.<Contents>ask(Turn.NONE, () -> ledger.open(instance)))
            .thenCompose(this::rebuildIfReturned)
            .thenCompose(contents -> {
              Optional<String> text = text(contents, instance);
              chain.beginAt(text, definition.instances(), offsets.cursorIn(text, definition));
              return positionIfValid(contents, definition, instance);
            });
      }

      // After a return to service, the tables may have events that the store has lost. One instance
      // rebuilds, and the others notice. The offset of any other store stays an error.
      private CompletionStage<Contents> rebuildIfReturned(Contents contents) {
        if (instance != 0 || definition.paused()) {
          return completedFuture(contents);
        }
        List<FeedOffset> stored =
            contents.offsets().values().stream()
                .flatMap(text -> OffsetText.parse(Optional.of(text)).offset().stream())
                .toList();
        return Stages.results(stored, local.store()::isFromBeforeReturn)
            .thenCompose(returned ->
                returned.contains(true)
                    ? rebuild(Optional.empty(), List.of())
                        .thenCompose(done -> chain.discreet(reads.get()))
                    : completedFuture(contents));
      }

      @Override
      public CompletionStage<Optional<Position>> current(FeedOffset reported) {
        // Own commits may run during the read. Any other offset was stored by somebody else.
        OffsetChain.Link before = chain.last();
        return chain
            .discreet(reads.get())
            .thenApply(contents ->
                before.leadsTo(text(contents, instance))
                    ? Optional.of(position(contents, definition, instance))
                    : Optional.empty());
      }

      @Override
      public CompletionStage<Commit> handle(List<FeedEvent> events, FeedOffset offset) {
        return chain.commit(
            events,
            offset,
            change -> write(() -> ledger.handle(new FeedBatch(events, Optional.of(change)))));
      }

      @Override
      public CompletionStage<Commit> erase(Entry erasure, FeedOffset offset) {
        return chain.commit(
            erasure.cursor(),
            definition.instances(),
            offset,
            change -> local.handling().erase(Turn.NONE, erasure.subject(), Optional.of(change)));
      }

      @Override
      public CompletionStage<Commit> skipErasures(Cursor to, FeedOffset offset) {
        return chain.commit(
            to,
            definition.instances(),
            offset,
            change -> write(() -> ledger.handle(new FeedBatch(List.of(), Optional.of(change)))));
      }

      @Override
      public Optional<Cursor> erased() {
        return Optional.of(chain.erased());
      }

      @Override
      public CompletionStage<Commit> park(Delivery event) {
        return chain.commit(
            List.of(),
            event.offset(),
            change -> write(() -> ledger.park(change, event.streamId(), event.version())));
      }
    };
  }

  @Override
  public CompletionStage<Commit> replay(ParkedEvent event, List<FeedEvent> parts) {
    return replay(event, parts, /* isRetry= */ false);
  }

  @Override
  public CompletionStage<Commit> retry(ParkedEvent event, List<FeedEvent> parts) {
    return replay(event, parts, /* isRetry= */ true);
  }

  private CompletionStage<Commit> replay(
      ParkedEvent event, List<FeedEvent> parts, boolean isRetry) {
    int instances = local.definition().instances();
    String stream = event.streamId();
    long version = event.version();
    Callable<CompletionStage<?>> transaction =
        isRetry
            ? () -> ledger.retry(instances, stream, version, parts)
            : () -> ledger.replay(stream, version, parts);
    // An operator may have discarded it once. Remove that record, or it counts after a restore.
    return write(transaction)
        .handle((done, failure) -> Optional.ofNullable(failure))
        .thenCompose(failure ->
            failure.isEmpty()
                ? copies.removeResolution(stream, version).thenApply(done -> new Commit.Committed())
                : replayIfUnblocked(
                    HandlerException.at(parts, failure.get()), event, parts, isRetry));
  }

  /** An earlier parked event blocks a replay. If it is discarded, drops it, and tries again. */
  private CompletionStage<Commit> replayIfUnblocked(
      HandlerException failure, ParkedEvent event, List<FeedEvent> parts, boolean isRetry) {
    return failure
        .earlierParked()
        .map(first -> copies.dropIfDiscarded(first.stream(), first.version()))
        .orElse(completedFuture(false))
        .thenCompose(isDropped ->
            isDropped
                ? replay(event, parts, isRetry)
                : completedFuture(Commit.refusedBy(failure, Blame.OUTAGE)));
  }

  @Override
  public Optional<String> obstacle(int from, int to) {
    return offsets.obstacle(from, to);
  }

  @Override
  public CompletionStage<Optional<FeedOffset>> freeze(
      Subscription old, int instance, FeedOffset reported) {
    OffsetText frozenAtBeginning = new OffsetText(OffsetText.NONE, Optional.empty());
    return offsets.freeze(old, instance, /* ifForeign= */ () -> frozenAtBeginning);
  }

  /** Keeps the old beginning, because a read model whose offsets are lost rebuilds from there. */
  @Override
  public CompletionStage<Optional<FeedOffset>> assign(Subscription old, List<FeedOffset> finals) {
    return reads
        .get()
        .thenCompose(read -> local.read().thenCompose(now -> assignIfDue(now, old, read, finals)));
  }

  private CompletionStage<Optional<FeedOffset>> assignIfDue(
      Subscription now, Subscription old, Contents found, List<FeedOffset> finals) {
    if (!now.isHandoverOf(old)) { // Another caller has finished it.
      return completedFuture(Optional.empty());
    }
    return offsets
        .commonCursor(old, instance -> completedFuture(text(found, instance)))
        .thenApply(cursor -> firstOffsets(found, old, finals, cursor))
        .thenCompose(firsts -> write(() -> ledger.replaceOffsets(found.offsets(), firsts)))
        .thenApply(done -> Optional.of(old.beginning()));
  }

  /**
   * Divides the final offsets among the next instances. If the ledger has neither those nor the
   * divided ones, a restore has intervened, and all begin where the subscription began.
   *
   * <p>The rows of removed instances get the new number, too. If they stayed frozen, a restore
   * could bring them back for other slices, and a later handover would take them for its own.
   */
  private static Map<Integer, String> firstOffsets(
      Contents contents, Subscription old, List<FeedOffset> finals, Cursor cursor) {
    List<OffsetText> divided =
        OffsetText.divided(InstanceSlices.ofInstances(finals), old.nextInstances());
    Map<Integer, String> firsts = new TreeMap<>();
    IntStream.range(0, divided.size())
        .forEach(i -> firsts.put(i, divided.get(i).with(cursor).text()));
    IntPredicate isFrozenAtFinal = i -> isFrozenAt(finals.get(i), contents, old, i);
    IntPredicate isAssigned =
        i -> OffsetText.parse(text(contents, i)).with(cursor).text().equals(firsts.get(i));
    boolean isDivided = IntStream.range(0, divided.size()).allMatch(isAssigned);
    String atBeginning = new OffsetText(divided.size(), Optional.empty()).text();
    if (!isDivided && !IntStream.range(0, old.instances()).allMatch(isFrozenAtFinal)) {
      firsts.replaceAll((instance, first) -> atBeginning);
    }
    contents.offsets().keySet().forEach(instance -> firsts.putIfAbsent(instance, atBeginning));
    return firsts;
  }

  private static boolean isFrozenAt(
      FeedOffset offset, Contents contents, Subscription old, int instance) {
    OffsetText found = OffsetText.parse(text(contents, instance));
    boolean isFrozen = found.instances() == OffsetText.NONE;
    return isFrozen && found.offset().orElseGet(() -> old.beginningOf(instance)).equals(offset);
  }
}

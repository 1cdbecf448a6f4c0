// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.progress;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.subscription.FeedBatch;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.SharedRead;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.serialization.ErasureLog.Entry;
import io.holdfast.internal.serialization.ErasureLog.Mark;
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
 * <p>A restore may undo a <em>handover</em>, a change of the number of instances, or a part of it.
 * For example, 4 instances run, and a backup brings back the offsets of 2, which belong to other
 * slices. Each instance then begins again where the subscription began. That is safe, because the
 * ledger leaves out the events that it has.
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

  /** {@code resume()} confirms a restore only if the ledger has seen the new tables before it. */
  @Override
  public CompletionStage<Void> beforeResume() {
    CompletableFuture<Void> seen = new CompletableFuture<>();
    reads.get().whenComplete((contents, failure) -> seen.complete(null));
    local.clocks().onTimeout(seen, LOOK_TIMEOUT, () -> seen.complete(null));
    return seen;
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

  /** Empty if a handover, not a restore, has left an offset for another number of instances. */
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
  public CompletionStage<Mark> erased(Subscription definition, int instance) {
    return reads.get().thenApply(contents -> offsets.markIn(text(contents, instance), definition));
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
            .thenCompose(
                contents -> {
                  Optional<String> text = text(contents, instance);
                  chain.beginAt(text, definition.instances(), offsets.markIn(text, definition));
                  return positionIfValid(contents, definition, instance);
                });
      }

      @Override
      public CompletionStage<Optional<Position>> current(FeedOffset reported) {
        // Only the session's last offset is valid, and those that it tries during the read.
        OffsetChain.Link before = chain.last();
        return chain
            .discreet(reads.get())
            .thenApply(
                contents ->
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
            erasure.mark(),
            definition.instances(),
            offset,
            change -> local.handling().erase(Turn.NONE, erasure.subject(), Optional.of(change)));
      }

      @Override
      public Optional<Mark> erased() {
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
    // A success removes any old record of a discard, which would count again after a restore.
    return write(transaction)
        .handle((done, failure) -> Optional.ofNullable(failure))
        .thenCompose(
            failure ->
                failure.isEmpty()
                    ? copies.unmark(stream, version).thenApply(done -> new Commit.Committed())
                    : replayIfUnblocked(
                        HandlerException.at(parts, failure.get()), event, parts, isRetry));
  }

  /** If a discarded event has blocked the replay, drops that from the ledger, and tries again. */
  private CompletionStage<Commit> replayIfUnblocked(
      HandlerException failure, ParkedEvent event, List<FeedEvent> parts, boolean isRetry) {
    return failure
        .earlierParked()
        .map(first -> copies.dropIfDiscarded(first.stream(), first.version()))
        .orElse(completedFuture(false))
        .thenCompose(
            isDropped ->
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
    // It takes the place of an offset of other slices, which a restore has brought back.
    OffsetText frozenAtBeginning = new OffsetText(OffsetText.NONE, Optional.empty());
    return offsets.freeze(old, instance, () -> frozenAtBeginning);
  }

  @Override
  public CompletionStage<Optional<FeedOffset>> assign(Subscription old, List<FeedOffset> finals) {
    return reads.get().thenCompose(contents -> assignIfStillDue(contents, old, finals));
  }

  private CompletionStage<Optional<FeedOffset>> assignIfStillDue(
      LedgerStore.Contents contents, Subscription old, List<FeedOffset> finals) {
    return local
        .read()
        .thenCompose(
            now -> {
              if (!now.isHandoverOf(old)) {
                return completedFuture(Optional.empty());
              }
              Map<Integer, String> before = contents.offsets();
              return write(() -> ledger.replaceOffsets(before, firstOffsets(contents, old, finals)))
                  .thenApply(done -> Optional.of(old.beginning()));
            });
  }

  /**
   * Divides the {@code finals}, which {@link #freeze} has fixed, among the next instances. If the
   * ledger has neither the final offsets nor the divided ones, a restore has intervened, and all
   * begin where the subscription began.
   */
  private static Map<Integer, String> firstOffsets(
      Contents contents, Subscription old, List<FeedOffset> finals) {
    List<OffsetText> divided =
        OffsetText.divided(InstanceSlices.ofInstances(finals), old.nextInstances());
    Map<Integer, String> firsts = new TreeMap<>();
    IntStream.range(0, divided.size()).forEach(i -> firsts.put(i, divided.get(i).text()));
    IntPredicate isFrozenAtFinal = i -> isFrozenAt(finals.get(i), contents, old, i);
    boolean isDivided = contents.offsets().entrySet().containsAll(firsts.entrySet());
    if (!isDivided && !IntStream.range(0, old.instances()).allMatch(isFrozenAtFinal)) {
      String atBeginning = new OffsetText(divided.size(), Optional.empty()).text();
      firsts.replaceAll((instance, first) -> atBeginning);
    }
    return firsts;
  }

  private static boolean isFrozenAt(
      FeedOffset offset, Contents contents, Subscription old, int instance) {
    OffsetText found = OffsetText.parse(text(contents, instance));
    boolean isFrozen = found.instances() == OffsetText.NONE;
    return isFrozen && found.offset().orElseGet(() -> old.beginningOf(instance)).equals(offset);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.node;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.serialization.ErasureLog.Cursor;
import io.holdfast.internal.serialization.ErasureLog.Entry;
import io.holdfast.internal.subscription.handler.FailureText;
import io.holdfast.internal.subscription.handler.HandlerException;
import io.holdfast.internal.subscription.handler.HandlerException.Blame;
import io.holdfast.internal.subscription.handler.OffsetWitnesses;
import io.holdfast.internal.subscription.handler.OwedEvents;
import io.holdfast.internal.subscription.handler.Receipt;
import io.holdfast.internal.subscription.reading.Delivery;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Progress;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Where a subscription's progress is stored, and how its handler is called. Nothing else tells the
 * kinds of handlers apart. Thread-safe; every failure comes in the stage. Offsets are in Cassandra
 * ({@code ReportedProgress}), in the handler's own database ({@code TransactionalProgress}), or
 * beside a read model in SQL ({@code LedgerProgress}). Here, <em>the store</em> means that place.
 *
 * <p>An instance <em>passes</em> events through a {@link Session}: it handles or parks them, and
 * moves on. A parked event has a <em>row</em> in Cassandra until its {@link #replay}. A handover
 * calls {@link #freeze} for each instance, and then {@link #assign}.
 */
public interface ProgressStore {
  /**
   * The stored progress of one instance.
   *
   * @param parked the versions that the store itself lists as parked, by stream. Each needs a row
   */
  record Position(FeedOffset offset, Map<String, Set<Long>> parked) {
    public Position(FeedOffset offset) {
      this(offset, Map.of());
    }

    /** Whether the rows include all events that the store lists. */
    public boolean isCoveredBy(List<ParkedEvent> rows) {
      return lacking(rows).isEmpty();
    }

    /** The listed versions that have none of these rows, in order. */
    public SortedMap<String, NavigableSet<Long>> lacking(List<ParkedEvent> rows) {
      SortedMap<String, NavigableSet<Long>> lacking = new TreeMap<>();
      parked.forEach((stream, versions) -> lacking.put(stream, new TreeSet<>(versions)));
      for (ParkedEvent row : rows) {
        lacking.getOrDefault(row.streamId(), new TreeSet<>()).remove(row.version());
      }
      lacking.values().removeIf(Set::isEmpty);
      return lacking;
    }

    public boolean lists(String stream, long fromVersion, long toVersion) {
      return parked.getOrDefault(stream, Set.of()).stream()
          .anyMatch(version -> version >= fromVersion && version <= toVersion);
    }
  }

  /** The outcome of an attempt to pass events. */
  sealed interface Commit {
    /** The handler has failed. After a timeout or an interrupt, the blame is {@code ifGivenUp}. */
    static Commit refusedBy(HandlerException failure, Blame ifGivenUp) {
      return new Refused(failure.blameOr(ifGivenUp), failure);
    }

    /** The events are passed. */
    record Committed() implements Commit {}

    /** The store is not where the instance left it, so the instance must open it again. */
    record Displaced() implements Commit {}

    /** The events are not passed. The blame says whether the attempt counts towards parking. */
    record Refused(Blame blame, Throwable cause) implements Commit {
      public String error() {
        return FailureText.of(cause);
      }
    }
  }

  /**
   * One run of an instance. Only {@link #current} may be called while another call is in flight.
   * After a failed stage the outcome is unknown, so {@link #open} must follow.
   */
  interface Session {
    /**
     * Finds where the instance continues, and repairs what a restore has left behind.
     *
     * @param reported the instance's own offset
     * @return empty if the offsets belong to another number of instances by now
     */
    CompletionStage<Optional<FeedOffset>> open(FeedOffset reported);

    /** Reads the position afresh; empty if somebody other than this session has changed it. */
    CompletionStage<Optional<Position>> current(FeedOffset reported);

    /** Gives events, perhaps none, to the handler, and moves on to the offset. */
    CompletionStage<Commit> handle(List<FeedEvent> events, FeedOffset offset);

    /**
     * Also records in the offset that a parked event is handled, in case a crash leaves its row.
     */
    default CompletionStage<Commit> handle(
        List<FeedEvent> events, FeedOffset offset, Optional<Receipt> receipt) {
      return handle(events, offset);
    }

    /** Moves on past an event whose row is stored. */
    CompletionStage<Commit> park(Delivery event);

    /** Lets the store list those of the instance's rows that an earlier release has passed. */
    default CompletionStage<Void> recordParked(List<ParkedEvent> listed) {
      return CompletableFuture.completedFuture(null);
    }

    /** Runs the callback for an erasure, at the instance's present offset. */
    CompletionStage<Commit> erase(Entry erasure, FeedOffset offset);

    /** Moves the erasure cursor without a callback, if the store has it. */
    default CompletionStage<Commit> skipErasures(Cursor to, FeedOffset offset) {
      return CompletableFuture.completedFuture(new Commit.Committed());
    }

    /** The last handled erasure, as the stored offset names it; empty if only reports do. */
    Optional<Cursor> erased();
  }

  /**
   * Called once, before any instance runs. Witnesses are the running nodes that have seen an offset
   * in the store. If there is one, an empty database is not new, but has lost its offsets.
   */
  default void meet(OffsetWitnesses witnesses) {}

  /** Reads the store, as {@code resume()} confirms only a restore that was seen. Never fails. */
  default CompletionStage<Void> beforeResume() {
    return CompletableFuture.completedFuture(null);
  }

  /** Rebuilds a read model in SQL for an operator; see {@code LedgerStore.rebuildOnRequest}. */
  default CompletionStage<Void> rebuild(Optional<FeedOffset> from, List<String> emptied) {
    return CompletableFuture.failedFuture(
        new IllegalArgumentException("it is not a read model in SQL on this node"));
  }

  /** A fault that the last read has found, and that does not stop the instances. */
  default Optional<String> warning() {
    return Optional.empty();
  }

  /** Whether offsets are stored with the effects. The instances' reports are only copies then. */
  boolean storesOffsets();

  /** Whether callers must wait for the instance because of these listed events, which lack rows. */
  default CompletionStage<Boolean> awaitsRows(OwedEvents listed) {
    return CompletableFuture.completedFuture(!listed.isEmpty());
  }

  /** Whether the store is a ledger, which has a table of all parked events. */
  default boolean listsParked() {
    return false;
  }

  /**
   * Whether a late transaction (one given up, or a former owner's) may still move the offset past a
   * parked event. Then only the event's rows keep it from being lost. So such a store removes them
   * itself, and only after it has committed the event with a {@link Receipt}.
   */
  default boolean mayPassParkedLate() {
    return false;
  }

  /**
   * Where an instance would continue. It changes nothing, and calls no handler of events.
   *
   * @return empty if the offsets belong to another number of instances
   */
  CompletionStage<Optional<Position>> read(
      Subscription definition, int instance, Optional<Progress> reported);

  /** How far an instance has followed the erasures. It changes nothing. */
  CompletionStage<Cursor> erased(Subscription definition, int instance);

  Session session(Subscription definition, int instance);

  /**
   * Gives a parked event to the handler. Its row may be removed afterwards.
   *
   * @param parts none if the event is gone, or is not for the handler
   */
  CompletionStage<Commit> replay(ParkedEvent event, List<FeedEvent> parts);

  /** Like {@link #replay}, for the automatic retry of an event that its instance has set aside. */
  default CompletionStage<Commit> retry(ParkedEvent event, List<FeedEvent> parts) {
    return replay(event, parts);
  }

  /** The reason why the number of instances cannot change like this; empty if it can. */
  default Optional<String> obstacle(int from, int to) {
    return Optional.empty();
  }

  /**
   * Makes the offset of an instance final, so that no late transaction changes it. May be retried.
   *
   * @param old the definition that asks for another number of instances
   * @return empty if that handover is over
   */
  CompletionStage<Optional<FeedOffset>> freeze(Subscription old, int instance, FeedOffset reported);

  /**
   * Divides the final offsets among the next instances. May be retried.
   *
   * @return where the next generation begins; empty if the handover is over
   */
  CompletionStage<Optional<FeedOffset>> assign(Subscription old, List<FeedOffset> finals);
}

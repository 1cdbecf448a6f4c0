// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscriptionstore;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.feed.offset.InstanceSlices;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of durable subscriptions to the feed: their definitions, the progress of their
 * instances, and their parked events. For Holdfast's own packages. Thread-safe; no method blocks.
 *
 * <p>Each instance has a row. Its owner is the id of the run that has {@linkplain #take taken} it
 * last.
 *
 * <p>Stages fail if storage fails. {@link #mayHaveTakenEffect} tells whether a failed change may
 * still have been stored.
 */
public interface SubscriptionStore {
  /**
   * The definition of a subscription.
   *
   * @param instances the number of slice ranges that share its work
   * @param generation a new id after each reset, and with each new number of instances
   * @param beginning where the generation begins
   * @param paused whether its instances are to pause
   * @param firstInstances the number at the first start; 0 if the number has never changed
   * @param nextInstances the number that the instances are to change to; 0 if there is none
   * @param build the build whose nodes may pass events; null if none was stored
   * @param interruption changes with each request to give up calls of the handler
   * @param pauseStamp changes with each request to pause or to resume, also with a repeated one
   */
  record Subscription(
      int instances,
      UUID generation,
      FeedOffset beginning,
      boolean paused,
      int firstInstances,
      int nextInstances,
      @Nullable String build,
      @Nullable UUID interruption,
      long pauseStamp) {
    public Subscription(
        int instances,
        UUID generation,
        FeedOffset beginning,
        boolean paused,
        int firstInstances,
        int nextInstances) {
      this(instances, generation, beginning, paused, firstInstances, nextInstances, null, null, 0);
    }

    public Subscription withBuild(@Nullable String text) {
      return new Subscription(
          instances,
          generation,
          beginning,
          paused,
          firstInstances,
          nextInstances,
          text,
          interruption,
          pauseStamp);
    }

    public boolean isRescaling() {
      return nextInstances != 0;
    }

    /** Whether the rescaling that an earlier definition asks for is still in progress. */
    public boolean isHandoverOf(Subscription earlier) {
      return generation.equals(earlier.generation) && isRescaling();
    }

    /** Whether this definition has the number of instances of an earlier one, and keeps it. */
    public boolean keepsInstancesOf(Subscription earlier) {
      return instances == earlier.instances && !isRescaling();
    }

    /** Parked events have a partition for each of the first instances, so they never move. */
    public int partitions() {
      return firstInstances == 0 ? instances : firstInstances;
    }

    /** Where an instance begins in this generation. */
    public FeedOffset beginningOf(int instance) {
      return InstanceSlices.within(beginning, InstanceSlices.slicesOf(instance, instances));
    }

    /**
     * Where an instance continues: at its stored offset if that belongs to this generation,
     * otherwise at the beginning of the generation.
     */
    public FeedOffset offsetOf(int instance, Optional<Progress> stored) {
      return stored
          .filter(progress -> progress.generation().equals(generation))
          .map(Progress::offset)
          .orElseGet(() -> beginningOf(instance));
    }

    /** The reason why neither a reset nor a further change of the number is possible now. */
    public IllegalArgumentException stillRescaling() {
      return new IllegalArgumentException(
          "its number of instances is changing from %s to %s. Try again when that is done; it needs a node that runs the subscription"
              .formatted(instances, nextInstances));
    }
  }

  /**
   * The progress of an instance. Once stored, it is called a report or a checkpoint.
   *
   * @param generation the subscription's generation that the offset belongs to; the offset has no
   *     meaning in any other generation
   * @param offset the offset after the last handled event
   * @param state the state of the instance, as one word
   * @param attempts how often its present work has failed
   * @param error the last failure
   * @param at the time of this report, or of its pulse's last beat, by the clock of the instance's
   *     node
   * @param pulse the node's sign of life, if the instance is idle and reports no more by itself
   */
  record Progress(
      UUID generation,
      FeedOffset offset,
      String state,
      int attempts,
      @Nullable String error,
      Instant at,
      @Nullable UUID pulse) {
    /** The state of an instance that has left its slices to those of the next generation. */
    public static final String HANDED_OVER = "HANDED_OVER";

    /**
     * A value of {@code attempts}: the instance runs, and has had no event since its last report.
     * Earlier releases ignore it, because they read attempts only while an instance retries.
     */
    public static final int IDLE = -1;

    public Progress(
        UUID generation,
        FeedOffset offset,
        String state,
        int attempts,
        @Nullable String error,
        Instant at) {
      this(generation, offset, state, attempts, error, at, null);
    }

    /** The same report, renewed by the last beat of its pulse. */
    public Progress withBeat(Optional<Instant> beat) {
      return new Progress(
          generation, offset, state, attempts, error, beat.filter(at::isBefore).orElse(at), pulse);
    }
  }

  /** The row of an operator's request. Each write gives it a new {@code token}, as its owner. */
  record RequestRow(UUID token, String text) {}

  /** An id for a new owner of an instance. */
  static UUID newOwner() {
    return CassandraStorage.newWriterId();
  }

  /** Whether a failed change may have been stored, or may be stored later. */
  static boolean mayHaveTakenEffect(Throwable failure) {
    return !(Stages.unwrap(failure) instanceof StorageException known)
        || known.effect() == Effect.UNKNOWN;
  }

  /**
   * Stores a subscription, unless there is one of that name. Returns the stored one. Fails with an
   * {@link IllegalArgumentException} if the store has no feed or the offset belongs to another
   * feed.
   *
   * @param from where it begins; resolved now, so that no later event is missed
   */
  CompletionStage<Subscription> register(String name, int instances, FeedOffset from);

  /** The definition. Fails with {@link Retirement.RetiredException} if deleted or renamed. */
  CompletionStage<Subscription> read(String name);

  /** Like {@link #read}, but also if its {@code build} is a {@link Retirement}. */
  CompletionStage<Optional<Subscription>> find(String name);

  /** Stores a definition as it is. Returns false if there is one of that name. */
  CompletionStage<Boolean> insert(String name, Subscription definition);

  /** Deletes the definition, if it has this build. */
  CompletionStage<Void> remove(String name, String build);

  /** The owners of all rows, by number. Former instances and the {@link #lease} have rows, too. */
  CompletionStage<Map<Integer, UUID>> owners(String name);

  /** Deletes the row of an instance, if it has this owner. */
  CompletionStage<Void> removeInstance(String name, int instance, UUID owner);

  /** Gives an instance this progress and a new owner, if {@code owner} (null: nobody) has it. */
  CompletionStage<Boolean> replaceInstance(
      String name, int instance, @Nullable UUID owner, Progress progress);

  /** The definitions of some subscriptions, with one request. */
  CompletionStage<Map<String, Subscription>> readEach(List<String> names);

  /** All definitions by name, also those that have a {@link Retirement}. */
  CompletionStage<SortedMap<String, Subscription>> findAll();

  /** A request, which has the row of an instance that cannot exist. */
  CompletionStage<Optional<RequestRow>> request(String name, int number);

  /** Stores a request, if its row has the token {@code before} (null: there is no row). */
  CompletionStage<Boolean> replaceRequest(
      String name, int number, @Nullable UUID before, RequestRow next);

  /** Replaces the build. Returns false if another one than {@code before} is stored. */
  CompletionStage<Boolean> setBuild(String name, @Nullable String before, @Nullable String next);

  /** Asks all nodes to give up the calls of the handler that hang. */
  CompletionStage<Void> interrupt(String name);

  /**
   * Restarts a subscription from an offset, which is resolved now. Fails with {@link
   * Subscription#stillRescaling} while the number of instances changes.
   */
  CompletionStage<Void> reset(String name, FeedOffset to);

  CompletionStage<Void> setPaused(String name, boolean paused);

  /**
   * Asks the instances to change their number, unless they have that number or are changing to it.
   * Fails with {@link Subscription#stillRescaling} while they change to another number.
   */
  default CompletionStage<Void> requestInstances(String name, int instances) {
    return read(name)
        .thenCompose(stored -> {
          int planned = stored.isRescaling() ? stored.nextInstances() : stored.instances();
          if (instances == planned) {
            return completedFuture(null);
          } else if (stored.isRescaling()) {
            throw stored.stillRescaling();
          }
          return setNextInstances(name, stored, instances)
              .thenCompose(
                  done -> done ? completedFuture(null) : requestInstances(name, instances));
        });
  }

  /** Passes the reason when this node must not use the store any more. */
  default void onShutOut(Consumer<String> action) {}

  /** False while this node must not use the store. That may end. */
  default boolean isFit() {
    return true;
  }

  /**
   * Replaces the next number of instances; 0 withdraws it.
   *
   * @return false if the generation or the next number differs from {@code before}
   */
  CompletionStage<Boolean> setNextInstances(String name, Subscription before, int next);

  /** Begins a generation with the next number of instances, unless the generation has changed. */
  CompletionStage<Void> rescale(String name, Subscription before, FeedOffset beginning);

  /**
   * Passes the right to replay parked events from one holder to the next; null is nobody.
   *
   * @param time whole seconds, after which nobody holds it
   * @return whether {@code next} holds it now
   */
  CompletionStage<Boolean> lease(
      String name, @Nullable UUID before, @Nullable UUID next, Duration time);

  /** A string for an offset, which {@link #resolve} also accepts after a restore. */
  default CompletionStage<String> bookmark(FeedOffset offset) {
    return completedFuture(offset.toString());
  }

  /** The offset of a bookmark, which the feed may still refuse; empty if it names other logs. */
  default CompletionStage<Optional<FeedOffset>> resolve(String bookmark) {
    return completedFuture(Optional.of(FeedOffset.parse(bookmark)));
  }

  /** Whether an offset is of this very store, but from before it was returned to service. */
  default CompletionStage<Boolean> isFromBeforeReturn(FeedOffset offset) {
    return completedFuture(false);
  }

  /** The progress of an instance; empty if it has no checkpoint. */
  CompletionStage<Optional<Progress>> progress(String name, int instance);

  /** Renews all reports that name a pulse. The beat must stay stored for the time {@code kept}. */
  CompletionStage<Void> beat(UUID pulse, Instant at, Duration kept);

  /**
   * Makes {@code owner} the owner of the instance. From now on, checkpoints of other owners are
   * refused. Returns the last checkpoint. May be retried after a failure.
   */
  CompletionStage<Optional<Progress>> take(String name, int instance, UUID owner);

  /** Whether nobody has taken the instance from an owner. */
  CompletionStage<Boolean> isOwner(String name, int instance, UUID owner);

  /**
   * Stores the progress of an instance. May be retried after a failure.
   *
   * @return false if the instance has another owner; then nothing is stored
   */
  CompletionStage<Boolean> checkpoint(String name, int instance, UUID owner, Progress progress);

  /** Parks in the partition {@code event.instance()}. Idempotent; a removed row stays removed. */
  CompletionStage<Void> park(String name, ParkedEvent event);

  /** All parked events of a partition, ordered by stream and version. */
  CompletionStage<List<ParkedEvent>> parked(String name, int partition);

  /** The first rows of a partition; fewer than {@code limit} only if there are no more. */
  CompletionStage<List<ParkedEvent>> firstParked(String name, int partition, int limit);

  /** The parked events of one stream in a range of versions, both inclusive. */
  CompletionStage<List<ParkedEvent>> parked(
      String name, int partition, String streamId, long fromVersion, long toVersion);

  /** Removes one row of a parked event. May be retried. */
  CompletionStage<Void> removeParked(String name, ParkedEvent event);
}

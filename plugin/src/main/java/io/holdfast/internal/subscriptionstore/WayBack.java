// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscriptionstore;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.schema.SchemaVersion;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.feed.offset.FeedPosition;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Keeps a downgrade possible: each Holdfast release that the schema version allows must understand
 * the rows of subscriptions. An operation that such a release could not follow fails with effect
 * {@code NONE}. Thread-safe.
 *
 * <p>{@link CassandraSubscriptions} asks before it writes. For example, an upcaster splits an event
 * into three parts, and two are handled. A release for schema version 7 cannot parse that offset
 * within an event. So the offset before it is stored, and a restart repeats two parts.
 */
final class WayBack {
  private final CassandraStorage storage;

  WayBack(CassandraStorage storage) {
    this.storage = storage;
  }

  CompletionStage<Void> allowRescaling() {
    return require(SchemaVersion::rescales, "rescaling");
  }

  /** Completes with the offset if a subscription may begin there. */
  CompletionStage<FeedOffset> allowBeginning(FeedOffset offset) {
    FeedPosition position = FeedPosition.of(offset);
    if (position.merged().isPresent()) { // It combines the offsets of several slice ranges.
      return require(SchemaVersion::rescales, "a merged offset").thenApply(done -> offset);
    }
    return position.isWithinEvent()
        ? require(SchemaVersion::storesParts, "an offset within an event").thenApply(done -> offset)
        : completedFuture(offset);
  }

  /**
   * The offset to store as progress. It may be an earlier one, so that events are delivered again.
   *
   * @param isFinal whether other instances take over there. They need its awaited entries, too
   * @param stored reads the stored offset, which stays if no newer one can be stored
   */
  CompletionStage<FeedOffset> ofProgress(
      FeedOffset offset, boolean isFinal, Supplier<CompletionStage<FeedOffset>> stored) {
    // An offset "awaits" the log entries that its reader has passed while they were undecided.
    // Earlier releases cannot parse that, and without the entries their events would be missed.
    boolean awaitsEntries = !FeedPosition.of(offset).withoutAwaited().equals(offset);
    if (awaitsEntries && !isFinal) {
      return stored.get();
    }
    return mayStore(offset)
        .thenCompose(may -> may ? completedFuture(offset) : beforeEvent(offset).orElseGet(stored));
  }

  /** Empty for the first event of a stream, because no offset can name the place before it. */
  private static Optional<CompletionStage<FeedOffset>> beforeEvent(FeedOffset offset) {
    return FeedPosition.of(offset).beforeEvent().map(CompletableFuture::<FeedOffset>completedStage);
  }

  /** The offset for a parked row. If it must not name a part, the row parks the whole event. */
  CompletionStage<FeedOffset> ofParked(FeedOffset after) {
    FeedOffset offset = FeedPosition.of(after).withoutAwaited();
    return mayStore(offset).thenApply(may -> may ? offset : FeedPosition.of(offset).afterEvent());
  }

  private CompletionStage<Boolean> mayStore(FeedOffset offset) {
    return FeedPosition.of(offset).isWithinEvent()
        ? storage.with(tables -> tables.allows(SchemaVersion::storesParts))
        : completedFuture(true);
  }

  private CompletionStage<Void> require(Predicate<SchemaVersion> feature, String name) {
    return storage.with(tables ->
        tables
            .allows(feature)
            .thenCompose(isAllowed ->
                isAllowed
                    ? completedFuture(null)
                    : failedFuture(tooEarly(name, tables.version()))));
  }

  private static StorageException tooEarly(String feature, SchemaVersion version) {
    return new StorageException(
        ("%s needs schema version 8, and the keyspace has schema version %s. A node that supports only that version"
                + " could not run the subscription any more. When all nodes have this build, run"
                + " `holdfast schema migrate`")
            .formatted(feature, version.number()),
        Effect.NONE);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.progress;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.subscription.FeedBatch.OffsetChange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.serialization.ErasureLog.Cursor;
import io.holdfast.internal.subscription.handler.HandlerException;
import io.holdfast.internal.subscription.handler.HandlerException.Blame;
import io.holdfast.internal.subscription.handler.OffsetText;
import io.holdfast.internal.subscription.node.ProgressStore;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The transactions of one run of an instance. Each replaces the offset that the one before has
 * stored.
 *
 * <p>A transaction that has failed may have been committed all the same, and somebody else may have
 * committed one meanwhile. So the stored offset is read after each failure. After any change, the
 * instance is displaced: it must open the store again. Even the offset that it has tried proves no
 * commit, because a former owner may have stored the same after parking the event. If the read
 * fails, too, the database is probably away, and the stage fails.
 *
 * <p>The links let a read tell the instance's own commits from a restore. For example, a read
 * begins at offset 10, while the instance commits 20 and tries 30. Each of these is a valid answer.
 * An answer of 5 shows that somebody else has changed the database.
 */
final class OffsetChain {
  /** An offset that this instance has read or tried to store, and the one that it tried next. */
  static final class Link {
    private final Optional<String> text;
    private volatile @Nullable Link next;

    private Link(Optional<String> text) {
      this.text = text;
    }

    /** Whether the offset is this one, or one that the instance has tried since. */
    boolean leadsTo(Optional<String> offset) {
      Link link = this;
      while (link != null && !link.text.equals(offset)) {
        link = link.next;
      }
      return link != null;
    }
  }

  private final int instance;
  private final Supplier<CompletionStage<Optional<String>>> read;
  private volatile Link stored = new Link(Optional.empty());

  // The stored string also names the number of instances, and the last erasure that was handled.
  private volatile int instancesInText = OffsetText.ANY;
  private volatile Cursor erased = Cursor.NONE;

  /** The last events, until a commit succeeds. Any failure of the database may quote them. */
  private volatile List<FeedEvent> uncommitted = List.of();

  OffsetChain(int instance, Supplier<CompletionStage<Optional<String>>> read) {
    this.instance = instance;
    this.read = read;
  }

  void beginAt(Optional<String> text, int instances, Cursor cursor) {
    stored = new Link(text);
    instancesInText = instances;
    erased = cursor;
  }

  Cursor erased() {
    return erased;
  }

  /** Call it before a read. {@link Link#leadsTo} then accepts the commits made during that read. */
  Link last() {
    return stored;
  }

  /** The same result, but a failure's text is withheld if it could quote personal data. */
  <T> CompletionStage<T> discreet(CompletionStage<T> call) {
    return Stages.translated(call, failure -> HandlerException.at(uncommitted, failure));
  }

  /** Commits a handled erasure, without events. The former cursor stays unless that succeeds. */
  CompletionStage<ProgressStore.Commit> commit(
      Cursor cursor,
      int instances,
      FeedOffset offset,
      Function<OffsetChange, CompletionStage<?>> transaction) {
    Cursor before = erased;
    erased = cursor;
    instancesInText = instances; // OffsetText can store a cursor only after a number of instances.
    return commit(List.of(), offset, transaction)
        .whenComplete((commit, failure) ->
            erased = commit instanceof ProgressStore.Commit.Committed ? cursor : before);
  }

  CompletionStage<ProgressStore.Commit> commit(
      List<FeedEvent> events,
      FeedOffset offset,
      Function<OffsetChange, CompletionStage<?>> transaction) {
    OffsetChange change =
        new OffsetChange(
            instance,
            stored.text,
            new OffsetText(instancesInText, Optional.of(offset), erased).text());
    Link tried = new Link(Optional.of(change.after()));
    stored.next = tried;
    if (!events.isEmpty()) {
      uncommitted = events;
    }
    return discreet(transaction.apply(change))
        .thenApply(done -> committed(tried))
        .exceptionallyCompose(failure -> outcomeAfter(change, HandlerException.of(failure)));
  }

  private ProgressStore.Commit committed(Link tried) {
    stored = tried;
    uncommitted = List.of();
    return new ProgressStore.Commit.Committed();
  }

  private CompletionStage<ProgressStore.Commit> outcomeAfter(
      OffsetChange change, HandlerException failure) {
    return discreet(read.get())
        .handle((storedNow, readFailure) -> {
          if (readFailure != null) {
            throw failure.followedBy(HandlerException.of(readFailure));
          }
          // The instance has not known of that parked event. Opening the store will list it.
          boolean storeHasEarlierParked = failure.earlierParked().isPresent();
          return storedNow.equals(change.before()) && !storeHasEarlierParked
              ? ProgressStore.Commit.refusedBy(failure, /* ifGivenUp= */ Blame.OUTAGE)
              : new ProgressStore.Commit.Displaced();
        });
  }
}

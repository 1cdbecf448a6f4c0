// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.concurrent.CompletableFuture.failedStage;

import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.subscription.FeedBatch;
import io.holdfast.eventstore.subscription.FeedBatch.OffsetChange;
import io.holdfast.eventstore.subscription.TransactionalFeedHandler;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.SharedRead;
import io.holdfast.internal.Stages;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/**
 * A handler that stores its offset in its own transactions, as one instance calls it.
 *
 * <p>A transaction that has failed may have been committed all the same, and another instance may
 * have committed one in the meantime. So the stored offset decides after each failure:
 *
 * <ul>
 *   <li>It is the new offset: the transaction was committed.
 *   <li>It is unchanged: the handler has failed.
 *   <li>It is another one: {@link OffsetMovedException}.
 *   <li>It cannot be read: {@link OffsetUnknownException}. The database is probably away, so this
 *       is not the fault of the events.
 * </ul>
 */
public final class TransactionalInstance implements InstanceHandler {
  /** Somebody else has changed the stored offset. The instance must continue from there. */
  public static final class OffsetMovedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    OffsetMovedException(int instance) {
      super("the stored offset of instance %s was changed by somebody else".formatted(instance));
    }
  }

  /** It is not known whether a transaction was committed. */
  public static final class OffsetUnknownException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    OffsetUnknownException(Throwable handling, Throwable reading) {
      super("%s; and the handler cannot read its offset: %s".formatted(handling, reading), reading);
    }
  }

  /** An offset that this instance has read or tried to store, and the one that it tried next. */
  private static final class Known {
    final Optional<String> text;
    volatile @Nullable Known next;

    Known(Optional<String> text) {
      this.text = text;
    }

    Known followedBy(String offset) {
      Known tried = new Known(Optional.of(offset));
      next = tried;
      return tried;
    }

    boolean leadsTo(Optional<String> offset) {
      Known known = this;
      while (known != null && !known.text.equals(offset)) {
        known = known.next;
      }
      return known != null;
    }
  }

  private final SharedRead<Boolean> comparison = new SharedRead<>(this::compare);
  private final int instance;
  private final int instances;
  private final TransactionalFeedHandler handler;
  private final Function<List<Delivery>, CompletionStage<List<FeedEvent>>> events;

  /** The offset that is stored, as far as this instance knows. There is one call at a time. */
  private volatile Known stored = new Known(Optional.empty());

  /** The number that the string of that offset begins with. */
  private volatile int storedFor = OffsetText.ANY;

  /** The last events, until a commit succeeds. Any failure of the database may quote them. */
  private volatile List<FeedEvent> uncommitted = List.of();

  /**
   * @param events the events of deliveries, which may have to be read again
   */
  public TransactionalInstance(
      int instance,
      int instances,
      TransactionalFeedHandler handler,
      Function<List<Delivery>, CompletionStage<List<FeedEvent>>> events) {
    this.instance = instance;
    this.instances = instances;
    this.handler = handler;
    this.events = events;
  }

  @Override
  public boolean storesOffset() {
    return true;
  }

  @Override
  public boolean hasLedger() {
    return handler instanceof LedgerHandler;
  }

  @Override
  public CompletionStage<Boolean> isCurrent() {
    return comparison.get();
  }

  /** Transactions may commit during the read. */
  private CompletionStage<Boolean> compare() {
    Known before = stored;
    return read(instance).thenApply(before::leadsTo);
  }

  @Override
  public CompletionStage<Optional<FeedOffset>> offset() {
    return read(instance)
        .thenApply(
            text -> {
              OffsetText parsed = OffsetText.parse(text);
              Optional<FeedOffset> offset = parsed.offsetAmong(instances);
              stored = new Known(text);
              storedFor = hasLedger() ? instances : parsed.instances();
              return offset;
            });
  }

  @Override
  public CompletionStage<Optional<FeedOffset>> seal(Supplier<CompletionStage<Void>> check) {
    return replace(
            instance,
            check,
            found ->
                found.instances() == OffsetText.NONE
                    ? found
                    : new OffsetText(OffsetText.NONE, found.offsetAmong(instances)))
        .thenApply(OffsetText::offset);
  }

  @Override
  public CompletionStage<Done> assign(
      int number, int among, FeedOffset offset, Supplier<CompletionStage<Void>> check) {
    return replace(number, check, found -> new OffsetText(among, Optional.of(offset)))
        .thenApply(done -> Done.getInstance());
  }

  /**
   * The check shows that the string was read during the handover, so no later offset is replaced.
   */
  private CompletionStage<OffsetText> replace(
      int number, Supplier<CompletionStage<Void>> check, UnaryOperator<OffsetText> change) {
    return read(number)
        .thenCompose(before -> check.get().thenApply(checked -> before))
        .thenCompose(
            before -> {
              OffsetText after = change.apply(OffsetText.parse(before));
              if (before.equals(Optional.of(after.text()))) {
                return completedStage(after);
              }
              FeedBatch batch =
                  new FeedBatch(
                      List.of(), Optional.of(new OffsetChange(number, before, after.text())));
              return EventHandling.call(uncommitted, () -> handler.handle(batch))
                  .thenApply(done -> after);
            });
  }

  private CompletionStage<Optional<String>> read(int number) {
    return EventHandling.call(uncommitted, () -> handler.offset(number))
        .thenApply(offset -> ((Optional<?>) offset).map(String.class::cast));
  }

  @Override
  public CompletionStage<Done> handle(List<Delivery> deliveries) {
    return events
        .apply(deliveries)
        .thenCompose(all -> commit(all, deliveries.get(deliveries.size() - 1).offset()));
  }

  @Override
  public CompletionStage<Done> moveTo(FeedOffset offset) {
    return commit(List.of(), offset);
  }

  @Override
  public CompletionStage<Done> parked(List<Delivery> parked) {
    if (handler instanceof LedgerHandler ledger) {
      OffsetChange change = changeTo(parked.get(parked.size() - 1).offset());
      return commit(change, () -> ledger.park(change, parked));
    }
    return InstanceHandler.super.parked(parked);
  }

  private OffsetChange changeTo(FeedOffset offset) {
    return new OffsetChange(
        instance, stored.text, new OffsetText(storedFor, Optional.of(offset)).text());
  }

  private CompletionStage<Done> commit(List<FeedEvent> handled, FeedOffset offset) {
    OffsetChange change = changeTo(offset);
    if (!handled.isEmpty()) {
      uncommitted = handled;
    }
    return commit(change, () -> handler.handle(new FeedBatch(handled, Optional.of(change))));
  }

  private CompletionStage<Done> commit(
      OffsetChange change, Callable<CompletionStage<?>> transaction) {
    Known tried = stored.followedBy(change.after());
    return EventHandling.call(uncommitted, transaction)
        .thenApply(value -> Done.getInstance())
        .exceptionallyCompose(failure -> decide(change, Stages.unwrap(failure)))
        .thenApply(
            done -> {
              stored = tried;
              uncommitted = List.of();
              return done;
            });
  }

  private CompletionStage<Done> decide(OffsetChange change, Throwable failure) {
    return read(instance)
        .exceptionallyCompose(
            unknown -> failedStage(new OffsetUnknownException(failure, Stages.unwrap(unknown))))
        .thenCompose(
            now -> {
              if (now.equals(Optional.of(change.after()))) {
                return completedStage(Done.getInstance());
              }
              return failedStage(
                  now.equals(change.before()) ? failure : new OffsetMovedException(instance));
            });
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.names;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.Clocks;
import io.holdfast.internal.Stages;
import io.holdfast.internal.subscription.builds.Build;
import io.holdfast.internal.subscription.handler.LedgerRows;
import io.holdfast.internal.subscription.names.RetiredName.OvertakenException;
import io.holdfast.internal.subscription.node.ErasureReport;
import io.holdfast.internal.subscription.node.SubscriptionFailures;
import io.holdfast.internal.subscriptionstore.Retirement;
import io.holdfast.internal.subscriptionstore.Retirement.Stage;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Progress;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Deletes and renames subscriptions. Thread-safe.
 *
 * <p>Both begin with a {@link Retirement}, at which all nodes stop the subscription. The marks say
 * how far the work has come, so the same call finishes it after a crash, and several callers may
 * work at once. A renaming marks the old name, copies its rows to a new name that is still marked,
 * declares the old one renamed, and only then puts the new one into service.
 *
 * @param ledger the database of a read model in SQL
 */
public record SubscriptionNames(
    SubscriptionStore store, Clocks clocks, Supplier<UUID> ids, Optional<LedgerRows> ledger) {
  public static SubscriptionNames of(SubscriptionStore store, Optional<LedgerRows> ledger) {
    return new SubscriptionNames(store, Clocks.system(), SubscriptionStore::newOwner, ledger);
  }

  /** Also removes the rows that a name without a subscription has left. */
  public CompletionStage<Void> delete(String name) {
    return translated(name, "deleted", deleteRows(name));
  }

  private CompletionStage<Void> deleteRows(String name) {
    return store
        .find(name)
        .thenCompose(
            found -> {
              RetiredName retired = found.flatMap(row -> retired(name, row)).orElse(null);
              if (retired == null) {
                return beginDeletion(name, found, found.map(Subscription::build));
              } else if (retired.mark().stage() == Stage.DELETING) {
                requireLedger(name, Optional.ofNullable(retired.mark().build()));
                return finishDeletion(retired);
              }
              return partner(retired)
                  .thenCompose(
                      partner -> {
                        if (retired.mark().stage() == Stage.LEAVING) {
                          throw rejected(name, retired.mark().explanation());
                        } else if (partner.isPresent()) {
                          throw rejected(name, "its renaming is unfinished; repeat that first");
                        }
                        return beginDeletion(name, found, Optional.empty());
                      });
            });
  }

  private CompletionStage<Void> beginDeletion(
      String name, Optional<Subscription> found, Optional<String> build) {
    requireLedger(name, build);
    Retirement mark = Retirement.first(Stage.DELETING, ids.get(), "", build.orElse(null));
    Subscription row =
        found.orElseGet(
            () -> new Subscription(1, mark.token(), FeedOffset.beginning(), false, 0, 0));
    // Nothing is marked if the database cannot be used.
    return ledger
        .map(sql -> sql.has(name))
        .orElse(completedFuture(false))
        .thenCompose(
            usable ->
                found.isPresent()
                    ? store.setBuild(name, row.build(), mark.text())
                    : store.insert(name, row.withBuild(mark.text())))
        .thenCompose(
            isMarked ->
                isMarked
                    ? finishDeletion(new RetiredName(store, clocks, name, row, mark))
                    : deleteRows(name));
  }

  private CompletionStage<Void> finishDeletion(RetiredName old) {
    return unlessOvertaken(
        old.awaitInstances()
            .thenCompose(
                stopped -> ledger.map(sql -> sql.delete(old.held())).orElse(completedFuture(null)))
            .thenCompose(deleted -> old.clear())
            .thenCompose(cleared -> store.remove(old.name(), old.mark().text())));
  }

  public CompletionStage<Void> rename(String from, String to) {
    return translated(from, "renamed", renameRows(from, to));
  }

  /** Does the next stage, and looks again. */
  private CompletionStage<Void> renameRows(String from, String to) {
    return store
        .find(from)
        .thenCompose(
            found -> {
              Subscription row = found.orElseThrow(() -> rejected(from, "it does not exist"));
              RetiredName old = retired(from, row).orElse(null);
              if (old == null) {
                return beginRenaming(from, row, to).thenCompose(done -> renameRows(from, to));
              } else if (!old.mark().other().equals(to) || old.mark().stage() == Stage.ARRIVING) {
                throw rejected(from, old.mark().explanation());
              }
              return old.mark().stage() == Stage.LEAVING
                  ? unlessOvertaken(move(old, to)).thenCompose(done -> renameRows(from, to))
                  : finishRenaming(old);
            });
  }

  private CompletionStage<?> beginRenaming(String from, Subscription row, String to) {
    requireLedger(from, Optional.ofNullable(row.build()));
    Retirement mark = Retirement.first(Stage.LEAVING, ids.get(), to, row.build());
    return obstacle(from, row, to)
        .thenCompose(
            obstacle ->
                obstacle.isEmpty()
                    ? store.setBuild(from, row.build(), mark.text())
                    : store
                        .find(from)
                        .thenApply(
                            now -> {
                              // Otherwise the obstacle is the work of another caller.
                              if (now.flatMap(same -> retired(from, same)).isEmpty()) {
                                throw rejected(from, obstacle.get());
                              }
                              return false;
                            }));
  }

  private CompletionStage<Optional<String>> obstacle(String from, Subscription row, String to) {
    if (row.isRescaling()) {
      return completedFuture(Optional.ofNullable(row.stillRescaling().getMessage()));
    }
    CompletionStage<Optional<String>> inLedger =
        ledger.map(sql -> obstacleIn(sql, from, to)).orElse(completedFuture(Optional.empty()));
    return store
        .find(to)
        .thenCombine(inLedger, (other, sql) -> other.map(any -> taken(to)).or(() -> sql));
  }

  private CompletionStage<Optional<String>> obstacleIn(LedgerRows sql, String from, String to) {
    String missing =
        "this database has none of its offsets. Name the right one; or, if it has never handled an event, delete it";
    return sql.has(from)
        .thenCombine(
            sql.has(to),
            (hasOld, hasNew) ->
                hasOld ? Optional.of(taken(to)).filter(any -> hasNew) : Optional.of(missing));
  }

  private static String taken(String name) {
    return "the name '%s' is taken. Delete that subscription, and try again".formatted(name);
  }

  private CompletionStage<Void> move(RetiredName old, String to) {
    Retirement leaving = old.mark();
    requireLedger(old.name(), Optional.ofNullable(leaving.build()));
    Retirement arriving =
        new Retirement(Stage.ARRIVING, leaving.token(), ids.get(), old.name(), leaving.build());
    return old.awaitInstances()
        .thenCompose(stopped -> store.insert(to, old.row().withBuild(arriving.text())))
        .thenCompose(inserted -> partner(old))
        .thenCompose(next -> old.confirm().thenApply(marked -> next))
        .thenCompose(next -> move(old, next.orElseThrow(() -> rejected(old.name(), taken(to)))));
  }

  private CompletionStage<Void> move(RetiredName old, RetiredName next) {
    Retirement renamed =
        new Retirement(Stage.RENAMED, old.mark().token(), next.mark().copy(), next.name(), null);
    return copy(old, next)
        .thenCompose(
            copied ->
                ledger
                    .map(sql -> sql.rename(old.held(), next.name()))
                    .orElse(completedFuture(null)))
        .thenCompose(moved -> store.setBuild(old.name(), old.mark().text(), renamed.text()))
        .thenAccept(done -> {});
  }

  /** The offsets are fenced first, so each event that they have passed has its row by then. */
  private CompletionStage<Void> copy(RetiredName old, RetiredName next) {
    List<Integer> rows =
        IntStream.range(0, next.row().instances())
            .flatMap(instance -> IntStream.of(instance, ErasureReport.rowOf(instance)))
            .boxed()
            .toList();
    return store
        .owners(next.name())
        .thenCompose(
            owners ->
                Stages.oneByOne(
                    rows, row -> takeAndCopy(old, next, row, Optional.ofNullable(owners.get(row)))))
        .thenCompose(
            copied ->
                old.eachParked(next, row -> store.park(next.name(), copyOf(row, old.mark()))));
  }

  private CompletionStage<?> takeAndCopy(
      RetiredName old, RetiredName next, int instance, Optional<UUID> owner) {
    return store
        .take(old.name(), instance, ids.get())
        .thenCompose(
            last ->
                last.isEmpty() ? completedFuture(null) : copy(next, instance, owner, last.get()));
  }

  /** If another owner has come, another caller has stored the same offset. */
  private CompletionStage<Void> copy(
      RetiredName next, int instance, Optional<UUID> owner, Progress last) {
    boolean keepsState = instance < 0 || last.state().equals(Progress.HANDED_OVER);
    String state = keepsState ? last.state() : State.STOPPED.name();
    Progress copy = new Progress(last.generation(), last.offset(), state, 0, null, last.at());
    return next.confirm()
        .thenCompose(
            marked -> store.replaceInstance(next.name(), instance, owner.orElse(null), copy))
        .thenAccept(done -> {});
  }

  /**
   * All callers give the copy the same id. It is new to the name, which may have had the original:
   * a removed row never comes back.
   */
  private static ParkedEvent copyOf(ParkedEvent row, Retirement mark) {
    long salt = mark.token().getMostSignificantBits() ^ mark.token().getLeastSignificantBits();
    UUID id = row.generation();
    return new ParkedEvent(
        row.instance(),
        row.streamId(),
        row.version(),
        row.offset(),
        row.attempts(),
        row.error(),
        row.parkedAt(),
        new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits() ^ (salt >>> 2)));
  }

  private CompletionStage<Void> finishRenaming(RetiredName old) {
    return partner(old)
        .thenCompose(
            next -> next.map(own -> release(own, old.mark())).orElse(completedFuture(null)))
        .thenCompose(released -> unlessOvertaken(old.clear()));
  }

  /** A late caller may have inserted the new name again, after it was used and deleted. */
  private CompletionStage<Void> release(RetiredName next, Retirement renamed) {
    Retirement mark = next.mark();
    return mark.copy().equals(renamed.copy())
        ? store.setBuild(next.name(), mark.text(), mark.build()).thenAccept(done -> {})
        : store.remove(next.name(), mark.text());
  }

  /** The other name, while it has a mark of the same renaming. */
  private CompletionStage<Optional<RetiredName>> partner(RetiredName one) {
    String name = one.mark().other();
    return store
        .find(name)
        .thenApply(
            found ->
                found
                    .flatMap(row -> retired(name, row))
                    .filter(other -> other.mark().token().equals(one.mark().token())));
  }

  private Optional<RetiredName> retired(String name, Subscription row) {
    return Retirement.in(row.build()).map(mark -> new RetiredName(store, clocks, name, row, mark));
  }

  private void requireLedger(String name, Optional<String> build) {
    if (ledger.isEmpty()
        && build.map(Build.Stored::parse).filter(Build.Stored::hasLedger).isPresent()) {
      throw rejected(
          name,
          "it is a read model with rows in a SQL database. Call the method of JdbcReadModel, or give the tool --jdbc-url");
    }
  }

  private static CompletionStage<Void> unlessOvertaken(CompletionStage<Void> stage) {
    return stage.exceptionallyCompose(
        failure ->
            Stages.unwrap(failure) instanceof OvertakenException
                ? completedFuture(null)
                : failedFuture(failure));
  }

  public static RejectedException rejected(String name, String reason) {
    return new RejectedException(
        SubscriptionFailures.ALL_STREAMS, "subscription '%s': %s".formatted(name, reason));
  }

  private static CompletionStage<Void> translated(
      String name, String change, CompletionStage<Void> stage) {
    return Stages.translated(
        stage,
        failure ->
            failure instanceof RejectedException
                ? failure
                : new UnknownOutcomeException(
                    SubscriptionFailures.ALL_STREAMS,
                    "subscription '%s' may be stopped and partly %s. Repeat the call or command to finish: %s"
                        .formatted(name, change, failure),
                    failure));
  }
}

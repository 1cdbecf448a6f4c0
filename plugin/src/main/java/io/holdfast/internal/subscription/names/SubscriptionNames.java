// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.names;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.eventstore.subscription.InstanceStatus.State;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.reserved.SubscriptionInstancesKeys;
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
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Deletes and renames subscriptions. Thread-safe.
 *
 * <p>A subscription has rows in several tables, which cannot change together. So the work begins
 * with a {@link Retirement} in place of the stored build. All nodes then stop it. Each call reads
 * the retirements, and continues from there. So a repeated call finishes the work after a crash,
 * and several callers may work at once. Each write of a retirement, as by {@code setBuild}, is
 * conditional. Before any other change, a caller confirms the retirement: it reads it again, and
 * stops if another caller has overtaken it.
 *
 * <pre>
 * old name    new name    next step
 * in service  -           beginDeletion or beginRenaming retires the old name
 * DELETING    -           finishDeletion removes all rows, and the retirement last
 * LEAVING     -           reserveAndTransfer inserts the new name
 * LEAVING     ARRIVING    transfer copies offsets and parked events, and moves the SQL rows
 * RENAMED     ARRIVING    finishRenaming puts the new name into service,
 * RENAMED     in service  and then removes the old name's rows, except for its retirement
 * </pre>
 *
 * <p>The two names are never in service together, or both would handle the same events. Their
 * retirements share the renaming's {@code token}. A retirement's {@code copy} identifies one insert
 * of the new name.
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
    return translated(name, "deleted", continueDeletion(name));
  }

  private CompletionStage<Void> continueDeletion(String name) {
    return store
        .find(name)
        .thenCompose(found -> {
          RetiredName retired = found.flatMap(row -> ifRetired(name, row)).orElse(null);
          if (retired == null) {
            return beginDeletion(name, found, found.map(Subscription::build));
          } else if (retired.retirement().stage() == Stage.DELETING) {
            requireLedger(name, Optional.ofNullable(retired.retirement().build()));
            return finishDeletion(retired);
          }
          return findPartner(retired).thenCompose(partner -> deleteIfRenamed(retired, partner));
        });
  }

  /** Deletes a name that a renaming has left behind. Refuses while that renaming is unfinished. */
  private CompletionStage<Void> deleteIfRenamed(RetiredName old, Optional<RetiredName> partner) {
    if (old.retirement().stage() == Stage.LEAVING) {
      throw rejected(old.name(), old.retirement().explanation());
    } else if (partner.isPresent()) { // The other name still has its retirement.
      throw rejected(old.name(), "its renaming is unfinished; repeat that first");
    }
    return beginDeletion(old.name(), Optional.of(old.row()), /* build= */ Optional.empty());
  }

  /**
   * The retirement keeps the {@code build}, which tells later callers whether there are SQL rows.
   */
  private CompletionStage<Void> beginDeletion(
      String name, Optional<Subscription> found, Optional<String> build) {
    requireLedger(name, build);
    Retirement retirement =
        Retirement.first(Stage.DELETING, ids.get(), /* other= */ "", build.orElse(null));
    // A name without a subscription needs a row for the retirement: one instance, never rescaled.
    Subscription placeholder =
        new Subscription(1, retirement.token(), FeedOffset.beginning(), /* paused= */ false, 0, 0);
    Subscription row = found.orElse(placeholder);
    RetiredName old = new RetiredName(store, clocks, name, row, retirement);
    // The query only tests the SQL database: if that fails, the subscription stays in service.
    var sqlTest = ledger.map(sql -> sql.has(name)).orElse(completedFuture(false));
    return sqlTest
        .thenCompose(answered ->
            found.isPresent()
                ? store.setBuild(name, row.build(), retirement.text())
                : store.insert(name, row.withBuild(retirement.text())))
        .thenCompose(isRetired -> isRetired ? finishDeletion(old) : continueDeletion(name));
  }

  private CompletionStage<Void> finishDeletion(RetiredName old) {
    return ignoreOvertaken(
        old.awaitInstances()
            .thenCompose(stopped -> changeLedger(sql -> sql.delete(old.held())))
            .thenCompose(deleted -> old.clear()) // all rows but the one with the retirement
            .thenCompose(cleared -> store.remove(old.name(), old.retirement().text())));
  }

  /**
   * Does nothing without a ledger. {@link RetiredName#held} lets the change confirm the retirement.
   */
  private CompletionStage<Void> changeLedger(Function<LedgerRows, CompletionStage<Void>> change) {
    return ledger.map(change).orElse(completedFuture(null));
  }

  public CompletionStage<Void> rename(String from, String to) {
    return translated(from, "renamed", continueRenaming(from, to));
  }

  /** Does the next step of the table above, and then reads the retirements again. */
  private CompletionStage<Void> continueRenaming(String from, String to) {
    return store
        .find(from)
        .thenCompose(found -> {
          Subscription row = found.orElseThrow(() -> rejected(from, "it does not exist"));
          RetiredName old = ifRetired(from, row).orElse(null);
          if (old == null) {
            return beginRenaming(from, row, to).thenCompose(done -> continueRenaming(from, to));
          } else if (!old.retirement().other().equals(to)
              || old.retirement().stage() == Stage.ARRIVING) {
            // A deletion or another renaming has the name.
            throw rejected(from, old.retirement().explanation());
          }
          return old.retirement().stage() == Stage.LEAVING
              ? ignoreOvertaken(reserveAndTransfer(old, to))
                  .thenCompose(done -> continueRenaming(from, to))
              : finishRenaming(old);
        });
  }

  private CompletionStage<?> beginRenaming(String from, Subscription row, String to) {
    requireLedger(from, Optional.ofNullable(row.build()));
    Retirement retirement = Retirement.first(Stage.LEAVING, ids.get(), to, row.build());
    return obstacle(from, row, to)
        .thenCompose(reason ->
            reason.isEmpty()
                ? store.setBuild(from, row.build(), retirement.text()).thenAccept(isRetired -> {})
                : store.find(from).thenAccept(now -> rejectUnmarked(from, now, reason.get())));
  }

  /**
   * A retirement overrules the obstacle: another caller of this renaming may have taken the new
   * name.
   */
  private void rejectUnmarked(String from, Optional<Subscription> now, String obstacle) {
    if (now.flatMap(row -> ifRetired(from, row)).isEmpty()) {
      throw rejected(from, obstacle);
    }
  }

  /** The reason why the renaming cannot begin; empty if it can. */
  private CompletionStage<Optional<String>> obstacle(String from, Subscription row, String to) {
    if (row.isRescaling()) {
      return completedFuture(Optional.ofNullable(row.stillRescaling().getMessage()));
    }
    CompletionStage<Optional<String>> inLedger =
        ledger.map(sql -> obstacleIn(sql, from, to)).orElse(completedFuture(Optional.empty()));
    var inCassandra = store.find(to).thenApply(existing -> existing.map(any -> taken(to)));
    return inCassandra.thenCombine(inLedger, (first, second) -> first.or(() -> second));
  }

  private CompletionStage<Optional<String>> obstacleIn(LedgerRows sql, String from, String to) {
    String missing =
        "this database has none of its offsets. Name the right one; or, if it has never handled an event, delete it";
    return sql.has(from)
        .thenCombine(
            sql.has(to),
            (hasOld, hasNew) -> {
              if (!hasOld) {
                return Optional.of(missing);
              }
              return hasNew ? Optional.of(taken(to)) : Optional.empty();
            });
  }

  private static String taken(String name) {
    return "the name '%s' is taken. Delete that subscription, and try again".formatted(name);
  }

  private CompletionStage<Void> reserveAndTransfer(RetiredName old, String to) {
    Retirement leaving = old.retirement();
    requireLedger(old.name(), Optional.ofNullable(leaving.build()));
    Retirement arriving =
        new Retirement(Stage.ARRIVING, leaving.token(), ids.get(), old.name(), leaving.build());
    return old.awaitInstances()
        .thenCompose(stopped -> store.insert(to, old.row().withBuild(arriving.text())))
        .thenCompose(inserted -> findPartner(old)) // Another caller's insert is as good.
        // No partner means that the name is taken, unless another caller has finished the renaming.
        .thenCompose(next -> old.confirm().thenApply(confirmed -> next))
        .thenApply(next -> next.orElseThrow(() -> rejected(old.name(), taken(to))))
        .thenCompose(next -> transfer(old, next));
  }

  private CompletionStage<Void> transfer(RetiredName old, RetiredName next) {
    UUID copy = next.retirement().copy();
    Retirement renamed =
        new Retirement(
            Stage.RENAMED, old.retirement().token(), copy, next.name(), /* build= */ null);
    return copyOffsets(old, next)
        .thenCompose(copied -> copyParked(old, next))
        .thenCompose(copied -> changeLedger(sql -> sql.rename(old.held(), next.name())))
        .thenCompose(moved -> store.setBuild(old.name(), old.retirement().text(), renamed.text()))
        .thenAccept(done -> {});
  }

  /** Copies two rows for each instance: its offset, and its {@link ErasureReport}. */
  private CompletionStage<Void> copyOffsets(RetiredName old, RetiredName next) {
    List<Integer> rowNrs =
        IntStream.range(0, next.row().instances())
            .flatMap(instance ->
                IntStream.of(instance, SubscriptionInstancesKeys.erasureReport(instance)))
            .boxed()
            .toList();
    return store
        .owners(next.name()) // Each copy is written on the condition that its row keeps this owner.
        .thenCompose(
            owners -> Stages.oneByOne(rowNrs, nr -> fenceAndCopy(old, next, nr, owners.get(nr))));
  }

  /**
   * Must follow {@link #copyOffsets}. An instance that still runs could otherwise park an event
   * after this copy, and store an offset past it. The new name would lose that event.
   */
  private CompletionStage<Void> copyParked(RetiredName old, RetiredName next) {
    return old.eachParked( // It confirms the guard's retirement before it writes.
        /* guard= */ next, row -> store.park(next.name(), withNewId(row, old.retirement())));
  }

  /** First becomes the owner of the old row, so that its instance cannot change it any more. */
  private CompletionStage<?> fenceAndCopy(
      RetiredName old, RetiredName next, int nr, @Nullable UUID nextOwner) {
    return store
        .take(old.name(), nr, ids.get())
        .thenCompose(row ->
            row.isEmpty() ? completedFuture(null) : storeCopy(next, nr, nextOwner, row.get()));
  }

  /** Writes only if the new row still has this owner. If not, another caller has made the copy. */
  private CompletionStage<Void> storeCopy(
      RetiredName next, int rowNr, @Nullable UUID owner, Progress last) {
    boolean isErasureReport = rowNr < 0; // Its state holds the place in the log of erasures.
    boolean keepsState = isErasureReport || last.state().equals(Progress.HANDED_OVER);
    String state = keepsState ? last.state() : State.STOPPED.name();
    Progress copy =
        new Progress(last.generation(), last.offset(), state, 0, /* error= */ null, last.at());
    return next.confirm()
        .thenCompose(confirmed -> store.replaceInstance(next.name(), rowNr, owner, copy))
        .thenAccept(done -> {});
  }

  /**
   * A removed row can never be stored again, so a renaming from A to B and back needs new ids. They
   * are derived from the renaming's token, so that all callers write the same copy.
   */
  private static ParkedEvent withNewId(ParkedEvent row, Retirement retirement) {
    long salt =
        retirement.token().getMostSignificantBits() ^ retirement.token().getLeastSignificantBits();
    long saltBelowVariant = salt >>> 2; // The two highest bits are the UUID's variant.
    UUID id = row.generation(); // It identifies the row, and is not the subscription's generation.
    return new ParkedEvent(
        row.instance(),
        row.streamId(),
        row.version(),
        row.offset(),
        row.attempts(),
        row.error(),
        row.parkedAt(),
        new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits() ^ saltBelowVariant));
  }

  private CompletionStage<Void> finishRenaming(RetiredName old) {
    return findPartner(old)
        .thenCompose(next ->
            next.map(own -> activateOrRemove(own, old.retirement())).orElse(completedFuture(null)))
        .thenCompose(released -> ignoreOvertaken(old.clear()));
  }

  /**
   * Puts the new name into service, if its row is the one that got the copies. It may be another: a
   * caller stalls before its insert, a second one finishes the renaming, the new name is deleted,
   * and then the insert arrives. That row has no offsets, and is removed.
   */
  private CompletionStage<Void> activateOrRemove(RetiredName next, Retirement renamed) {
    Retirement retirement = next.retirement();
    return retirement.copy().equals(renamed.copy())
        ? store.setBuild(next.name(), retirement.text(), retirement.build()).thenAccept(done -> {})
        : store.remove(next.name(), retirement.text());
  }

  /** The other name, while it has a retirement of the same renaming. */
  private CompletionStage<Optional<RetiredName>> findPartner(RetiredName one) {
    String name = one.retirement().other();
    return store
        .find(name)
        .thenApply(found ->
            found
                .flatMap(row -> ifRetired(name, row))
                .filter(other -> other.retirement().token().equals(one.retirement().token())));
  }

  private Optional<RetiredName> ifRetired(String name, Subscription row) {
    return Retirement.in(row.build())
        .map(retirement -> new RetiredName(store, clocks, name, row, retirement));
  }

  private void requireLedger(String name, Optional<String> build) {
    if (ledger.isEmpty()
        && build.map(Build.Stored::parse).filter(Build.Stored::hasLedger).isPresent()) {
      throw rejected(
          name,
          "it is a read model with rows in a SQL database. Call the method of JdbcReadModel, or give the tool --jdbc-url");
    }
  }

  private static CompletionStage<Void> ignoreOvertaken(CompletionStage<Void> stage) {
    return stage.exceptionallyCompose(failure ->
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

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import io.holdfast.eventstore.Blocking;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.subscription.FeedBatch.OffsetChange;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.subscription.LedgerHandler.DatabaseException;
import io.holdfast.internal.subscription.LocalSubscription;
import io.holdfast.internal.subscription.OffsetText;
import io.holdfast.internal.subscription.SubscriptionFailures;
import io.holdfast.internal.subscription.store.SubscriptionStore.Subscription;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The offsets of a read model, within one transaction.
 *
 * <p>A restore may undo a change of the number of instances, or a part of it. The stored offsets
 * then belong to other slices. Such an instance begins again where the subscription began, which is
 * safe because {@link Effects} leaves out what the database has.
 */
record Offsets(LocalSubscription local, Ledger ledger) {
  Optional<String> read(int instance) throws SQLException {
    Optional<String> stored = ledger.offset(instance);
    int meantFor = OffsetText.parse(stored).instances();
    if (stored.isEmpty() || meantFor == local.definition().instances()) {
      return stored;
    }
    Subscription now = Blocking.await(local.read());
    if (!now.isRescaling()
        && instance < now.instances()
        && meantFor != now.instances()
        && ledger.lockOffset(instance).equals(stored)) {
      ledger.storeOffset(new OffsetChange(instance, stored, atBeginning(now.instances())));
    }
    return ledger.offset(instance);
  }

  /** Makes an instance begin again at its offset, so that it lists its parked events anew. */
  void disturb(int instance) throws SQLException {
    Optional<String> stored = ledger.lockOffset(instance);
    if (stored.isPresent()) {
      ledger.storeOffset(
          new OffsetChange(instance, stored, OffsetText.parse(stored).unexpectedText()));
    }
  }

  /** Locks an offset and replaces it, if it is the expected one. */
  void replace(OffsetChange change) throws SQLException {
    if (!ledger.storeOffset(change)) {
      throw new DatabaseException(
          "the offset of instance %s has changed".formatted(change.instance()), null);
    }
  }

  /**
   * Replaces an offset without events. The first one of a new instance is right only if the
   * database still has the final ones of the old instances.
   */
  void move(OffsetChange change) throws SQLException {
    Subscription now = Blocking.await(local.read());
    int next = now.nextInstances();
    boolean isFirst =
        now.isRescaling() && OffsetText.parse(Optional.of(change.after())).instances() == next;
    replace(
        isFirst && !areHandedOver(now)
            ? new OffsetChange(change.instance(), change.before(), atBeginning(next))
            : change);
  }

  private boolean areHandedOver(Subscription now) throws SQLException {
    Map<Integer, String> all = ledger.lockOffsets();
    return IntStream.range(0, now.instances())
        .mapToObj(instance -> OffsetText.parse(Optional.ofNullable(all.get(instance))))
        .allMatch(
            text ->
                text.instances() == OffsetText.NONE
                    || (text.instances() == now.nextInstances() && text.offset().isPresent()));
  }

  /**
   * Puts all instances at an offset. Each gets a row, so that no transaction that expects none can
   * commit.
   */
  void reset(Optional<FeedOffset> from) throws SQLException {
    Subscription before = Blocking.await(local.read());
    FeedOffset begin =
        Blocking.await(local.consumer(before).store().findOffset(from.orElse(before.beginning())));
    for (int instance = 0; instance < before.instances(); instance++) {
      FeedOffset own =
          InstanceSlices.within(begin, InstanceSlices.slicesOf(instance, before.instances()));
      ledger.overwriteOffset(instance, new OffsetText(before.instances(), Optional.of(own)).text());
    }
    // All rows are locked now, so a later change of the number hands the new offsets over.
    Subscription now = Blocking.await(local.read());
    if (now.isRescaling() || now.instances() != before.instances()) {
      throw new RejectedException(
          SubscriptionFailures.ALL_STREAMS,
          "read model '%s' is changing its number of instances. Rebuild it when that is done"
              .formatted(local.name()));
    }
  }

  private static String atBeginning(int instances) {
    return new OffsetText(instances, Optional.empty()).text();
  }
}

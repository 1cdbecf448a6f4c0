// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.progress;

import io.holdfast.internal.subscription.handler.LedgerStore;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.ProgressStore;

/** The only place that tells the kinds of handlers apart. */
public final class ProgressStores {
  private ProgressStores() {}

  /** The store for a subscription's kind of handler. */
  public static ProgressStore of(LocalSubscription local) {
    return local
        .handling()
        .transactional()
        .<ProgressStore>map(handler ->
            handler instanceof LedgerStore ledger
                ? LedgerProgress.attachedTo(ledger, local)
                : new TransactionalProgress(local, handler))
        .orElseGet(() -> new ReportedProgress(local));
  }
}

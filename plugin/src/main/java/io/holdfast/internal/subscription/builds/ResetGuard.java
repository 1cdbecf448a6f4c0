// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.builds;

import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The check that the Java API and the command-line tool make before a reset that is not forced. */
public final class ResetGuard {
  private ResetGuard() {}

  /** Fails if the reset might skip events, and the subscription's build must get them all. */
  public static CompletionStage<Void> check(SubscriptionStore store, String name, FeedOffset to) {
    if (to.equals(FeedOffset.beginning()) || to.equals(FeedOffset.streamsFirst())) {
      return CompletableFuture.completedFuture(null);
    }
    return store
        .read(name)
        .thenAccept(
            row -> {
              if (Build.Stored.in(row).filter(Build.Stored::refusesSkipping).isPresent()) {
                throw new IllegalArgumentException(
                    "subscription '%s' must get every event, as that of a process manager does, and a reset to '%s' might skip some. Reset it to the beginning or to streams-first. To skip on purpose, use forceReset or --force"
                        .formatted(name, to));
              }
            });
  }
}

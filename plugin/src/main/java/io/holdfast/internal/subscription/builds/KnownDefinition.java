// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.builds;

import io.holdfast.internal.async.SharedRead;
import io.holdfast.internal.subscription.handler.EventConsumer;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A subscription's row as this node has last read it, and its meaning for the node's own build.
 * Concurrent callers share a read. Thread-safe.
 */
public final class KnownDefinition {
  private record Parsed(@Nullable String text, Optional<Build.Stored> build, Selection selection) {}

  private final EventConsumer consumer;
  private final Build build;
  private final SharedRead<Subscription> reads;
  private volatile Subscription latest;
  private volatile @Nullable Parsed parsed;

  public KnownDefinition(
      EventConsumer consumer,
      Build build,
      Subscription first,
      Supplier<CompletionStage<Subscription>> read) {
    this.consumer = consumer;
    this.build = build;
    this.latest = first;
    this.reads = new SharedRead<>(() -> read.get().thenApply(found -> latest = found));
  }

  public Subscription latest() {
    return latest;
  }

  public CompletionStage<Subscription> read() {
    return reads.get();
  }

  public Selection selection(Subscription in) {
    return parse(in).selection();
  }

  public Optional<Build.Stored> storedBuild(Subscription in) {
    return parse(in).build();
  }

  /** Caches its last result: each poll needs it, and the text seldom changes. */
  private Parsed parse(Subscription in) {
    String text = in.build();
    Parsed last = parsed;
    if (last == null || !Objects.equals(last.text(), text)) {
      Optional<Build.Stored> stored = Build.Stored.in(in);
      last = new Parsed(text, stored, new Selection(consumer, build, stored));
      parsed = last;
    }
    return last;
  }
}

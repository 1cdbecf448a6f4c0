// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.common;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.async.Stages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A short-lived cache of reads that are in flight or have just completed, so that the feed readers
 * of an actor system can share them. Its total size, measured by a weigher, is limited.
 * Thread-safe.
 *
 * <p>A reader that starts after a deletion must not get the deleted content from the cache. So a
 * reader gets only pages whose read began after the reader did, and at most {@link #MAX_AGE} ago.
 */
public final class SharedPages<K, V> {
  static final Duration MAX_AGE = Duration.ofSeconds(2);

  /** A read that is in flight or has ended. */
  public static final class Page<V> {
    private final Moment began;
    private final CompletionStage<V> content;
    private long weight;

    private Page(Moment began, CompletionStage<V> content) {
      this.began = began;
      this.content = content;
    }

    public CompletionStage<V> content() {
      return content;
    }

    public boolean beganAfter(Moment moment) {
      return began.isAfter(moment);
    }
  }

  private final Clocks clocks;
  private final long maxWeight;
  private final ToLongFunction<V> weigher;

  /** The oldest first. */
  @GuardedBy("this")
  private final Map<K, Page<V>> pages = new LinkedHashMap<>();

  @GuardedBy("this")
  private long weight;

  public SharedPages(Clocks clocks, long maxWeight, ToLongFunction<V> weigher) {
    this.clocks = clocks;
    this.maxWeight = maxWeight;
    this.weigher = weigher;
  }

  /**
   * The page for a key, if its read is recent enough; otherwise {@code null}.
   *
   * @param since when the reader began, or a later moment
   */
  public synchronized @Nullable Page<V> find(K key, Moment since) {
    Page<V> page = pages.get(key);
    return page != null && page.beganAfter(since) && !isOld(page) ? page : null;
  }

  /** Adds or replaces a page. {@code began} is a moment before its request is sent. */
  public synchronized Page<V> add(K key, Moment began, CompletionStage<V> content) {
    // Readers continue only after the page is weighed, so they never find an evicted one again.
    CompletableFuture<V> weighed = new CompletableFuture<>();
    Page<V> page = new Page<>(began, weighed);
    Page<V> replaced = pages.remove(key);
    weight -= replaced == null ? 0 : replaced.weight;
    pages.put(key, page);
    content.whenComplete((value, failure) -> {
      if (failure == null) {
        arrived(key, page, weigher.applyAsLong(value));
      } else {
        failed(key, page);
      }
      Stages.complete(weighed, value, failure);
    });
    return page;
  }

  /** Joins the read of a page, or begins it. */
  public CompletionStage<V> share(K key, Moment since, Supplier<CompletionStage<V>> read) {
    return requireNonNull(
            shareAll(List.of(key), since, unread -> read.get().thenApply(page -> Map.of(key, page)))
                .get(key))
        .content();
  }

  /**
   * Joins the reads of cached pages, and begins one read for all other keys. That read must return
   * a page for each of them.
   */
  public Map<K, Page<V>> shareAll(
      Collection<K> keys, Moment since, Function<List<K>, CompletionStage<Map<K, V>>> read) {
    Map<K, Page<V>> found = new HashMap<>();
    List<K> unread = new ArrayList<>();
    // The pages are registered under the lock, but their read begins outside it.
    CompletableFuture<List<K>> begin = new CompletableFuture<>();
    CompletionStage<Map<K, V>> answer = begin.thenCompose(read);
    synchronized (this) {
      Moment now = clocks.now();
      for (K key : keys) {
        Page<V> page = find(key, since);
        if (page == null) {
          unread.add(key);
          page = add(key, now, answer.thenApply(byKey -> requireNonNull(byKey.get(key))));
        }
        found.put(key, page);
      }
    }
    if (!unread.isEmpty()) {
      begin.complete(unread);
    }
    return found;
  }

  private synchronized void failed(K key, Page<V> page) {
    pages.remove(key, page);
  }

  private synchronized void arrived(K key, Page<V> page, long pageWeight) {
    if (pages.get(key) == page) {
      page.weight = pageWeight;
      weight += pageWeight;
    }
    trimTo(maxWeight);
  }

  /** Drops pages that are too old, and the oldest ones beyond a weight. */
  public synchronized void trimTo(long limit) {
    for (Iterator<Page<V>> byAge = pages.values().iterator(); byAge.hasNext(); ) {
      Page<V> oldest = byAge.next();
      if (weight <= limit && !isOld(oldest)) {
        return;
      }
      weight -= oldest.weight;
      byAge.remove();
    }
  }

  public synchronized void clear() {
    pages.clear();
    weight = 0;
  }

  private boolean isOld(Page<V> page) {
    return clocks.hasPassed(MAX_AGE, page.began);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.progress;

import static io.holdfast.internal.reserved.ParkedEventsKeys.PAGE_VERSION;
import static io.holdfast.internal.subscription.progress.HandlerTransactions.asOutage;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.reserved.ParkedEventsKeys;
import io.holdfast.internal.subscription.handler.OwedAnnotation;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.node.Resolutions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and stores the pages of an {@link OwedAnnotation}. They are rows beside the {@link
 * Resolutions}, so a renaming copies them. Any backup may name a page, so only the deletion of the
 * subscription removes it. Each failure is an outage. Thread-safe.
 */
final class OwedPages {
  private static final Logger LOG = LoggerFactory.getLogger(OwedPages.class);

  private final LocalSubscription local;

  /** Each instance's latest annotation, which spares reads and parsing. */
  private final Map<Integer, OwedAnnotation> latest = new ConcurrentHashMap<>();

  OwedPages(LocalSubscription local) {
    this.local = local;
  }

  CompletionStage<OwedAnnotation> annotationIn(int instance, Optional<String> stored) {
    String text = OwedAnnotation.textIn(stored);
    OwedAnnotation known = latest.getOrDefault(instance, OwedAnnotation.NONE);
    if (known.text().equals(text)) {
      return completedFuture(known);
    }
    return asOutage(OwedAnnotation.read(text, id -> page(id, known)))
        .thenApply(annotation -> remember(instance, annotation));
  }

  /**
   * Completes when an offset may have the changed annotation. {@link #remember} it after the
   * commit.
   */
  CompletionStage<OwedAnnotation> prepare(OwedAnnotation before, OwedAnnotation.Change change) {
    OwedAnnotation after = before.after(change);
    List<Map.Entry<String, String>> added =
        after.pages().entrySet().stream()
            .filter(page -> !page.getValue().equals(before.pages().get(page.getKey())))
            .toList();
    return asOutage(Stages.oneByOne(added, page -> store(page.getKey(), page.getValue())))
        .thenApply(done -> after);
  }

  OwedAnnotation remember(int instance, OwedAnnotation annotation) {
    latest.put(instance, annotation);
    return annotation;
  }

  private CompletionStage<String> page(String id, OwedAnnotation known) {
    String page = known.pages().get(id);
    return page != null
        ? completedFuture(page)
        : rowsOf(id).thenApply(rows -> rows.isEmpty() ? lost(id) : rows.get(0).error());
  }

  /** A handler may keep its offsets when its subscription is deleted with all parked events. */
  private String lost(String id) {
    LOG.warn(
        "The handler's offset of subscription '{}' names the list of parked events {}, which Cassandra does not have. The subscription was deleted, or Cassandra was restored. Rebuild if the handler needs these events",
        local.name(),
        id);
    return "";
  }

  private CompletionStage<Void> store(String id, String text) {
    ParkedEvent row =
        new ParkedEvent(
            ParkedEventsKeys.PARTITION,
            id,
            PAGE_VERSION,
            FeedOffset.beginning(),
            /* attempts= */ 0,
            text,
            local.clocks().wall().instant(),
            local.node().ids().get());
    return rowsOf(id)
        .thenCompose(rows ->
            rows.isEmpty()
                ? confirmed(local.store().park(local.name(), row))
                : completedFuture(null));
  }

  private CompletionStage<List<ParkedEvent>> rowsOf(String id) {
    return confirmed(
        local
            .store()
            .parked(local.name(), ParkedEventsKeys.PARTITION, id, PAGE_VERSION, PAGE_VERSION));
  }

  private <T> CompletionStage<T> confirmed(CompletionStage<T> request) {
    return request.thenCompose(result -> local.parked(local.definition()).confirmed(result));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.progress;

import static io.holdfast.internal.subscription.progress.HandlerTransactions.asOutage;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.Stages;
import io.holdfast.internal.subscription.handler.OwedNote;
import io.holdfast.internal.subscription.node.Discards;
import io.holdfast.internal.subscription.node.LocalSubscription;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and stores the pages of an {@link OwedNote}. They are rows beside the marks of {@link
 * Discards}, so a renaming copies them. Any backup may name a page, so only the deletion of the
 * subscription removes it. Each failure is an outage. Thread-safe.
 */
final class OwedPages {
  private static final Logger LOG = LoggerFactory.getLogger(OwedPages.class);

  /** No event has this version. */
  private static final long VERSION = 0;

  private final LocalSubscription local;

  /** Each instance's latest note, which spares reads and parsing. */
  private final Map<Integer, OwedNote> latest = new ConcurrentHashMap<>();

  OwedPages(LocalSubscription local) {
    this.local = local;
  }

  CompletionStage<OwedNote> noteIn(int instance, Optional<String> stored) {
    String text = OwedNote.textIn(stored);
    OwedNote known = latest.getOrDefault(instance, OwedNote.NONE);
    if (known.text().equals(text)) {
      return completedFuture(known);
    }
    return asOutage(OwedNote.read(text, id -> page(id, known)))
        .thenApply(note -> remember(instance, note));
  }

  /** Completes when an offset may have the changed note. {@link #remember} it after the commit. */
  CompletionStage<OwedNote> prepare(OwedNote before, OwedNote.Change change) {
    OwedNote after = before.after(change);
    List<Map.Entry<String, String>> added =
        after.pages().entrySet().stream()
            .filter(page -> !page.getValue().equals(before.pages().get(page.getKey())))
            .toList();
    return asOutage(Stages.oneByOne(added, page -> store(page.getKey(), page.getValue())))
        .thenApply(done -> after);
  }

  OwedNote remember(int instance, OwedNote note) {
    latest.put(instance, note);
    return note;
  }

  private CompletionStage<String> page(String id, OwedNote known) {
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
            Discards.PARTITION,
            id,
            VERSION,
            FeedOffset.beginning(),
            /* attempts= */ 0,
            text,
            local.clocks().wall().instant(),
            local.node().ids().get());
    return rowsOf(id)
        .thenCompose(
            rows ->
                rows.isEmpty()
                    ? confirmed(local.store().park(local.name(), row))
                    : completedFuture(null));
  }

  private CompletionStage<List<ParkedEvent>> rowsOf(String id) {
    return confirmed(local.store().parked(local.name(), Discards.PARTITION, id, VERSION, VERSION));
  }

  private <T> CompletionStage<T> confirmed(CompletionStage<T> request) {
    return request.thenCompose(result -> local.parked(local.definition()).confirmed(result));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import io.holdfast.eventstore.EventSearch;
import io.holdfast.eventstore.EventStore;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One request's part of the search for a {@link Conversation}. The time before its event and the
 * time after it are searched side by side, each with its own limits. So a burst before the event
 * cannot hide an effect just after it.
 */
final class ConversationSearch {
  private static final int MAX_EVENTS_PER_SIDE = 20_000;
  private static final String DONE = "!";

  private final EventStore store;
  private final Conversation conversation;
  private final long endNanos;
  private final UnreadableEvents unreadable = new UnreadableEvents();

  /**
   * @param cursor empty at the beginning, and {@link #DONE} at the end
   */
  private record Side(String cursor, int searched, Instant searchedTo) {
    boolean isDone() {
      return cursor.equals(DONE);
    }
  }

  /**
   * @param searchedTo all events before this time are searched; {@code null} at the end
   * @param next continues the search; {@code null} at the end, and if the conversation is full
   */
  record Result(
      int searched,
      @Nullable Instant searchedTo,
      @Nullable String next,
      UnreadableEvents unreadable) {}

  ConversationSearch(EventStore store, Conversation conversation, Duration maxTime) {
    this.store = store;
    this.conversation = conversation;
    this.endNanos = System.nanoTime() + maxTime.toNanos();
  }

  /**
   * Searches from {@code since} until now.
   *
   * @param after the {@code next} of the previous result; empty at first
   */
  CompletionStage<Result> run(Instant since, Instant event, String after) {
    // The clocks of other nodes may be ahead.
    String first = Instant.now().plusSeconds(60).toEpochMilli() + ",,," + conversation.found();
    String[] parts = (after.isEmpty() ? first : after).split(",", -1);
    if (parts.length != 4 || !parts[0].matches("\\d{1,14}")) {
      throw Problem.badRequest("after is not the next of an earlier response").with("value", after);
    }
    conversation.continueAfter(parts[3]);
    Instant end = Instant.ofEpochMilli(Long.parseLong(parts[0]));
    return side(since, event, parts[1])
        .thenCombine(
            side(event, end, parts[2]), (before, later) -> result(since, parts[0], before, later));
  }

  private synchronized Result result(Instant since, String end, Side before, Side later) {
    if (before.isDone() && later.isDone() && conversation.needsAnotherPass()) {
      conversation.beginPass();
      return result(
          since,
          end,
          new Side("", before.searched(), since),
          new Side("", later.searched(), since));
    }
    Side open = before.isDone() ? later : before;
    return new Result(
        before.searched() + later.searched(),
        open.isDone() ? null : open.searchedTo(),
        open.isDone() || conversation.isFull()
            ? null
            : String.join(",", end, before.cursor(), later.cursor(), conversation.found()),
        unreadable);
  }

  private CompletionStage<Side> side(Instant from, Instant to, String cursor) {
    return from.isBefore(to) && !cursor.equals(DONE)
        ? read(EventSearch.between(from, to), new Side(cursor, 0, from))
        : CompletableFuture.completedFuture(new Side(DONE, 0, to));
  }

  private CompletionStage<Side> read(EventSearch search, Side before) {
    return (before.cursor().isEmpty() ? search : search.continueFrom(before.cursor()))
        .readPage(store)
        .thenCompose(page -> {
          offer(page);
          Side side =
              new Side(
                  page.continueFrom().orElse(DONE),
                  before.searched() + page.examined(),
                  page.searchedTo());
          boolean ends =
              side.isDone()
                  || side.searched() >= MAX_EVENTS_PER_SIDE
                  || System.nanoTime() - endNanos > 0;
          return ends ? CompletableFuture.completedFuture(side) : read(search, side);
        });
  }

  private synchronized void offer(EventSearch.Page page) {
    page.events().forEach(conversation::offer);
    page.unreadable().forEach(unreadable::add);
  }
}

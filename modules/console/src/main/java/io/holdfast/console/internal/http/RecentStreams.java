// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.console.internal.http.FeedParts.Part;
import io.holdfast.console.internal.http.FeedParts.Range;
import io.holdfast.console.internal.http.StreamChanges.Change;
import io.holdfast.feed.FeedOffset;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.Route;
import org.jspecify.annotations.Nullable;

/**
 * The streams that changed most recently, from the feed. A node reads the feed only when somebody
 * asks: first the last few thousand events, then from where the last answer ended. If many events
 * have come since then, it skips to the last few thousand again.
 */
public final class RecentStreams extends Responder {
  private static final int DEFAULT_LIMIT = 100;
  private static final int MAX_LIMIT = 1_000;
  private static final int MAX_CATEGORIES = 50;
  private static final int MAX_STREAMS = 10_000;

  /** The most events that are read for one answer. */
  private static final int MAX_EVENTS = 10_000;

  /** The list begins with the streams of at least so many events, if there are as many. */
  private static final int ENOUGH_EVENTS = 2_000;

  /** After a longer pause, the list begins anew: streams may have been deleted since then. */
  private static final Duration MAX_PAUSE = Duration.ofMinutes(1);

  private final FeedParts feed;
  private final StreamChanges changes = new StreamChanges(MAX_STREAMS);
  private final UnreadableEvents unreadable = new UnreadableEvents();

  /** The last read; the next one begins when it has completed. */
  private CompletionStage<Void> last = CompletableFuture.completedFuture(null);

  // Only the read in progress changes the following fields.
  private volatile long readAtNanos = System.nanoTime() - MAX_PAUSE.toNanos();
  private volatile FeedOffset offset = FeedOffset.beginning();
  private volatile boolean isBehind;

  /** The time from which the feed was read; null for its beginning. */
  private volatile @Nullable Instant begin;

  /** The time of the latest event that was read. */
  private volatile Instant readTo = Instant.MIN;

  public RecentStreams(FeedParts feed) {
    this.feed = feed;
  }

  /** The route {@code /api/recent-streams}. */
  public Route route() {
    return path(
        "recent-streams",
        () -> get(() -> answer(this::list, "category", "search", "limit", "hideWorkflows")));
  }

  private CompletionStage<HttpResponse> list(HttpRequest request) {
    Parameters parameters = new Parameters(request);
    int limit = (int) parameters.number("limit", 1, MAX_LIMIT).orElse(DEFAULT_LIMIT);
    String search = parameters.text("search").toLowerCase(Locale.ROOT);
    Predicate<String> isShown = StreamList.shownIds(parameters);
    return update()
        .thenApply(done -> {
          List<Change> all = changes.latestFirst();
          List<Change> found =
              all.stream()
                  .filter(change -> isShown.test(change.streamId()))
                  .filter(change -> change.streamId().toLowerCase(Locale.ROOT).contains(search))
                  .toList();
          List<Change> ofCategory =
              parameters.has("category")
                  ? found.stream()
                      .filter(change -> change.category().equals(parameters.text("category")))
                      .toList()
                  : found;
          ObjectNode json = ApiJson.MAPPER.createObjectNode();
          json.set("streams", streams(ofCategory.subList(0, Math.min(limit, ofCategory.size()))));
          json.put("total", ofCategory.size());
          json.set("categories", categories(found));
          Instant since =
              changes.hasForgotten() && !all.isEmpty() ? all.get(all.size() - 1).at() : begin;
          json.put("since", Objects.toString(since, null));
          json.set("unreadable", unreadable.json());
          return Answers.ok(json.put("behind", isBehind));
        });
  }

  private static ArrayNode streams(List<Change> changes) {
    ArrayNode json = ApiJson.MAPPER.createArrayNode();
    for (Change change : changes) {
      json.addObject()
          .put("streamId", change.streamId())
          .put("version", change.version())
          .put("lastType", change.type())
          .put("lastAt", change.at().toString())
          .put("lastTime", Objects.toString(change.time(), null));
    }
    return json;
  }

  /** The categories with the most streams. */
  private static ArrayNode categories(List<Change> changes) {
    Map<String, Long> streams =
        changes.stream().collect(Collectors.groupingBy(Change::category, Collectors.counting()));
    ArrayNode json = ApiJson.MAPPER.createArrayNode();
    streams.entrySet().stream()
        .sorted(
            Map.Entry.<String, Long>comparingByValue(Comparator.reverseOrder())
                .thenComparing(Map.Entry.comparingByKey()))
        .limit(MAX_CATEGORIES)
        .forEach(category ->
            json.addObject()
                .put("category", category.getKey())
                .put("streams", category.getValue()));
    return json;
  }

  /**
   * Reads the events that are new. Only one read runs at a time, and one read is enough for all who
   * have asked before it began.
   */
  private synchronized CompletionStage<Void> update() {
    long askedAtNanos = System.nanoTime();
    last =
        last.exceptionally(failure -> null)
            .thenCompose(done ->
                readAtNanos - askedAtNanos > 0
                    ? CompletableFuture.completedFuture(null)
                    : read(System.nanoTime()));
    return last;
  }

  private CompletionStage<Void> read(long nowNanos) {
    CompletionStage<Part> read;
    if (nowNanos - readAtNanos >= MAX_PAUSE.toNanos()) {
      read =
          feed.findLast(Range.all(), ENOUGH_EVENTS)
              .thenAccept(this::beginAt)
              .thenCompose(done -> readOn(MAX_EVENTS));
    } else {
      read =
          readOn(ENOUGH_EVENTS)
              .thenCompose(
                  part -> part.isEnd() ? CompletableFuture.completedFuture(part) : skipAhead());
    }
    return read.thenAccept(done -> readAtNanos = nowNanos);
  }

  private CompletionStage<Part> skipAhead() {
    return feed.findLast(Range.all(), ENOUGH_EVENTS)
        .thenCompose(latest -> {
          if (latest.filter(readTo::isBefore).isPresent()) {
            beginAt(latest);
          }
          return readOn(MAX_EVENTS);
        });
  }

  private void beginAt(Optional<Instant> time) {
    changes.clear();
    unreadable.clear();
    begin = time.orElse(null);
    readTo = time.orElse(Instant.MIN);
    offset = FeedParts.offset(time);
  }

  private CompletionStage<Part> readOn(int maxEvents) {
    return feed.read(Range.all(), offset, maxEvents, event -> add(Change.of(event)), unreadable)
        .thenApply(part -> {
          offset = part.offset();
          isBehind = !part.isEnd();
          return part;
        });
  }

  private void add(Change change) {
    changes.add(change);
    if (change.at().isAfter(readTo)) {
      readTo = change.at();
    }
  }
}

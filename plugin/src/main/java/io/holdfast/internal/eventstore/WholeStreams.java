// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.internal.async.Stages;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;

/** Joins all pages of a stream. It reads through the public calls, so wrappers see each page. */
public final class WholeStreams {
  /** A store's {@code readStream}. */
  @FunctionalInterface
  public interface Pages {
    CompletionStage<ReadStreamResult> read(
        String streamId, ReadStreamOptions options, long pageBytes);
  }

  private final Pages pages;
  private final String streamId;
  private final long maxEvents;
  private final List<StreamDomainEvent<?>> events = new ArrayList<>();

  private WholeStreams(Pages pages, String streamId, long maxEvents) {
    this.pages = pages;
    this.streamId = streamId;
    this.maxEvents = maxEvents;
  }

  /** Is rejected as soon as a page shows that the stream has more than {@code maxEvents}. */
  public static CompletionStage<ReadStreamResult> read(
      Pages pages, String streamId, long maxEvents) {
    return Stages.unwrapped(new WholeStreams(pages, streamId, maxEvents).readFrom(1));
  }

  private CompletionStage<ReadStreamResult> readFrom(long version) {
    return pages
        .read(streamId, ReadStreamOptions.all().fromVersion(version), StreamPages.PAGE_BYTES)
        .thenCompose(this::add);
  }

  private CompletionStage<ReadStreamResult> add(ReadStreamResult page) {
    events.addAll(page.events());
    long length = events.size() + page.currentVersion() - page.readTo();
    if (length > maxEvents) {
      throw new RejectedException(
          streamId,
          String.format(
              Locale.ROOT,
              "stream '%s' has %,d events, and readWholeStream holds at most %,d; use streamEvents, or a decider with snapshots",
              streamId,
              length,
              maxEvents));
    } else if (page.continueFrom().isPresent()) {
      return readFrom(page.continueFrom().getAsLong());
    }
    // Events of earlier pages may have been deleted since they were read.
    events.removeIf(event -> event.version() < page.stream().firstVersion());
    return completedFuture(
        new ReadStreamResult(events, page.continueFrom(), page.stream(), page.readTo()));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.reading;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.internal.async.Stages;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Joins all pages of a stream for a typed read. It makes the same call as deciders do, so a wrapper
 * that overrides only the paged {@code readStream} shows both the same events.
 */
public final class WholeStreams {
  private final EventStore store;
  private final String streamId;
  private final List<StreamDomainEvent<?>> events = new ArrayList<>();

  private WholeStreams(EventStore store, String streamId) {
    this.store = store;
    this.streamId = streamId;
  }

  public static CompletionStage<ReadStreamResult> read(EventStore store, String streamId) {
    return Stages.unwrapped(new WholeStreams(store, streamId).readFrom(1));
  }

  private CompletionStage<ReadStreamResult> readFrom(long version) {
    return store
        .readStream(streamId, ReadStreamOptions.all().fromVersion(version), StreamPages.PAGE_BYTES)
        .thenCompose(this::add);
  }

  private CompletionStage<ReadStreamResult> add(ReadStreamResult page) {
    events.addAll(page.events());
    if (page.continueFrom().isPresent()) {
      return readFrom(page.continueFrom().getAsLong());
    }
    // Events of earlier pages may have been deleted since they were read.
    events.removeIf(event -> event.version() < page.stream().firstVersion());
    return completedFuture(
        new ReadStreamResult(events, page.continueFrom(), page.stream(), page.readTo()));
  }
}

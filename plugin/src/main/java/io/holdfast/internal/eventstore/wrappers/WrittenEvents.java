// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.wrappers;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.WriteStatus;
import io.holdfast.internal.eventstore.StreamPages;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** The events that some appends have stored. If an outcome is unknown, any event may be one. */
record WrittenEvents(Set<String> ids, Set<Long> versions, boolean isUnknown) {
  static final WrittenEvents UNKNOWN = new WrittenEvents(Set.of(), Set.of(), /* isUnknown= */ true);

  private static final int PAGE_EVENTS = 100;

  static WrittenEvents by(AppendAllOutcome outcome) {
    Set<String> ids = new HashSet<>();
    Set<Long> versions = new HashSet<>();
    if (outcome instanceof AppendAllOutcome.Stored stored) {
      for (var stream : stored.streams().values()) {
        for (StreamDomainEvent<?> event : stream.events()) {
          ids.add(event.id());
          versions.add(event.version());
        }
      }
    }
    return new WrittenEvents(ids, versions, outcome.writeStatus() == WriteStatus.UNKNOWN);
  }

  static WrittenEvents union(List<WrittenEvents> all) {
    Set<String> ids = new HashSet<>();
    Set<Long> versions = new HashSet<>();
    for (WrittenEvents one : all) {
      ids.addAll(one.ids);
      versions.addAll(one.versions);
    }
    return new WrittenEvents(ids, versions, all.stream().anyMatch(WrittenEvents::isUnknown));
  }

  boolean isEmpty() {
    return ids.isEmpty() && !isUnknown;
  }

  /**
   * Whether a stream may have one of the events, from a version on. Reads can hide an event, so it
   * is ruled out only if the stream ends before its version, or shows another event there.
   */
  CompletionStage<Boolean> mayBeIn(EventStore store, String streamId, long from) {
    ReadStreamOptions next = ReadStreamOptions.all().fromVersion(from).limit(PAGE_EVENTS);
    return store
        .readStream(streamId, next, StreamPages.PAGE_BYTES)
        .thenCompose(page -> {
          boolean isFound = mayBeOn(page, from);
          return isFound || page.continueFrom().isEmpty()
              ? completedFuture(isFound)
              : mayBeIn(store, streamId, page.continueFrom().getAsLong());
        });
  }

  private boolean mayBeOn(ReadStreamResult page, long from) {
    long end = page.continueFrom().orElse(page.currentVersion() + 1);
    if (isUnknown) {
      return from < end;
    }
    Set<Long> hidden = new HashSet<>(versions);
    page.events().forEach(event -> hidden.remove(event.version()));
    return page.events().stream().anyMatch(event -> ids.contains(event.id()))
        || hidden.stream().anyMatch(version -> from <= version && version < end);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import static io.holdfast.eventstore.Blocking.await;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.testkit.TestClock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/** Restores a store from a backup whose streams are from different moments. */
final class SimulatedBackup {
  /** Keeps the place of a lost event in the feed. */
  private static final StreamDomainEvent<?> LOST =
      new StreamDomainEvent<>("lost", "lost", "Lost", 1, 0, "", EventMetadata.empty());

  private SimulatedBackup() {}

  /**
   * Copies the events into an empty store, and removes the others from the feed.
   *
   * @param lengthOfFeed by stream, when it was backed up. Its deletions count only if it is whole
   */
  static void restore(
      EventStore from,
      EventStore to,
      TestClock clock,
      List<StreamDomainEvent<?>> feed,
      ToIntFunction<String> lengthOfFeed) {
    Instant now = clock.instant();
    Map<String, Long> versions = new TreeMap<>();
    for (int i = 0; i < feed.size(); i++) {
      StreamDomainEvent<?> event = feed.get(i);
      if (i < lengthOfFeed.applyAsInt(event.streamId())) {
        clock.set(event.recordedAt());
        NewEvent<?> copy =
            new NewEvent<>(
                event.id(), event.type(), event.payload(), event.metadata(), event.tags());
        versions.put(
            event.streamId(),
            await(to.appendBatch(AppendBatchInput.of(event.streamId(), List.of(copy))))
                .currentVersion());
      } else {
        feed.set(i, LOST);
      }
    }
    clock.set(now);
    versions.forEach((id, version) -> {
      StreamInfo original = await(from.getStreamInfo(id));
      if (original.version() == version) {
        await(to.truncateStream(id, original.firstVersion()));
      }
    });
  }
}

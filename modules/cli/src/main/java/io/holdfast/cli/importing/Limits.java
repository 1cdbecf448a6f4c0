// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.snapshots.SnapshotRow;
import io.holdfast.internal.serialization.SerializedObject;
import io.holdfast.internal.serialization.Utf8Strings;
import io.holdfast.internal.settings.BatchSettings;
import io.holdfast.internal.settings.Section;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The limits of the target's nodes. The import stores nothing that they would refuse.
 *
 * @param store the target's section of the configuration
 * @param eventBytes the largest event: one that fills a batch alone
 * @param snapshotBytes the largest snapshot
 * @param chunkBytes the size of the pieces in which a large snapshot is stored
 */
record Limits(Section store, int eventBytes, int snapshotBytes, int chunkBytes) {
  /** Write times are computed from sequence numbers, and must not overflow. */
  static final long MAX_SEQUENCE_NR = 100_000_000_000_000L;

  /** The most missing sequence numbers after an event. Each takes a row. */
  static final long MAX_GAP = 10_000_000;

  private static final int ROW_OVERHEAD = 128;
  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;
  private static final int GIB = 1 << 30;

  /** Reads the settings, each with its lowest and highest allowed value. */
  static Limits of(Section store) {
    Section snapshots = store.section("snapshot-store");
    return new Limits(
        store,
        BatchSettings.maxBatchBytes(store.section("journal")),
        snapshots.bytes("max-bytes", KIB, GIB),
        snapshots.bytes("chunk-size", KIB, 8 * MIB));
  }

  /** The approximate size of an event's row. */
  static long sizeOf(EventRow event) {
    SerializedObject metadata = event.metadata();
    return ROW_OVERHEAD
        + event.sizeInBytes()
        + loggedBytes(event)
        + (metadata == null ? 0 : metadata.bytes().size());
  }

  /** The bytes that the writer log stores a second time. They have a limit of their own. */
  private static long loggedBytes(EventRow event) {
    return Utf8Strings.sizeOf(List.of(event.persistenceId(), event.type()))
        + Utf8Strings.sizeOf(event.tags());
  }

  /** Why the event cannot be imported; empty if it is within the limits. */
  Optional<String> problem(EventRow event) {
    if (sizeOf(event) > eventBytes) {
      return tooLarge("event", sizeOf(event), eventBytes, "journal.max-batch-bytes");
    }
    return loggedBytes(event) > BatchSettings.MAX_LOGGED_BYTES
        ? Optional.of(
            String.format(
                Locale.ROOT,
                "the event's id, manifest and tags have %,d bytes, above the limit of %,d; remove tags from its row",
                loggedBytes(event),
                BatchSettings.MAX_LOGGED_BYTES))
        : Optional.empty();
  }

  Optional<String> problem(SnapshotRow snapshot) {
    int bytes = snapshot.snapshot().bytes().size();
    return bytes > snapshotBytes
        ? tooLarge("snapshot", bytes, snapshotBytes, "snapshot-store.max-bytes")
        : Optional.empty();
  }

  private Optional<String> tooLarge(String what, long bytes, int limit, String setting) {
    return Optional.of(
        String.format(
            Locale.ROOT,
            "the %s has %,d bytes, above the limit of %,d; raise %s in --config and in the application",
            what,
            bytes,
            limit,
            store.pathOf(setting)));
  }
}

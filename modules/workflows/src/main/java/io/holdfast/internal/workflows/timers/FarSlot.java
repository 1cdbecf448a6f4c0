// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.timers;

import static io.holdfast.eventstore.Blocking.await;

import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.internal.workflows.timers.TimingWheel.Entry;
import io.holdfast.internal.workflows.timers.TimingWheel.Page;
import io.holdfast.workflows.WorkflowEvent.DeadlineQueued;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Watches one stream (<em>slot</em>) of the {@link TimingWheel} whose deadlines are far ahead. They
 * never fire from here. When the earliest one comes close, all are added to the wheel again, which
 * puts them into narrower slots, and this stream is truncated.
 *
 * <p>So only the earliest deadline is remembered. It is also saved as the stream's snapshot, so
 * that the next runner need not read all entries. Blocks; not thread-safe.
 *
 * <p>For example, {@link #catchUp} has seen the versions 1–2,500 when the earliest deadline comes
 * close. {@link #move} sets {@link #moveTo} to 2,500, and moves one page in each turn of the {@link
 * DeadlineRunner}. Version 2,501, which arrives meanwhile, waits for its own time. A page is added
 * before it is truncated, so a crash in between duplicates deadlines, and loses none.
 */
final class FarSlot {
  private static final String SNAPSHOT = "first-deadline";
  private static final int SNAPSHOT_SCHEMA = 1;

  private final TimingWheel wheel;
  private final TimingWheel.Ring ring;
  private final String streamId;

  /** The entries up to this version are moved. */
  private long movedTo;

  /** The entries up to this version must be moved. */
  private long moveTo;

  /** The earliest deadline among the entries after {@link #moveTo}, up to {@link #seenVersion}. */
  private @Nullable DeadlineQueued earliest;

  private long seenVersion;
  private long snapshotVersion;

  FarSlot(TimingWheel wheel, TimingWheel.Ring ring, StreamInfo stream) {
    this.wheel = wheel;
    this.ring = ring;
    this.streamId = stream.streamId();
    movedTo = moveTo = seenVersion = stream.firstVersion() - 1;
    if (stream.version() - seenVersion >= TimingWheel.PAGE) {
      Optional<StreamSnapshot<?>> snapshot =
          await(wheel.store().readSnapshot(stream, SNAPSHOT, SNAPSHOT_SCHEMA));
      if (snapshot.isPresent() && snapshot.get().state() instanceof DeadlineQueued deadline) {
        earliest = deadline;
        seenVersion = snapshot.get().version();
      }
    }
    snapshotVersion = seenVersion;
  }

  boolean hasSeen(long version) {
    return version <= seenVersion;
  }

  /** Reads a page of new entries. Returns whether there are more. */
  boolean catchUp() {
    Page page = await(wheel.read(streamId, seenVersion + 1, Long.MAX_VALUE));
    for (Entry entry : page.entries()) {
      if (earliest == null || entry.deadline().attemptMillis() < earliest.attemptMillis()) {
        earliest = entry.deadline();
      }
    }
    seenVersion = Math.max(seenVersion, page.readTo());
    long firstVersion = page.stream().firstVersion();
    boolean isMoving = firstVersion <= moveTo; // Then "earliest" leaves out some stored entries.
    if (earliest != null && seenVersion - snapshotVersion >= TimingWheel.PAGE && !isMoving) {
      snapshotVersion = seenVersion;
      // A snapshot is only a copy, so it may fail.
      var _ =
          wheel
              .store()
              .saveSnapshot(
                  new StreamSnapshot<>(
                      streamId, SNAPSHOT, SNAPSHOT_SCHEMA, firstVersion, seenVersion, earliest));
    }
    return seenVersion < page.stream().version();
  }

  /** Moves a page of entries to the slots that fit them now. Returns false if none must move. */
  boolean move() {
    if (earliest != null && earliest.attemptMillis() - ring.leadMillis() <= wheel.nowMillis()) {
      moveTo = seenVersion;
      earliest = null;
    }
    if (movedTo >= moveTo) {
      return false;
    }
    Page page = await(wheel.read(streamId, movedTo + 1, moveTo));
    await(wheel.add(page.entries().stream().map(Entry::deadline).toList()));
    await(wheel.store().truncateStream(streamId, page.readTo() + 1));
    movedTo = page.readTo();
    return true;
  }
}

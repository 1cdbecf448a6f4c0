// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import static io.holdfast.eventstore.Blocking.await;

import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.workflows.TimingWheel.Entry;
import io.holdfast.workflows.TimingWheel.Page;
import io.holdfast.workflows.WorkflowEvent.DeadlineQueued;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A slot of a far ring, of which the runner remembers only the first deadline. That is also the
 * state of the stream's snapshot, so the next runner need not read the others. Blocks; not
 * thread-safe.
 */
final class FarSlot {
  private static final String SNAPSHOT = "first-deadline";

  private final TimingWheel wheel;
  private final TimingWheel.Ring ring;
  private final String streamId;

  /** The entries up to this version are moved. */
  private long moved;

  /** The entries up to this version must be moved. */
  private long moveTo;

  /** The first deadline among the entries after {@link #moveTo}, up to {@link #seen}. */
  private @Nullable DeadlineQueued first;

  private long seen;
  private long saved;

  FarSlot(TimingWheel wheel, TimingWheel.Ring ring, StreamInfo stream) {
    this.wheel = wheel;
    this.ring = ring;
    this.streamId = stream.streamId();
    moved = moveTo = seen = stream.firstVersion() - 1;
    if (stream.version() - seen >= TimingWheel.PAGE) {
      Optional<StreamSnapshot<?>> snapshot = await(wheel.store().readSnapshot(stream, SNAPSHOT, 1));
      if (snapshot.isPresent() && snapshot.get().state() instanceof DeadlineQueued deadline) {
        first = deadline;
        seen = snapshot.get().version();
      }
    }
    saved = seen;
  }

  /** Reads a page of new entries. Returns whether there are more. */
  boolean catchUp() {
    Page page = await(wheel.read(streamId, seen + 1, Long.MAX_VALUE));
    for (Entry entry : page.entries()) {
      if (first == null || entry.deadline().attemptMillis() < first.attemptMillis()) {
        first = entry.deadline();
      }
    }
    seen = Math.max(seen, page.readTo());
    long firstVersion = page.stream().firstVersion();
    if (first != null && seen - saved >= TimingWheel.PAGE && firstVersion > moveTo) {
      saved = seen;
      // A snapshot is only a copy, so it may fail.
      var unused =
          wheel
              .store()
              .saveSnapshot(new StreamSnapshot<>(streamId, SNAPSHOT, 1, firstVersion, seen, first));
    }
    return seen < page.stream().version();
  }

  /** Moves a page of entries to the slots that fit them now, if it is time. Returns whether so. */
  boolean move() {
    if (first != null && first.attemptMillis() - ring.leadMillis() <= wheel.nowMillis()) {
      moveTo = seen;
      first = null;
    }
    if (moved >= moveTo) {
      return false;
    }
    Page page = await(wheel.read(streamId, moved + 1, moveTo));
    await(wheel.add(page.entries().stream().map(Entry::deadline).toList()));
    await(wheel.store().truncateStream(streamId, page.readTo() + 1));
    moved = page.readTo();
    return true;
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The events that a caller reads after a {@link Preview}. It reads them at the earliest moment,
 * from each pair of replicas.
 */
final class ModelPage {
  private final World world;
  private final Fault fault;
  private @Nullable RecoveredStream shown;
  private List<List<String>> pages = List.of();
  private boolean isConfirmed;

  ModelPage(World world, Fault fault) {
    this.world = world;
    this.fault = fault;
    if (fault == Fault.PAGE_READ_BEFORE_TAIL) {
      pages = read(Long.MAX_VALUE);
    }
  }

  Preview preview() {
    return new Preview(this::show, () -> isConfirmed = true);
  }

  private void show(RecoveredStream state) {
    shown = state;
    if (fault != Fault.PAGE_READ_BEFORE_TAIL) {
      pages = read(state.highestSequenceNr());
    }
  }

  private List<List<String>> read(long version) {
    return world.storage.histories().stream()
        .map(rows -> rows.stream().limit(version).map(ModelEvents.Row::event).toList())
        .distinct()
        .toList();
  }

  /** If the caller uses the page, it must have the events of the answer. */
  void check(RecoveredStream answer) {
    boolean isTrusted = isConfirmed || fault == Fault.PAGE_USED_UNCONFIRMED;
    if (!isTrusted || shown == null || !shown.hasContentOf(answer)) {
      return;
    }
    List<ModelEvents.Row> history = world.storage.history();
    for (List<String> page : pages) {
      for (int i = 0; i < answer.highestSequenceNr(); i++) {
        if (i >= page.size() || !World.isAt(i, page.get(i), history)) {
          world.violate("an early page has " + page + ", but the history is " + history);
        }
      }
    }
  }

  @Override
  public String toString() {
    return "page " + shown + pages + isConfirmed;
  }
}

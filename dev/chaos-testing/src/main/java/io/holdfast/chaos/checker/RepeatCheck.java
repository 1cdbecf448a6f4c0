// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.checker;

import java.util.List;

/** Between two of its starts, a reader gets rising versions of each stream or durable state. */
final class RepeatCheck {
  /** A reader filters duplicates only for this number of ids. */
  private static final int REMEMBERED_IDS = 10_000;

  private RepeatCheck() {}

  /**
   * @param reader one whose every start is recorded
   */
  static void check(
      RecordedHistory history, StreamHistory stream, Consumer reader, Findings findings) {
    if (history.streams().size() > REMEMBERED_IDS) {
      return;
    }
    List<Delivered> deliveries = stream.deliveriesTo(reader);
    for (int i = 1; i < deliveries.size(); i++) {
      Delivered before = deliveries.get(i - 1);
      Delivered next = deliveries.get(i);
      if (next.version() <= before.version()
          && reader.starts().stream()
              .noneMatch(start ->
                  before.ordinal() <= start.ordinal() && start.ordinal() < next.ordinal())) {
        findings.add(
            ViolationKind.DELIVERY_REPEATED,
            "%s after version %s, without a new start".formatted(next.text(), before.version()),
            before,
            next);
      }
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.checker;

/**
 * A finite read ends only after all events that were acknowledged before its start. This includes a
 * read from an old offset: if retention has deleted its log rows, it must be refused instead. The
 * last event is enough, because {@link DeliveryCheck} finds gaps.
 */
final class RebuildCheck {
  private RebuildCheck() {}

  static void check(StreamModel model, Consumer rebuild) {
    Best acknowledged = HandledCheck.acknowledged(model);
    for (Consumer.Finish finish : rebuild.finishes()) {
      Claim last = acknowledged.below(finish.startedAt());
      if (last != null
          && last.value() >= model.erasedBelow(finish.at())
          && model.history().deliveriesTo(rebuild).stream()
              .noneMatch(one -> one.version() == last.value() && one.at() <= finish.at())) {
        model.findings.add(
            ViolationKind.DELIVERY_MISSING,
            "%s has finished without version %s, which was acknowledged before it began"
                .formatted(rebuild.name(), last.value()),
            last.by());
      }
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.manual;

import java.util.List;

/**
 * What a user of the latest release must change, as a replacement in all pages of its manual.
 *
 * @param inChangelog stands in the table "From the previous build" of {@code CHANGELOG.md}
 * @param text stands in a block of code of the manual. It is no pattern
 */
record UpgradeStep(String inChangelog, String text, String replacement) {
  /** Each step sees the result of those before it. A new release empties the list. */
  static final List<UpgradeStep> ALL =
      List.of(
          new UpgradeStep(
              "holdfast.spring.safe-defaults", "holdfast.spring.safe-defaults=true\n", ""),
          new UpgradeStep("readWholeStream", "readWholeStream(", "readStream("),
          new UpgradeStep("sparingUnhandled()", "        .sparingUnhandled()\n", ""),
          new UpgradeStep("inStrictOrder()", ".inStrictOrder()", ""),
          new UpgradeStep("readyAfterSetup", "EventStore.readyAfterSetup(store)", "store.ready()"));
}

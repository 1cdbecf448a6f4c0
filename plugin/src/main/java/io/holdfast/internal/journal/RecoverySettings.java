// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import io.holdfast.internal.settings.Section;
import java.util.List;

/**
 * The section {@code recovery} of a store. {@code reference.conf} explains its keys.
 *
 * @param acceptedIds each is a persistence id, or a prefix with a final {@code *}
 */
record RecoverySettings(
    List<String> acceptedIds,
    String acceptedIdsPath,
    List<String> acceptedStores,
    String acceptedStoresPath) {
  private static final String IDS = "recovery.accept-deleted-events";
  private static final String STORES = "recovery.accept-snapshots-of";

  static RecoverySettings of(Section store) {
    return new RecoverySettings(
        store.texts(IDS), store.pathOf(IDS), store.texts(STORES), store.pathOf(STORES));
  }

  boolean acceptsDeletedEvents(String persistenceId) {
    return acceptedIds.stream()
        .anyMatch(id ->
            id.endsWith("*")
                ? persistenceId.startsWith(id.substring(0, id.length() - 1))
                : persistenceId.equals(id));
  }
}

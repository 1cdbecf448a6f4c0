// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import java.util.NavigableMap;

/**
 * An id in the target, without its events.
 *
 * @param owner a hash of the stream's owners, and of whether they have ended in good order. {@link
 *     Fingerprints} stores it, so that a later run notices a change of owner
 * @param deletedTo the rows of the events up to here are removed
 * @param hiddenTo recoveries skip the events up to here, although the feed may keep them
 * @param highest the highest sequence number, even if its event is deleted
 * @param isLogged whether the feed has the last batch. A run that was killed may have only stored
 *     it
 * @param hasProperties whether the event store has closed or limited the stream
 * @param snapshots their timestamps, by sequence number
 */
record Copy(
    Holder holder,
    long owner,
    long deletedTo,
    long hiddenTo,
    long highest,
    boolean isLogged,
    boolean hasProperties,
    NavigableMap<Long, Long> snapshots) {
  /** The last one who has used the id. */
  enum Holder {
    NOBODY,
    /** An import of the same source. */
    IMPORT,
    /** An application, or an import of another source. */
    OTHER
  }

  boolean hasEvents() {
    return highest > deletedTo;
  }

  static Copy withoutStream(NavigableMap<Long, Long> snapshots) {
    return new Copy(
        snapshots.isEmpty() ? Holder.NOBODY : Holder.OTHER,
        /* owner= */ 0,
        /* deletedTo= */ 0,
        /* hiddenTo= */ 0,
        /* highest= */ 0,
        /* isLogged= */ true,
        /* hasProperties= */ false,
        snapshots);
  }
}

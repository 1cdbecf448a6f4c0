// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import io.holdfast.cli.copy.EventDigest;
import java.util.List;
import java.util.stream.Stream;

/**
 * The result for one persistence id, and a line of the report file.
 *
 * @param continued whether an application has written later events to Holdfast
 * @param from the first sequence number whose event was compared
 */
record IdResult(
    String persistenceId,
    boolean equal,
    boolean continued,
    long from,
    Side source,
    Side target,
    long eventsWritten,
    long snapshotsWritten,
    List<ImportFinding> findings) {
  /**
   * The events and snapshots that were read on one side.
   *
   * @param sha256 the digest of all that belongs to them
   */
  record Side(long events, long snapshots, String sha256) {
    static final Side NOTHING = of(new EventDigest());

    static Side of(EventDigest digest) {
      EventDigest.Value value = digest.value();
      return new Side(value.events(), digest.snapshots(), value.sha256());
    }
  }

  /** The result for an id that has not changed since an earlier run found it equal. */
  static IdResult unchanged(ListedId listed) {
    long from = Math.max(listed.deletedTo(), listed.rows().highest()) + 1;
    return unread(listed.id(), /* equal= */ true, from, List.of());
  }

  IdResult with(ImportFinding note) {
    return new IdResult(
        persistenceId,
        equal,
        continued,
        from,
        source,
        target,
        eventsWritten,
        snapshotsWritten,
        Stream.concat(Stream.of(note), findings.stream()).toList());
  }

  static IdResult failed(String id, ImportFinding.Kind kind, String detail) {
    return of(new ImportFinding(id, kind, /* problem= */ true, /* sequenceNr= */ null, detail));
  }

  /** The result for an id of which nothing was compared. */
  static IdResult of(ImportFinding finding) {
    return unread(finding.persistenceId(), !finding.problem(), /* from= */ 0, List.of(finding));
  }

  private static IdResult unread(String id, boolean equal, long from, List<ImportFinding> found) {
    return new IdResult(
        id, equal, /* continued= */ false, from, Side.NOTHING, Side.NOTHING, 0, 0, found);
  }
}

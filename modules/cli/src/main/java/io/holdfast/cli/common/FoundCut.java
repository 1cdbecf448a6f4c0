// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.common;

import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.criteria.Truncation;
import io.holdfast.internal.entity.StreamProperties;
import io.holdfast.internal.fence.StreamOwnership;

/** Judges the missing first events of a stream whose row is lost, or is from another moment. */
public final class FoundCut {
  private FoundCut() {}

  /**
   * The truncation for the stream's new row. A deletion leaves no event, so a cut that leaves some
   * counts as a truncation, unless limits that folds accept explain it.
   *
   * @param deletedTo the events up to here are missing
   * @param head the stream's last version
   */
  public static Truncation truncation(StreamOwnership row, long deletedTo, long head) {
    Truncation known = row.truncation();
    if (deletedTo == row.deletedTo()) {
      return known;
    }
    StreamReply.Info stream =
        StreamProperties.of(row.properties()).info(head, row.deletedTo(), known);
    boolean isTruncation =
        stream.truncated()
            || stream.limitsTruncate()
            || (head > deletedTo && stream.metadata().equals(StreamMetadata.none()));
    return isTruncation ? known.withTo(deletedTo) : known;
  }
}

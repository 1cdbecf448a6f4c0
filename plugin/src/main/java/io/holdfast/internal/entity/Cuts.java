// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.protocol.StreamReply.Info;
import io.holdfast.internal.criteria.Truncation;

/**
 * The {@link Truncation} of a stream after its first events were cut. The last cut that removes an
 * event decides. Limits that an earlier build has set truncate nothing: folds accept their cuts.
 *
 * @param stream the stream before the cut
 * @param truncation its truncation before the cut
 */
public record Cuts(Info stream, Truncation truncation) {

  /** A deletion also ends a truncation that has left no event. */
  public Truncation deleted(long to) {
    return to > stream.deletedTo() || to >= stream.version() ? truncation.withTo(0) : truncation;
  }

  /** An expiry truncates what the limits hide, so such a cut counts as theirs. */
  Truncation truncated(long to) {
    boolean mayBeHidden =
        stream.metadata().maxAge().isPresent() || to < KeptEvents.firstVersion(stream);
    return mayBeHidden ? expired(to) : cut(to, /* isTruncation= */ true);
  }

  /** Limits that are only set again keep their kind. */
  Truncation limited(long to, StreamMetadata limits, long revision) {
    boolean areAccepted = limits.equals(stream.metadata()) && !stream.limitsTruncate();
    return new Truncation(expired(to).to(), areAccepted ? 0 : revision);
  }

  public Truncation expired(long to) {
    return cut(to, stream.limitsTruncate() || stream.truncated());
  }

  private Truncation cut(long to, boolean isTruncation) {
    return to <= stream.deletedTo() ? truncation : truncation.withTo(isTruncation ? to : 0);
  }
}

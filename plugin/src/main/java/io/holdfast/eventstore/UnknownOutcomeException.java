// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import org.jspecify.annotations.Nullable;

/**
 * The outcome of an append is unknown: it may be stored, or may still be stored later. Either no
 * answer came in time, or storage gave no certain answer although it was asked repeatedly. An
 * append cannot be stored twice if it is retried with the same exact expected version, or with
 * event ids that the caller gave. Otherwise, read the stream to find out.
 *
 * <p>Make that read on the same node, and with {@link ReadConsistency#LINEARIZABLE}, the default.
 * It ends the call for its stream, so events that it does not find are never stored. The same holds
 * for a deletion, a closing and a change of metadata.
 */
public final class UnknownOutcomeException extends EventStoreException {
  private static final long serialVersionUID = 1L;

  public UnknownOutcomeException(String streamId, String message) {
    this(streamId, message, null);
  }

  public UnknownOutcomeException(String streamId, String message, @Nullable Throwable cause) {
    super(streamId, message, cause);
  }
}

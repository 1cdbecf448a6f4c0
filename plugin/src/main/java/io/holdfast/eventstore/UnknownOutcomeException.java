// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import org.jspecify.annotations.Nullable;

/**
 * The outcome of an append is unknown: it may be stored, or may still be stored later. Either no
 * answer came in time, or storage gave no definite answer despite retries. An append cannot be
 * stored twice if it is retried with the same exact expected version, or with event ids that the
 * caller supplied. Otherwise, read the stream to find out.
 *
 * <p>Make that read on the same node, and with {@link ReadConsistency#LINEARIZABLE}, the default.
 * It ends the call for its stream, so events that it does not find will never be stored. The same
 * applies to deleting a stream, closing it and changing its metadata.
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

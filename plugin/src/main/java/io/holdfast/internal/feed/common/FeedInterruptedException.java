// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.common;

import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.StorageException;

/**
 * The logs could not be read on, and all events that were read before have been emitted. So the
 * reader can continue at the {@link #offset()}, which may be far behind its last event.
 */
public final class FeedInterruptedException extends StorageException {
  private static final long serialVersionUID = 1L;

  @SuppressWarnings("serial") // never serialized
  private final FeedOffset offset;

  private final StorageException reason;

  public FeedInterruptedException(FeedOffset offset, StorageException reason) {
    super(String.valueOf(reason.getMessage()), reason.effect(), reason);
    this.offset = offset;
    this.reason = reason;
  }

  public FeedOffset offset() {
    return offset;
  }

  /** The same failure, for a reader that has not emitted all events before the offset. */
  public StorageException reason() {
    return reason;
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.common;

import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.errors.StorageException;

/**
 * A read of the logs has failed, and all events that were read before have been emitted. So the
 * reader can continue at the {@link #offset()}, which may be much later than its last event.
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

  /** The failure without the offset. A stage that still buffers events must fail with this. */
  public StorageException reason() {
    return reason;
  }
}

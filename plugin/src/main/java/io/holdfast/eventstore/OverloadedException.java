// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

/**
 * Too many appends are waiting in one stream ({@code max-pending-appends}, {@code
 * max-pending-bytes}), too many calls are waiting on a node ({@code max-queued-calls}, {@code
 * max-call-bytes}), or this node is reading too many bytes at the moment ({@code
 * holdfast.cassandra.max-read-bytes}). Nothing was written. Retry with backoff, append in batches,
 * or read with fewer readers.
 */
public final class OverloadedException extends UnavailableException {
  private static final long serialVersionUID = 1L;

  public OverloadedException(String streamId, String message) {
    super(streamId, message);
  }
}

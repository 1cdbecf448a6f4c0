// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal;

/**
 * The cause of a failed read that found no room in {@code holdfast.cassandra.max-read-bytes}. No
 * request was sent to Cassandra. Another read after a backoff may succeed.
 */
public final class ReadsOverloadedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public ReadsOverloadedException(String message) {
    super(message);
  }
}

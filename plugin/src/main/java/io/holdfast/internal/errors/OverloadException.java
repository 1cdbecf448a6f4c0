// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.errors;

/**
 * The cause of a failed operation that has met a limit of this node, such as {@code
 * holdfast.cassandra.max-read-bytes}. No request was sent to Cassandra. A retry after a backoff may
 * succeed.
 */
public final class OverloadException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public OverloadException(String message) {
    super(message);
  }
}

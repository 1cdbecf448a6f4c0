// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.retries;

import io.holdfast.internal.errors.StorageException;

/** Cassandra refuses a read, because it would have to skip too many removed rows. */
public final class TooManyTombstonesException extends StorageException {
  private static final long serialVersionUID = 1L;

  public TooManyTombstonesException(String message, Throwable cause) {
    super(message, StorageException.Effect.NONE, cause);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import org.jspecify.annotations.Nullable;

/**
 * The stream or its storage cannot be used at the moment. Nothing was written. The operation may
 * succeed if it is retried later; after a {@link DamagedDataException}, only after a repair.
 */
public non-sealed class UnavailableException extends EventStoreException {
  private static final long serialVersionUID = 1L;

  public UnavailableException(String streamId, String message) {
    this(streamId, message, null);
  }

  public UnavailableException(String streamId, String message, @Nullable Throwable cause) {
    super(streamId, message, cause);
  }
}

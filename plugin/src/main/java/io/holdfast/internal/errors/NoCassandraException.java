// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.errors;

/** No contact point has a known host, or each one refuses connections. */
public final class NoCassandraException extends StorageException {
  private static final long serialVersionUID = 1L;

  public NoCassandraException(String message, Throwable cause) {
    super(message, Effect.NONE, cause);
  }
}

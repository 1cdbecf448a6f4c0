// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.errors;

/** A request failed only because another writer has used its stream. A recovery takes it back. */
public final class StreamTakenException extends StorageException {
  private static final long serialVersionUID = 1L;

  public StreamTakenException(String message, Effect effect) {
    super(message, effect);
  }
}

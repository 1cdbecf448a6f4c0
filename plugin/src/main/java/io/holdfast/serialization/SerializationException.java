// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import java.util.Optional;
import org.apache.pekko.persistence.query.Offset;
import org.jspecify.annotations.Nullable;

/** A payload could not be converted to bytes, or bytes could not be converted to a payload. */
public final class SerializationException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient @Nullable Offset offset;

  public SerializationException(String message, Throwable cause) {
    this(message, cause, null);
  }

  /** The failure of a query; see {@link #offset}. */
  public SerializationException(
      String message, @Nullable Throwable cause, @Nullable Offset offset) {
    super(message, cause);
    this.offset = offset;
  }

  public SerializationException(String message) {
    super(message);
    this.offset = null;
  }

  /**
   * If one of Pekko's queries has failed: the offset after the event or state that cannot be read.
   * Continue from there to skip it.
   */
  public Optional<Offset> offset() {
    return Optional.ofNullable(offset);
  }
}

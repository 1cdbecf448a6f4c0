// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import java.util.Optional;
import org.apache.pekko.persistence.query.Offset;
import org.jspecify.annotations.Nullable;

/** A payload could not be converted to bytes, or bytes could not be converted to a payload. */
public final class SerializationException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient @Nullable Offset offset;
  private final @Nullable String summary;

  public SerializationException(String message, Throwable cause) {
    this(message, cause, null);
  }

  /** The failure of a query; see {@link #offset}. */
  public SerializationException(
      String message, @Nullable Throwable cause, @Nullable Offset offset) {
    super(message, cause);
    this.offset = offset;
    this.summary = null;
  }

  public SerializationException(String message) {
    super(message);
    this.offset = null;
    this.summary = null;
  }

  private SerializationException(String message, String summary) {
    super(message);
    this.offset = null;
    this.summary = summary;
  }

  /** A failure whose whole message is its {@link #summary}. */
  public static SerializationException withSummary(String summary) {
    return new SerializationException(summary, summary);
  }

  /**
   * A failure whose message is its {@link #summary}, followed by details that may quote a payload.
   */
  public static SerializationException withSummary(
      String summary, @Nullable String details, @Nullable Throwable cause) {
    SerializationException failure = new SerializationException(summary + ": " + details, summary);
    failure.initCause(cause);
    return failure;
  }

  /**
   * The part of the message that does not quote a payload; empty if none was provided. If the
   * payload belongs to a subject, the rest is withheld, because it would outlast an erasure.
   */
  public Optional<String> summary() {
    return Optional.ofNullable(summary);
  }

  /**
   * If one of Pekko's queries has failed: the offset after the event or state that cannot be read.
   * Continue from there to skip it.
   */
  public Optional<Offset> offset() {
    return Optional.ofNullable(offset);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.errors;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.async.Stages;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** An operation on storage failed. {@link #effect()} says whether it may have been stored. */
public class StorageException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public enum Effect {
    /** Nothing was stored, and nothing will be. */
    NONE,
    /** The operation's data may have been stored, or may still be stored. */
    UNKNOWN
  }

  private final Effect effect;

  public StorageException(String message, Effect effect, @Nullable Throwable cause) {
    super(message, cause);
    this.effect = requireNonNull(effect, "effect");
  }

  public StorageException(String message, Effect effect) {
    this(message, effect, null);
  }

  public Effect effect() {
    return effect;
  }

  /** Whether a failed operation has stored nothing, and never will. */
  public static boolean hasNoEffect(Throwable failure) {
    return Stages.unwrap(failure) instanceof StorageException known && known.effect == Effect.NONE;
  }

  /** Gives a failure the effect NONE: its step came before the operation's own data was sent. */
  public static StorageException withoutEffect(Throwable failure) {
    return of(failure, Effect.NONE);
  }

  /** Gives a failure the effect UNKNOWN: its step, even a read, followed the operation's write. */
  public static StorageException ofUnknownEffect(Throwable failure) {
    return of(failure, Effect.UNKNOWN);
  }

  /** The same step, but any failure of it has the effect NONE. */
  public static <T> CompletionStage<T> withoutEffect(CompletionStage<T> step) {
    return step.exceptionally(failure -> {
      throw withoutEffect(failure);
    });
  }

  /** The same step, but any failure of it has the effect UNKNOWN. */
  public static <T> CompletionStage<T> ofUnknownEffect(CompletionStage<T> step) {
    return step.exceptionally(failure -> {
      throw ofUnknownEffect(failure);
    });
  }

  private static StorageException of(Throwable failure, Effect effect) {
    Throwable cause = Stages.unwrap(failure);
    String message = String.valueOf(cause.getMessage());
    return cause instanceof StreamTakenException // Callers recognize it by its class.
        ? new StreamTakenException(message, effect)
        : new StorageException(message, effect, cause);
  }
}

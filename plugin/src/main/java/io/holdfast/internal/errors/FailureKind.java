// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.errors;

import io.holdfast.internal.async.Stages;

/** The reason why an operation has failed. Each API maps these kinds to its own exceptions. */
public enum FailureKind {
  /** Cassandra or another node has not answered. Failures of no other kind count as this one. */
  OUTAGE,
  /** This node has too much to do. */
  OVERLOAD,
  /** Cassandra cannot be used with its present setup, which an operator may change. */
  SETUP,
  /** Stored data is lost or was changed. */
  DAMAGE,
  /** The caller's input is wrong. */
  INVALID_INPUT,
  /** The operation is not possible on this node, or has met a bug. */
  INVALID_STATE;

  /** Damage and overload count wherever they are among the causes. */
  public static FailureKind of(Throwable wrapped) {
    Throwable failure = Stages.unwrap(wrapped);
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof DamageException) {
        return DAMAGE;
      } else if (cause instanceof OverloadException) {
        return OVERLOAD;
      }
    }
    if (failure instanceof IllegalArgumentException) {
      return INVALID_INPUT;
    } else if (failure instanceof IllegalStateException) {
      return INVALID_STATE;
    }
    // A connection whose start has refused the setup wraps that refusal in a StorageException.
    Throwable cause = failure instanceof StorageException ? failure.getCause() : null;
    return cause instanceof IllegalArgumentException || cause instanceof IllegalStateException
        ? SETUP
        : OUTAGE;
  }

  /** Whether even a reader without an end must give up, instead of retrying. */
  public boolean isFinal() {
    return this == DAMAGE || this == INVALID_INPUT || this == INVALID_STATE;
  }
}

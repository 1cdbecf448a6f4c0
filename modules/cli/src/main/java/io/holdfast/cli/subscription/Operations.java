// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.subscription;

import io.holdfast.cli.common.Answers;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.subscription.operations.SubscriptionOperations;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Connects the commands with {@link SubscriptionOperations}. */
public final class Operations {
  /** The operations end by themselves. This only guards against a bug. */
  private static final Duration MAX_TIME = Duration.ofDays(2);

  private Operations() {}

  /** Waits for an operation, and throws its failure in the form that selects the exit code. */
  public static <T> T get(CompletionStage<T> operation) {
    try {
      return Answers.get(operation, MAX_TIME);
    } catch (RejectedException refused) {
      throw new IllegalArgumentException(refused.getMessage(), refused);
    } catch (UnavailableException failure) {
      throw new StorageException(
          String.valueOf(failure.getMessage()), StorageException.Effect.NONE, failure);
    } catch (UnknownOutcomeException failure) {
      throw new StorageException(
          String.valueOf(failure.getMessage()), StorageException.Effect.UNKNOWN, failure);
    }
  }
}

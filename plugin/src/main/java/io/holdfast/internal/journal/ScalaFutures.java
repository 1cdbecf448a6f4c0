// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import io.holdfast.internal.async.Stages;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.journal.JournalException;
import io.holdfast.journal.JournalException.Outcome;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.dispatch.Futures;
import scala.concurrent.Future;
import scala.concurrent.Promise;

/**
 * Converts our stages to Scala's futures, and their failures to the journal's exceptions. No other
 * class does this.
 */
public final class ScalaFutures {
  private ScalaFutures() {}

  public static <T> Future<T> of(CompletionStage<? extends T> stage) {
    Promise<T> promise = Futures.promise();
    stage.whenComplete((result, failure) -> {
      if (failure == null) {
        promise.success(result);
      } else {
        promise.failure(translate(Stages.unwrap(failure)));
      }
    });
    return promise.future();
  }

  public static Throwable translate(Throwable failure) {
    return failure instanceof StorageException known
        ? new JournalException(
            String.valueOf(known.getMessage()),
            known.effect() == StorageException.Effect.NONE ? Outcome.UNAVAILABLE : Outcome.UNKNOWN,
            known)
        : failure;
  }
}

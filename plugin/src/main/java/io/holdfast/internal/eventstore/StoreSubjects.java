// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import static io.holdfast.internal.eventstore.Refusals.ALL_STREAMS;
import static io.holdfast.internal.eventstore.Refusals.checked;
import static io.holdfast.internal.eventstore.Refusals.notStored;
import static io.holdfast.internal.eventstore.Refusals.reject;
import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.Subjects;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.internal.entity.StreamLimits;
import io.holdfast.internal.eventstore.encryption.SubjectEncryption;
import java.util.concurrent.CompletionStage;

/** Erases subjects, and encrypts their keys again. */
public record StoreSubjects(SubjectEncryption encryption, StreamLimits limits, TimeLimit time)
    implements Subjects {
  @Override
  public CompletionStage<Boolean> erase(String subject) {
    requireNonNull(subject, "subject");
    return time.limited(
        ALL_STREAMS,
        checked(
            () -> {
              reject(ALL_STREAMS, limits.checkSubject(subject));
              return changed(
                  encryption.keys().erase(subject),
                  "subject '%s' is perhaps not erased".formatted(subject));
            }),
        UnknownOutcomeException::new);
  }

  @Override
  public CompletionStage<Long> reencryptKeys() {
    return checked(
        () ->
            changed(
                encryption.keys().reencrypt(),
                "some keys of subjects are perhaps not encrypted again"));
  }

  private static <T> CompletionStage<T> changed(CompletionStage<T> change, String problem) {
    return change.exceptionally(
        failure -> {
          throw notStored(ALL_STREAMS, problem, failure);
        });
  }
}

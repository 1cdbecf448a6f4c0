// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import static io.holdfast.internal.eventstore.calls.Refusals.ALL_STREAMS;
import static io.holdfast.internal.eventstore.calls.Refusals.checked;
import static io.holdfast.internal.eventstore.calls.Refusals.notStored;
import static io.holdfast.internal.eventstore.calls.Refusals.readFailure;
import static io.holdfast.internal.eventstore.calls.Refusals.reject;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.Subjects;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.entity.StreamLimits;
import io.holdfast.internal.eventstore.calls.Refusals;
import io.holdfast.internal.eventstore.calls.TimeLimit;
import io.holdfast.internal.eventstore.encryption.SubjectEncryption;
import io.holdfast.internal.eventstore.reading.DecodedFeed;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.serialization.TypedPayload;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/** Reads the events of subjects, erases them, and encrypts their keys again. */
public record StoreSubjects(
    SubjectEncryption encryption, DecodedFeed feed, StreamLimits limits, TimeLimit time)
    implements Subjects {
  @Override
  public CompletionStage<Boolean> erase(String subject) {
    requireNonNull(subject, "subject");
    var erased = checked(() -> eraseOrThrow(subject));
    return time.limited(ALL_STREAMS, erased, UnknownOutcomeException::new);
  }

  /** Throws for an invalid subject. {@link Refusals#checked} turns that into a failed stage. */
  private CompletionStage<Boolean> eraseOrThrow(String subject) {
    reject(ALL_STREAMS, limits.checkSubject(subject));
    String problem = "subject '%s' is perhaps not erased".formatted(subject);
    return explained(encryption.keys().erase(subject), problem);
  }

  @Override
  public Source<StreamDomainEvent<?>, NotUsed> events(String subject) {
    Optional<String> problem = limits.checkSubject(requireNonNull(subject, "subject"));
    return problem.isPresent()
        ? Source.failed(new RejectedException(ALL_STREAMS, problem.get()))
        : feed.eventsOf(subject);
  }

  @Override
  public Optional<SerializedPayload> redactedForm(String type, Object payload) {
    return encryption.redactedForm(new TypedPayload(type, payload));
  }

  /** An invalid id stands for a subject that could not be determined, and so has no key. */
  CompletionStage<Boolean> lacksAnyKey(Set<String> subjects) {
    Set<String> ids = Set.copyOf(subjects);
    if (ids.stream().anyMatch(id -> limits.checkSubject(id).isPresent())) {
      return completedFuture(true);
    }
    return time.answered(
        ALL_STREAMS,
        () ->
            Stages.translated(
                encryption.keys().lacksAny(ids), failure -> readFailure(ALL_STREAMS, failure)));
  }

  @Override
  public CompletionStage<Long> reencryptKeys() {
    String problem = "some keys of subjects are perhaps not encrypted again";
    return checked(() -> explained(encryption.keys().reencrypt(), problem));
  }

  /** Turns a failure of storage into "unavailable" or "unknown", with the problem as its text. */
  private static <T> CompletionStage<T> explained(CompletionStage<T> change, String problem) {
    return change.exceptionally(failure -> {
      throw notStored(ALL_STREAMS, problem, failure);
    });
  }
}

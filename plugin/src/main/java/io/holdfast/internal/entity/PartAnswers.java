// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.entity;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.protocol.AppendAll.Part;
import io.holdfast.eventstore.protocol.StreamReply;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Combines the answers of a transaction's streams, each of which was asked whether its events (its
 * part) fit. {@link StreamTransaction} and the test kit call it. For streams A and B:
 *
 * <ul>
 *   <li>Both fit: the transaction is written.
 *   <li>Both have the events: this is a retry, and succeeds.
 *   <li>A has the events, and B fits: a conflict, because the ids are those of another append.
 *   <li>A has the events, and B is unavailable: B's refusal, because B may have them, too.
 * </ul>
 */
public final class PartAnswers {
  private PartAnswers() {}

  /** The result of {@link Streams#appendAll} if nothing is written; empty if all parts fit. */
  public static Optional<Map<String, StreamReply.ToAppend>> result(
      List<Part> parts, Map<String, StreamReply.ToPrepare> answers) {
    Map<String, StreamReply.ToAppend> stored = new LinkedHashMap<>();
    Map<String, StreamReply.ToAppend> storedAsConflicts = new LinkedHashMap<>();
    Map<String, StreamReply.ToAppend> refused = new LinkedHashMap<>();
    for (Part part : parts) {
      StreamReply.ToPrepare answer = requireNonNull(answers.get(part.streamId()));
      if (answer instanceof StreamReply.AlreadyAppended already) {
        stored.put(part.streamId(), already);
        storedAsConflicts.put(part.streamId(), asConflict(part, already));
      } else if (answer instanceof StreamReply.ToAppend refusal) { // Otherwise the part fits.
        refused.put(part.streamId(), refusal);
      }
    }
    List<StreamReply.ToPrepare> notFound =
        parts.stream()
            .filter(part -> !part.events().isEmpty()) // A part without events only checks.
            .map(part -> requireNonNull(answers.get(part.streamId())))
            .filter(answer -> !(answer instanceof StreamReply.AlreadyAppended))
            .toList();
    boolean allStored = notFound.isEmpty();
    if (!allStored && notFound.stream().allMatch(PartAnswers::isTransient)) {
      // No stream has said that its events are missing, so an earlier attempt may have stored them
      // all. Then the answer must not be a conflict.
      refused.values().removeIf(refusal -> !isTransient(refusal));
    }
    if (allStored && !stored.isEmpty()) {
      return Optional.of(stored);
    } else if (!refused.isEmpty()) {
      return Optional.of(mostFinal(refused));
    }
    return stored.isEmpty() ? Optional.empty() : Optional.of(storedAsConflicts);
  }

  /** Whether the answer says nothing about the events that the stream has. */
  private static boolean isTransient(StreamReply answer) {
    return answer instanceof StreamReply.Unavailable
        || answer instanceof StreamReply.Overloaded
        || answer instanceof StreamReply.Unknown;
  }

  private static StreamReply.ToAppend asConflict(Part part, StreamReply.AlreadyAppended already) {
    long version = already.events().get(already.events().size() - 1).version();
    return new StreamReply.Conflict(
        part.expectedVersion(), version, Reason.KnownIds.someStreams(version).encode());
  }

  /** Keeps only the refusals of the most final kind, so that the caller knows if a retry helps. */
  private static Map<String, StreamReply.ToAppend> mostFinal(
      Map<String, StreamReply.ToAppend> refused) {
    for (Class<?> kind :
        List.of(
            StreamReply.Rejected.class,
            StreamReply.Closed.class,
            StreamReply.Conflict.class,
            StreamReply.Unavailable.class,
            StreamReply.Overloaded.class)) {
      Map<String, StreamReply.ToAppend> found = new LinkedHashMap<>(refused);
      found.values().removeIf(refusal -> !kind.isInstance(refusal));
      if (!found.isEmpty()) {
        return found;
      }
    }
    return refused;
  }
}

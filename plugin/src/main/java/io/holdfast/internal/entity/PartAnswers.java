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
 * Decides from the answers of all streams whether an append to several streams is written, was
 * stored already, or is refused. All event stores decide alike.
 */
public final class PartAnswers {
  private PartAnswers() {}

  /**
   * The result of {@link Streams#appendAll} if nothing is to be written; empty if all parts fit.
   *
   * @param answers for each stream, {@link StreamReply.Prepared} if its part fits
   */
  public static Optional<Map<String, StreamReply.ToAppend>> result(
      List<Part> parts, Map<String, StreamReply.ToPrepare> answers) {
    Map<String, StreamReply.ToAppend> stored = new LinkedHashMap<>();
    Map<String, StreamReply.ToAppend> partlyStored = new LinkedHashMap<>();
    Map<String, StreamReply.ToAppend> refused = new LinkedHashMap<>();
    boolean allStored = true;
    boolean isAnyCertainlyMissing = false;
    for (Part part : parts) {
      StreamReply.ToPrepare answer = requireNonNull(answers.get(part.streamId()));
      if (answer instanceof StreamReply.AlreadyAppended already) {
        stored.put(part.streamId(), already);
        partlyStored.put(part.streamId(), partlyStored(part, already));
      } else if (!part.events().isEmpty()) {
        allStored = false;
        isAnyCertainlyMissing |= !isTransient(answer);
      }
      if (answer instanceof StreamReply.ToAppend refusal
          && !(answer instanceof StreamReply.AlreadyAppended)) {
        refused.put(part.streamId(), refusal);
      }
    }
    if (!allStored && !isAnyCertainlyMissing) {
      // No stream has said that its events are missing, so an earlier attempt may have stored them
      // all. Then the answer must not be a conflict.
      refused.values().removeIf(refusal -> !isTransient(refusal));
    }
    if (allStored && !stored.isEmpty()) {
      return Optional.of(stored);
    } else if (!refused.isEmpty()) {
      return Optional.of(mostCertain(refused));
    }
    return stored.isEmpty() ? Optional.empty() : Optional.of(partlyStored);
  }

  /** Whether the answer says nothing about the events that the stream has. */
  private static boolean isTransient(StreamReply answer) {
    return answer instanceof StreamReply.Unavailable
        || answer instanceof StreamReply.Overloaded
        || answer instanceof StreamReply.Unknown;
  }

  private static StreamReply.ToAppend partlyStored(Part part, StreamReply.AlreadyAppended already) {
    long version = already.events().get(already.events().size() - 1).version();
    return new StreamReply.Conflict(
        part.expectedVersion(),
        version,
        "it has the events already, up to version %s, but other streams of this append have not"
            .formatted(version));
  }

  /** Keeps only the refusals of the most final kind, so that the caller knows if a retry helps. */
  private static Map<String, StreamReply.ToAppend> mostCertain(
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

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.protocol;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.internal.entity.StreamLimits;
import io.holdfast.serialization.EventData;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Appends to several streams: all events are stored, or none. All streams meet their expected
 * versions at the same moment. Sent to {@link StreamActors#severalStreams}.
 *
 * <p>The message gets exactly one reply, unless the actor system terminates. The append is tried
 * once. If its outcome is unknown, send it again with the same event ids: it is stored once.
 *
 * <p>Neither the message nor its reply can cross the network. Each node has its own {@link
 * StreamActors}.
 *
 * @param parts 1 to {@link AppendToStreams#MAX_STREAMS}, each for a different stream
 */
public record AppendAll(List<Part> parts, ActorRef<Reply> replyTo)
    implements NoSerializationVerificationNeeded {
  /**
   * The part of the append for one stream.
   *
   * @param events in order; empty to check the stream only
   * @param expectedVersion the condition that the stream must meet
   */
  public record Part(String streamId, List<EventData> events, ExpectedVersion expectedVersion) {
    public Part {
      requireNonNull(streamId, "streamId");
      events = List.copyOf(requireNonNull(events, "events"));
      requireNonNull(expectedVersion, "expectedVersion");
    }
  }

  /**
   * The reply to the append.
   *
   * @param streams by stream id. If all events are stored: for each stream with events, {@link
   *     StreamReply.Appended}, or {@link StreamReply.AlreadyAppended} if an earlier append had
   *     stored all of them. If not: the refusals of the streams that do not meet their conditions,
   *     all of the same type. If that is not known: {@link StreamReply.Unknown} for at least one
   *     stream
   */
  public record Reply(Map<String, StreamReply.ToAppend> streams)
      implements NoSerializationVerificationNeeded {
    public Reply {
      streams = Map.copyOf(streams);
    }

    /** Whether all events are stored. If there are none: whether all streams were as expected. */
    public boolean isStored() {
      return streams.values().stream()
          .allMatch(reply ->
              reply instanceof StreamReply.Appended
                  || reply instanceof StreamReply.AlreadyAppended);
    }
  }

  /**
   * @throws IllegalArgumentException if there are too many parts or none, or two for one stream
   */
  public AppendAll {
    parts = List.copyOf(requireNonNull(parts, "parts"));
    requireNonNull(replyTo, "replyTo");
    StreamLimits.checkStreams(parts.stream().map(Part::streamId).toList())
        .ifPresent(problem -> {
          throw new IllegalArgumentException(problem);
        });
  }
}

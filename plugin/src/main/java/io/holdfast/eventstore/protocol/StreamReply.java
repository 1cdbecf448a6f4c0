// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.protocol;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.ConflictCause;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.internal.entity.Reason;
import io.holdfast.serialization.RecordedEvent;
import java.util.List;
import java.util.OptionalLong;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** A reply of a stream to a {@link StreamCommand}. */
public sealed interface StreamReply extends StreamMessage {
  /** A reply to {@link StreamCommand.Prepare}. */
  sealed interface ToPrepare extends StreamReply {}

  /** A reply to {@link StreamCommand.Append} and {@link StreamCommand.AppendBatch}. */
  sealed interface ToAppend extends ToPrepare {}

  /** A reply to {@link StreamCommand.Read}. */
  sealed interface ToRead extends StreamReply {}

  /** A reply to {@link StreamCommand.GetVersion}. */
  sealed interface ToGetVersion extends StreamReply {}

  /** A reply to {@link StreamCommand.Exists}. */
  sealed interface ToExists extends StreamReply {}

  /** A reply to {@link StreamCommand.GetInfo}. */
  sealed interface ToGetInfo extends StreamReply {}

  /** A reply to {@link StreamCommand.Change}. */
  sealed interface ToChange extends StreamReply {}

  /** A reply to any command that writes. */
  sealed interface ToWrite extends ToAppend, ToChange {}

  /** A reply to any command that expects one. */
  sealed interface ToAny extends ToWrite, ToRead, ToGetVersion, ToExists, ToGetInfo {}

  /**
   * The events are stored.
   *
   * @param currentVersion the version of the last event; for an empty batch, the stream's version
   * @param timestampMillis when the events were recorded, in milliseconds since 1970
   */
  record Appended(long currentVersion, long timestampMillis) implements ToAppend {}

  /**
   * The events are written, and the stream waits for the decision about their transaction. Or, to a
   * command without a transaction: the events could be appended.
   *
   * @param stream gets the decision; {@code null} if there is no transaction
   */
  record Prepared(@Nullable ActorRef<StreamCommand> stream) implements ToPrepare {}

  /**
   * An earlier append with the same ids had already stored the events. Nothing was written.
   *
   * @param events the events as they are stored, in order, at consecutive versions. Events that the
   *     stream no longer keeps are returned as they were sent
   */
  record AlreadyAppended(List<EventAt> events) implements ToAppend {
    public AlreadyAppended {
      events = List.copyOf(events);
    }
  }

  /**
   * The stream does not meet the expected version, or already has events with ids of this append.
   * Nothing was written.
   *
   * @param reason the event ids in conflict and their versions; {@code null} if only the version
   *     differs
   */
  record Conflict(ExpectedVersion expectedVersion, long actualVersion, @Nullable String reason)
      implements ToWrite {
    public Conflict {
      requireNonNull(expectedVersion, "expectedVersion");
    }

    /** Tells a reused id from an expectation that is not met. */
    public ConflictCause conflictCause() {
      return Reason.causeOf(expectedVersion, reason);
    }
  }

  /** The stream is closed: nothing can be appended any more. */
  record Closed() implements ToAppend {}

  /** The command is invalid; {@code reason} names the rule and its limit. Nothing was written. */
  record Rejected(String reason) implements ToWrite, ToRead {
    public Rejected {
      requireNonNull(reason, "reason");
    }
  }

  /**
   * Too many appends are waiting in this stream, or its node is reading too much at the moment.
   * Nothing was written; try again later.
   */
  record Overloaded(String reason) implements ToAny {
    public Overloaded {
      requireNonNull(reason, "reason");
    }
  }

  /**
   * The stream or its storage cannot be used at the moment. Nothing was written; try again later.
   */
  record Unavailable(String reason) implements ToAny {
    public Unavailable {
      requireNonNull(reason, "reason");
    }

    /**
     * Whether stored data is lost or was changed. This is not an outage: the command is refused
     * again until an operator has followed the remedy in the reason.
     */
    public boolean isDamage() {
      return Reason.decode(reason) instanceof Reason.Damage;
    }
  }

  /**
   * The outcome is unknown: the events may be stored or the change made, or this may still happen.
   */
  record Unknown(String reason) implements ToWrite {
    public Unknown {
      requireNonNull(reason, "reason");
    }
  }

  /** The stream's version; 0 if the stream never had an event. */
  record Version(long version) implements ToGetVersion {}

  /** Whether the stream has an event. */
  record Existence(boolean exists) implements ToExists {}

  /**
   * Information about a stream without its events.
   *
   * @param version the stream's version; 0 if it never had an event
   * @param deletedTo the highest deleted version: all events up to it are deleted; 0 if none is
   * @param closed whether the stream is closed, so that nothing can be appended any more
   * @param metadataRevision how many times the metadata was set
   * @param truncated whether the events up to {@code deletedTo} were cut off by a truncation or a
   *     limit, and not by a deletion of the stream
   * @param limitsTruncate whether the stream has limits whose cuts count as truncations. False for
   *     limits that an earlier build has set
   */
  @SuppressWarnings("AvoidCommonTypeNames")
  record Info(
      long version,
      long deletedTo,
      boolean closed,
      StreamMetadata metadata,
      long metadataRevision,
      boolean truncated,
      boolean limitsTruncate)
      implements ToGetInfo, ToChange {
    public Info {
      requireNonNull(metadata, "metadata");
    }

    /** Whether the stream has an event. */
    public boolean exists() {
      return version > deletedTo;
    }
  }

  /**
   * A page of events.
   *
   * @param events the events in the order that was asked for
   * @param continueFrom the next {@code fromVersion} (in reverse: {@code toVersion}) if the range
   *     has more events; empty if the range is complete
   * @param currentVersion the stream's version when the read began
   */
  record Page(List<EventAt> events, OptionalLong continueFrom, long currentVersion)
      implements ToRead {
    public Page {
      events = List.copyOf(events);
      requireNonNull(continueFrom, "continueFrom");
    }
  }

  /** An event with its version. */
  record EventAt(long version, RecordedEvent event) {
    public EventAt {
      requireNonNull(event, "event");
    }
  }
}

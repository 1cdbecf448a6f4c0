// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.protocol;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.serialization.EventData;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * A command to a stream. A stream executes its appends in the order of arrival, and checks each
 * against the version that the previous one left. Only appends that expect {@link
 * ExpectedVersion.NoneMatching} may be overtaken, while the stream searches its older events. Every
 * command gets exactly one reply, unless the node or the network fails. An append without a reply
 * has an unknown outcome.
 */
public sealed interface StreamCommand extends StreamMessage {
  /**
   * Appends one event.
   *
   * @param expectedVersion the condition that the stream must meet
   * @param idsDrawnAt when the event's id was generated for this message alone, in milliseconds
   *     since 1970. The receiving node may use it to save the lookup of a recent id. Empty if the
   *     id comes from elsewhere, or if the append is sent again
   */
  record Append(
      EventData event,
      ExpectedVersion expectedVersion,
      OptionalLong idsDrawnAt,
      ActorRef<StreamReply.ToAppend> replyTo)
      implements StreamCommand {
    public Append {
      requireNonNull(event, "event");
      requireNonNull(expectedVersion, "expectedVersion");
      requireNonNull(idsDrawnAt, "idsDrawnAt");
      requireNonNull(replyTo, "replyTo");
    }

    /** Appends an event whose id may already be stored. */
    public Append(
        EventData event, ExpectedVersion expectedVersion, ActorRef<StreamReply.ToAppend> replyTo) {
      this(event, expectedVersion, OptionalLong.empty(), replyTo);
    }
  }

  /**
   * Appends all events in order, or none. An empty batch writes nothing; the reply has the current
   * version.
   *
   * @param expectedVersion the condition that the stream must meet
   * @param idsDrawnAt when the events' ids were generated for this message alone; see {@link
   *     Append}
   */
  record AppendBatch(
      List<EventData> events,
      ExpectedVersion expectedVersion,
      OptionalLong idsDrawnAt,
      ActorRef<StreamReply.ToAppend> replyTo)
      implements StreamCommand {
    public AppendBatch {
      events = List.copyOf(requireNonNull(events, "events"));
      requireNonNull(expectedVersion, "expectedVersion");
      requireNonNull(idsDrawnAt, "idsDrawnAt");
      requireNonNull(replyTo, "replyTo");
    }

    /** Appends events whose ids may already be stored. */
    public AppendBatch(
        List<EventData> events,
        ExpectedVersion expectedVersion,
        ActorRef<StreamReply.ToAppend> replyTo) {
      this(events, expectedVersion, OptionalLong.empty(), replyTo);
    }
  }

  /**
   * Makes the stream take part in a transaction: an append to several streams, all or none. The
   * reply is {@link StreamReply.Prepared} when the events are written. From then on the stream
   * waits for {@link EndTransaction}. Only that decides whether the events ever become part of the
   * stream. Every other reply means that they never will.
   *
   * <p>Only event stores send this, for {@link io.holdfast.eventstore.EventStore#appendAll}: the
   * decision must be stored before a stream is told about it.
   *
   * @param events may be empty: then the transaction only depends on the stream
   * @param expectedVersion the condition that the stream must meet
   * @param idsDrawnAt when the events' ids were generated for this message alone; see {@link
   *     Append}
   * @param transaction a random id, which the stream has never received before. Empty to ask only
   *     whether the events could be appended now; then nothing is written, and no decision follows
   */
  record Prepare(
      List<EventData> events,
      ExpectedVersion expectedVersion,
      OptionalLong idsDrawnAt,
      Optional<UUID> transaction,
      ActorRef<StreamReply.ToPrepare> replyTo)
      implements StreamCommand {
    public Prepare {
      events = List.copyOf(requireNonNull(events, "events"));
      requireNonNull(expectedVersion, "expectedVersion");
      requireNonNull(idsDrawnAt, "idsDrawnAt");
      requireNonNull(transaction, "transaction");
      requireNonNull(replyTo, "replyTo");
    }
  }

  /**
   * Tells a prepared stream how its transaction has been decided in storage. Sent to the reference
   * in {@link StreamReply.Prepared}. The reply after a commit is {@link StreamReply.Appended} when
   * the stream has logged its part; any other reply, or none, says nothing about the events.
   */
  record EndTransaction(UUID transaction, boolean committed, ActorRef<StreamReply.ToAppend> replyTo)
      implements StreamCommand {
    public EndTransaction {
      requireNonNull(transaction, "transaction");
      requireNonNull(replyTo, "replyTo");
    }
  }

  /**
   * Changes the stream as a whole. The stream executes changes and appends in a single sequence.
   *
   * @param expectedVersion the condition that the stream must meet; no {@link
   *     ExpectedVersion.NoneMatching}
   */
  record Change(
      StreamChange change, ExpectedVersion expectedVersion, ActorRef<StreamReply.ToChange> replyTo)
      implements StreamCommand {
    public Change {
      requireNonNull(change, "change");
      if (requireNonNull(expectedVersion, "expectedVersion")
          instanceof ExpectedVersion.NoneMatching) {
        throw new IllegalArgumentException("only an append can expect a stream " + expectedVersion);
      }
      requireNonNull(replyTo, "replyTo");
    }
  }

  /**
   * Reads a page of events. For long streams, prefer the {@code EventStore} API: it reads events
   * from storage on the reader's own node.
   *
   * @param fromVersion the lowest version, inclusive, from 1
   * @param toVersion the highest version, inclusive
   * @param limit the maximum number of events to return, from 1. The page may have fewer, because
   *     the size of a message is limited
   * @param reverse whether the highest version comes first
   * @param consistency whether the page must include every append that was acknowledged before
   */
  record Read(
      long fromVersion,
      long toVersion,
      int limit,
      boolean reverse,
      ReadConsistency consistency,
      ActorRef<StreamReply.ToRead> replyTo)
      implements StreamCommand {
    public Read {
      requireNonNull(consistency, "consistency");
      requireNonNull(replyTo, "replyTo");
    }
  }

  /** Asks for the current version. */
  record GetVersion(ReadConsistency consistency, ActorRef<StreamReply.ToGetVersion> replyTo)
      implements StreamCommand {
    public GetVersion {
      requireNonNull(consistency, "consistency");
      requireNonNull(replyTo, "replyTo");
    }
  }

  /** Asks whether the stream has an event. */
  record Exists(ReadConsistency consistency, ActorRef<StreamReply.ToExists> replyTo)
      implements StreamCommand {
    public Exists {
      requireNonNull(consistency, "consistency");
      requireNonNull(replyTo, "replyTo");
    }
  }

  /** Asks for the stream's version, closed flag and metadata. */
  record GetInfo(ReadConsistency consistency, ActorRef<StreamReply.ToGetInfo> replyTo)
      implements StreamCommand {
    public GetInfo {
      requireNonNull(consistency, "consistency");
      requireNonNull(replyTo, "replyTo");
    }
  }

  /**
   * Stops a stream that is idle or moves to another node. Sent by the shard, never over the
   * network.
   */
  enum Stop implements StreamCommand, NoSerializationVerificationNeeded {
    INSTANCE
  }
}

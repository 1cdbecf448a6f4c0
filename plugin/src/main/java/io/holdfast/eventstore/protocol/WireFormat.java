// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.protocol;

import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.internal.attempt.Stamp;
import io.holdfast.internal.attempt.UnansweredAttempts;
import io.holdfast.internal.memory.SizeBound;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.RecordedEvent;
import io.holdfast.serialization.SerializedPayload;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The bodies of messages on the network: CBOR maps with these fields. Fields may be added; a node
 * ignores fields that it does not know. A missing field is read as {@code null} or 0. Any other
 * change needs a new manifest in {@link WireMessages}.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
final class WireFormat {
  private static final String OWNER = "owner";
  private static final long NO_STREAM = Long.MIN_VALUE;
  private static final long STREAM_EXISTS = Long.MIN_VALUE + 1;

  private WireFormat() {}

  /**
   * @param tags sorted; {@code null} for none
   */
  record Event(
      String id,
      String type,
      String contentType,
      byte[] payload,
      @Nullable String metadata,
      @Nullable List<String> tags) {
    static Event of(EventData data) {
      SerializedPayload payload = data.payload();
      return new Event(
          data.id(),
          data.type(),
          payload.contentType(),
          payload.bytes().toArrayUnsafe(),
          data.metadata(),
          data.tags().isEmpty() ? null : data.tags().stream().sorted().toList());
    }

    EventData data() {
      SerializedPayload serialized =
          new SerializedPayload(contentType, ByteString.fromArrayUnsafe(payload));
      Set<String> tagSet = tags == null ? Set.of() : new HashSet<>(tags);
      return new EventData(id, type, serialized, metadata, tagSet);
    }
  }

  /**
   * @param expected see {@link #nullable(ExpectedVersion)}
   * @param drawnAt when the events' ids were generated; {@code null} if they may already be stored
   * @param condition in place of {@code expected}; {@code null} for none
   * @param first see {@link #firstVersion}
   * @param transaction only to prepare a stream; {@code null} for none
   */
  record Append(
      List<Event> events,
      @Nullable Long expected,
      String replyTo,
      @Nullable Long drawnAt,
      @Nullable Condition condition,
      @Nullable Long first,
      @Nullable String transaction,
      @Nullable Stamped stamp)
      implements Write<Append> {
    @Override
    public Append with(Stamped added) {
      return new Append(events, expected, replyTo, drawnAt, condition, first, transaction, added);
    }

    List<EventData> data() {
      return events.stream().map(Event::data).toList();
    }

    ExpectedVersion expectedVersion() {
      return condition == null ? WireFormat.expected(expected, first) : condition.expectedVersion();
    }

    OptionalLong idsDrawnAt() {
      return optional(drawnAt);
    }
  }

  /** No event after the version {@code after} may match one of the items of a query. */
  record Condition(long after, List<Item> items) {
    record Item(List<String> types, List<String> tags) {
      static Item of(EventQuery.Item item) {
        return new Item(
            item.types().stream().sorted().toList(), item.tags().stream().sorted().toList());
      }

      EventQuery.Item item() {
        return new EventQuery.Item(new HashSet<>(types), new HashSet<>(tags));
      }
    }

    static @Nullable Condition of(ExpectedVersion expected) {
      return expected instanceof ExpectedVersion.NoneMatching condition
          ? new Condition(
              condition.afterVersion(), condition.query().items().stream().map(Item::of).toList())
          : null;
    }

    ExpectedVersion expectedVersion() {
      return ExpectedVersion.noneMatching(
          new EventQuery(items.stream().map(Item::item).toList()), after);
    }
  }

  /**
   * @param change "truncate", "delete", "close" or "metadata"
   * @param before for "truncate"
   * @param maxCount for "metadata"
   * @param maxAge for "metadata", in milliseconds
   * @param revision for "metadata": the revision to replace; {@code null} for any
   * @param first see {@link #firstVersion}
   * @param truncates for "truncate": {@code null} if it deletes the stream. Earlier builds send
   *     both kinds in that way, and ignore this field
   */
  record Change(
      String change,
      @Nullable Long before,
      @Nullable Long maxCount,
      @Nullable Long maxAge,
      @Nullable Long revision,
      @Nullable Long expected,
      String replyTo,
      @Nullable Long first,
      @Nullable Boolean truncates,
      @Nullable Stamped stamp)
      implements Write<Change> {
    @Override
    public Change with(Stamped added) {
      return new Change(
          change, before, maxCount, maxAge, revision, expected, replyTo, first, truncates, added);
    }

    static Change of(StreamChange change, ExpectedVersion expectedVersion, String replyTo) {
      String name = change instanceof StreamChange.Close ? "close" : "delete";
      Long before = null;
      Long maxCount = null;
      Long maxAge = null;
      Long revision = null;
      Boolean truncates = null;
      if (change instanceof StreamChange.Truncate truncate) {
        name = "truncate";
        before = truncate.beforeVersion();
        truncates = true;
      } else if (change instanceof StreamChange.DeleteBefore delete) {
        name = "truncate";
        before = delete.beforeVersion();
      } else if (change instanceof StreamChange.SetMetadata set) {
        name = "metadata";
        maxCount = nullable(set.metadata().maxCount());
        maxAge = maxAgeMillis(set.metadata());
        revision = nullable(set.atRevision());
      }
      Long expected = nullable(expectedVersion);
      Long first = firstVersion(expectedVersion);
      return new Change(
          name,
          before,
          maxCount,
          maxAge,
          revision,
          expected,
          replyTo,
          first,
          truncates,
          /* stamp= */ null);
    }

    StreamChange toChange() {
      return switch (change) {
        case "truncate" -> {
          long version = before == null ? 0 : before;
          yield Boolean.TRUE.equals(truncates)
              ? new StreamChange.Truncate(version)
              : new StreamChange.DeleteBefore(version);
        }
        case "delete" -> new StreamChange.Delete();
        case "close" -> new StreamChange.Close();
        case "metadata" ->
            new StreamChange.SetMetadata(metadata(maxCount, maxAge), optional(revision));
        default ->
            throw new IllegalArgumentException(
                "change '%s' of a stream is not known here: it comes from a newer version of Holdfast"
                    .formatted(change));
      };
    }
  }

  /**
   * @param revision {@code null} for 0
   * @param sizes only in the answer to a query that asks for them
   * @param previewSettled {@code null} for false, like the fields after it
   */
  @SuppressWarnings("AvoidCommonTypeNames")
  record Info(
      long version,
      long deletedTo,
      boolean closed,
      @Nullable Long maxCount,
      @Nullable Long maxAge,
      @Nullable Long revision,
      @Nullable Sizes sizes,
      @Nullable Boolean previewSettled,
      @Nullable Boolean truncated,
      @Nullable Boolean limitsTruncate) {
    static Info of(StreamReply.Info info, @Nullable SizeBound sizes, boolean previewSettled) {
      StreamMetadata metadata = info.metadata();
      return new Info(
          info.version(),
          info.deletedTo(),
          info.closed(),
          nullable(metadata.maxCount()),
          maxAgeMillis(metadata),
          info.metadataRevision() == 0 ? null : (Long) info.metadataRevision(),
          sizes == null ? null : new Sizes(sizes.from(), sizes.to(), sizes.rowBytes()),
          previewSettled ? true : null,
          info.truncated() ? true : null,
          info.limitsTruncate() ? true : null);
    }

    StreamReply.Info info() {
      return new StreamReply.Info(
          version,
          deletedTo,
          closed,
          metadata(maxCount, maxAge),
          revision == null ? 0 : revision,
          Boolean.TRUE.equals(truncated),
          Boolean.TRUE.equals(limitsTruncate));
    }
  }

  record Sizes(long from, long to, int rowBytes) {
    SizeBound bound() {
      return new SizeBound(from, to, rowBytes);
    }
  }

  private static @Nullable Long maxAgeMillis(StreamMetadata metadata) {
    return metadata.maxAge().map(Duration::toMillis).orElse(null);
  }

  private static StreamMetadata metadata(@Nullable Long maxCount, @Nullable Long maxAge) {
    return new StreamMetadata(
        optional(maxCount), Optional.ofNullable(maxAge).map(Duration::ofMillis));
  }

  /** The body of a command that may be an attempt. */
  interface Write<B> {
    @Nullable Stamped stamp();

    B with(Stamped stamp);
  }

  /**
   * @param earlier the terms of unanswered attempts; {@code null} for none
   * @param after the version after which these may be stored
   * @param reservedTo the path of the attempt's actor of that name, if it has one
   */
  record Stamped(
      long term, @Nullable List<Long> earlier, @Nullable Long after, @Nullable String reservedTo) {
    static Stamped of(Stamp stamp, @Nullable String reservedTo) {
      UnansweredAttempts earlier = stamp.earlier();
      return earlier.isEmpty()
          ? new Stamped(stamp.term(), null, null, reservedTo)
          : new Stamped(stamp.term(), earlier.terms(), earlier.afterVersion(), reservedTo);
    }

    Stamp toStamp() {
      return new Stamp(
          term,
          earlier == null || after == null
              ? UnansweredAttempts.NONE
              : new UnansweredAttempts(earlier, after),
          /* sender= */ null);
    }
  }

  /** Asks for an attempt to be sent again. The fields are those of its new {@code Ticket}. */
  record Returned(long term, long version, boolean brief) {}

  record AlreadyAppended(List<EventAt> events) {}

  record EndTransaction(String transaction, boolean committed, String replyTo) {}

  /** The path of the actor that waits for the decision; {@code null} without a transaction. */
  record Prepared(@Nullable String stream) {}

  /**
   * @param consistency {@code null} for linearizable
   */
  record Read(
      long from,
      long to,
      int limit,
      boolean reverse,
      String replyTo,
      @Nullable String consistency) {}

  /**
   * @param consistency {@code null} for linearizable
   * @param sized {@code null} unless the sender wants the size of the stream's rows
   * @param lock {@code null} unless the sender takes or leaves the stream's advisory lock
   * @param previewTo {@code null} unless the sender wants a preview of the answer
   */
  record Ask(
      String replyTo,
      @Nullable String consistency,
      @Nullable Boolean sized,
      @Nullable Lock lock,
      @Nullable String previewTo) {}

  record Lock(long owner, boolean wanted) {}

  record Appended(long version, long timestamp) {}

  /**
   * @param condition in place of {@code expected}; {@code null} for none
   * @param first see {@link #firstVersion}
   */
  record Conflict(
      @Nullable Long expected,
      long actual,
      @Nullable String reason,
      @Nullable Condition condition,
      @Nullable Long first) {
    ExpectedVersion expectedVersion() {
      return condition == null ? WireFormat.expected(expected, first) : condition.expectedVersion();
    }
  }

  record Reason(String reason) {}

  record Version(long version) {}

  record Existence(boolean exists) {}

  /** A stored event. Its {@code transaction} is {@code null} if it was written in none. */
  record EventAt(long version, long timestamp, Event event, @Nullable String transaction) {
    static List<EventAt> bodiesOf(List<StreamReply.EventAt> events) {
      return events.stream().map(EventAt::of).toList();
    }

    private static EventAt of(StreamReply.EventAt at) {
      UUID transaction = at.event().transactionId();
      return new EventAt(
          at.version(),
          at.event().timestampMillis(),
          Event.of(at.event().data()),
          transaction == null ? null : transaction.toString());
    }

    static List<StreamReply.EventAt> eventsOf(List<EventAt> bodies) {
      return bodies.stream().map(EventAt::at).toList();
    }

    private StreamReply.EventAt at() {
      return new StreamReply.EventAt(
          version,
          new RecordedEvent(
              event.data(), timestamp, transaction == null ? null : UUID.fromString(transaction)));
    }
  }

  record Page(List<EventAt> events, @Nullable Long next, long version) {
    OptionalLong continueFrom() {
      return optional(next);
    }
  }

  static @Nullable String nullable(ReadConsistency consistency) {
    return consistency == ReadConsistency.OWNER ? OWNER : null;
  }

  /**
   * The consistency with this name. An unknown name gives the strongest one, which is never wrong.
   */
  static ReadConsistency consistency(@Nullable String name) {
    return OWNER.equals(name) ? ReadConsistency.OWNER : ReadConsistency.LINEARIZABLE;
  }

  /**
   * An expected version as a number: {@code null} for any version or a {@link Condition}, or a
   * version, or one of two special values that no stream has as its version.
   */
  static @Nullable Long nullable(ExpectedVersion expected) {
    if (expected instanceof ExpectedVersion.Exactly exactly) {
      return exactly.version();
    } else if (expected instanceof ExpectedVersion.NoStream) {
      return NO_STREAM;
    }
    return expected instanceof ExpectedVersion.StreamExists ? STREAM_EXISTS : null;
  }

  /**
   * The version at which the stream must begin, which an exact expectation may also demand; {@code
   * null} for any. Nodes of earlier builds ignore it.
   */
  static @Nullable Long firstVersion(ExpectedVersion expected) {
    return expected instanceof ExpectedVersion.Exactly exactly
        ? nullable(exactly.firstVersion())
        : null;
  }

  /** The inverse of {@link #nullable(ExpectedVersion)} and {@link #firstVersion}. */
  static ExpectedVersion expected(@Nullable Long value, @Nullable Long first) {
    if (value == null) {
      return ExpectedVersion.any();
    } else if (value == NO_STREAM) {
      return ExpectedVersion.noStream();
    }
    return value == STREAM_EXISTS
        ? ExpectedVersion.streamExists()
        : new ExpectedVersion.Exactly(value, optional(first));
  }

  static OptionalLong optional(@Nullable Long value) {
    return value == null ? OptionalLong.empty() : OptionalLong.of(value);
  }

  static @Nullable Long nullable(OptionalLong value) {
    return value.isPresent() ? (Long) value.getAsLong() : null;
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.history;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;

/**
 * An operation that a client asks of one stream, or of several. The name of each record is its
 * {@code kind} in JSON. A new kind needs a record here, and a case in the checker.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
@JsonSubTypes({
  @JsonSubTypes.Type(value = Operation.Append.class, name = "append"),
  @JsonSubTypes.Type(value = Operation.Persist.class, name = "persist"),
  @JsonSubTypes.Type(value = Operation.Read.class, name = "read"),
  @JsonSubTypes.Type(value = Operation.GetVersion.class, name = "version"),
  @JsonSubTypes.Type(value = Operation.Exists.class, name = "exists"),
  @JsonSubTypes.Type(value = Operation.GetInfo.class, name = "info"),
  @JsonSubTypes.Type(value = Operation.Truncate.class, name = "truncate"),
  @JsonSubTypes.Type(value = Operation.Delete.class, name = "delete"),
  @JsonSubTypes.Type(value = Operation.Close.class, name = "close"),
  @JsonSubTypes.Type(value = Operation.SetMaxCount.class, name = "maxCount"),
  @JsonSubTypes.Type(value = Operation.Recover.class, name = "recover"),
  @JsonSubTypes.Type(value = Operation.AppendAll.class, name = "appendAll"),
  @JsonSubTypes.Type(value = Operation.GetBalance.class, name = "balance"),
  @JsonSubTypes.Type(value = Operation.AppendUnless.class, name = "appendUnless"),
  @JsonSubTypes.Type(value = Operation.Find.class, name = "find"),
  @JsonSubTypes.Type(value = Operation.Query.class, name = "query"),
  @JsonSubTypes.Type(value = Operation.AwaitHandled.class, name = "awaitHandled"),
  @JsonSubTypes.Type(value = Operation.AwaitCaughtUp.class, name = "awaitCaughtUp"),
  @JsonSubTypes.Type(value = Operation.DeleteEvents.class, name = "deleteEvents"),
  @JsonSubTypes.Type(value = Operation.PutState.class, name = "putState"),
  @JsonSubTypes.Type(value = Operation.GetState.class, name = "getState"),
  @JsonSubTypes.Type(value = Operation.Command.class, name = "command"),
  @JsonSubTypes.Type(value = Operation.ReadLedger.class, name = "readLedger")
})
public sealed interface Operation {
  /** The stream's id, or the persistent actor's; of several streams the first one's. */
  String stream();

  /** Whether it can succeed with such a result. */
  default boolean isAnsweredBy(Result result) {
    return switch (this) {
      case Adding _ -> result instanceof Result.Appended;
      case AppendAll all ->
          result instanceof Result.AppendedAll appended
              && appended.firsts().size() == all.parts().size();
      case Read _, Find _ -> result instanceof Result.Events;
      case GetVersion _, Query _ -> result instanceof Result.Version;
      case Exists _ -> result instanceof Result.Existence;
      case Recover _ -> result instanceof Result.Recovered;
      case GetBalance _ -> result instanceof Result.Balance;
      case AwaitHandled _, AwaitCaughtUp _ -> result instanceof Result.Handled;
      case DeleteEvents _, PutState _ -> result instanceof Result.Stored;
      case GetState _ -> result instanceof Result.State;
      case Command _ -> result instanceof Result.Accepted || result instanceof Result.SoldOut;
      case ReadLedger _ -> result instanceof Result.Ledger;
      default -> result instanceof Result.Info;
    };
  }

  /** An operation that adds events, all of them or none. Answered by {@link Result.Appended}. */
  sealed interface Adding extends Operation {
    /** The events' ids, in order. A retry has the same, and no other append has any of them. */
    List<String> ids();

    Expected expected();
  }

  /** Appends one event or a batch; none for an empty batch, which only asks for the version. */
  record Append(String stream, List<String> ids, Expected expected) implements Adding {
    public Append {
      requireNonNull(stream, "stream");
      requireNonNull(expected, "expected");
      ids = List.copyOf(ids);
    }
  }

  /**
   * A persistent actor persists one event or several at once.
   *
   * @param after the actor's sequence number when it did
   */
  record Persist(String stream, List<String> ids, long after) implements Adding {
    public Persist {
      requireNonNull(stream, "stream");
      ids = List.copyOf(ids);
    }

    @Override
    public Expected expected() {
      return Expected.exactly(after);
    }
  }

  /**
   * Reads a range of events, of a persistent actor as of a stream. Answered by {@link
   * Result.Events}.
   *
   * @param from the lowest version, from 1
   * @param to the highest version; {@link Long#MAX_VALUE} for the end
   * @param limit the most events; 0 for no limit
   * @param reverse whether the highest version comes first
   * @param last whether this is the last read of the stream, or a page of it: after all else is
   *     over, from the first event to the end, and linearizable
   */
  record Read(
      String stream,
      long from,
      long to,
      int limit,
      boolean reverse,
      Consistency consistency,
      boolean last)
      implements Operation {
    public Read {
      requireNonNull(stream, "stream");
      requireNonNull(consistency, "consistency");
    }

    /** Reads the whole stream. */
    public static Read all(String stream, Consistency consistency) {
      return new Read(stream, 1, Long.MAX_VALUE, 0, false, consistency, false);
    }

    /** One page of the read after all else is over. */
    public static Read last(String stream, long from) {
      return new Read(stream, from, Long.MAX_VALUE, 0, false, Consistency.LINEARIZABLE, true);
    }
  }

  /** The version of the last event, deleted or not. Answered by {@link Result.Version}. */
  record GetVersion(String stream, Consistency consistency) implements Operation {
    public GetVersion {
      requireNonNull(stream, "stream");
      requireNonNull(consistency, "consistency");
    }
  }

  /**
   * Reads a stream without its actor, after all faults are repaired. Answered by {@link
   * Result.Version}, with the version of the last event that is not deleted, or 0.
   */
  record Query(String stream) implements Operation {
    public Query {
      requireNonNull(stream, "stream");
    }
  }

  /** Whether there is an event that is not deleted. Answered by {@link Result.Existence}. */
  record Exists(String stream, Consistency consistency) implements Operation {
    public Exists {
      requireNonNull(stream, "stream");
      requireNonNull(consistency, "consistency");
    }
  }

  /** Answered by {@link Result.Info}. */
  record GetInfo(String stream, Consistency consistency) implements Operation {
    public GetInfo {
      requireNonNull(stream, "stream");
      requireNonNull(consistency, "consistency");
    }
  }

  /** Deletes the events below a version. Answered by {@link Result.Info}. */
  record Truncate(String stream, long before) implements Operation {
    public Truncate {
      requireNonNull(stream, "stream");
    }
  }

  /** Deletes all events; versions go on. Answered by {@link Result.Info}. */
  record Delete(String stream, Expected expected) implements Operation {
    public Delete {
      requireNonNull(stream, "stream");
      requireNonNull(expected, "expected");
    }
  }

  /** Closes the stream for every append to come. Answered by {@link Result.Info}. */
  record Close(String stream, Expected expected) implements Operation {
    public Close {
      requireNonNull(stream, "stream");
      requireNonNull(expected, "expected");
    }
  }

  /**
   * Sets how many of the youngest events the stream keeps. Answered by {@link Result.Info}.
   *
   * @param maxCount 0 for all
   */
  record SetMaxCount(String stream, long maxCount) implements Operation {
    public SetMaxCount {
      requireNonNull(stream, "stream");
    }
  }

  /** A persistent actor recovers. Answered by {@link Result.Recovered}. */
  record Recover(String stream) implements Operation {
    public Recover {
      requireNonNull(stream, "stream");
    }
  }

  /** Appends to several streams, all or nothing. Answered by {@link Result.AppendedAll}. */
  record AppendAll(List<Part> parts) implements Operation {
    public AppendAll {
      parts = List.copyOf(parts);
    }

    @Override
    public String stream() {
      return parts.get(0).stream();
    }
  }

  /**
   * The part of an append to several streams that concerns one of them; never an operation by
   * itself.
   *
   * @param ids none if the stream only has to be as expected; it expects an exact version then
   * @param amount how much each of the events adds to the stream's balance
   */
  @JsonTypeInfo(use = JsonTypeInfo.Id.NONE)
  record Part(String stream, List<String> ids, Expected expected, long amount) implements Adding {
    public Part {
      requireNonNull(stream, "stream");
      ids = List.copyOf(ids);
      if (ids.isEmpty() && expected.kind() != Expected.Kind.EXACTLY) {
        throw new IllegalArgumentException(
            "stream '%s' gets no events, so it must expect an exact version, not '%s'"
                .formatted(stream, expected));
      }
    }
  }

  /**
   * Adds up what the events of a stream add to its balance, after all else is over. Answered by
   * {@link Result.Balance}.
   */
  record GetBalance(String stream) implements Operation {
    public GetBalance {
      requireNonNull(stream, "stream");
    }
  }

  /**
   * Appends events with tags, unless an event after a version matches a query.
   *
   * @param tags of each of the events
   * @param query an event matches if it has all tags of one of the lists
   * @param after 0 if no event of the stream may match
   */
  record AppendUnless(
      String stream, List<String> ids, List<String> tags, List<List<String>> query, long after)
      implements Adding {
    public AppendUnless {
      requireNonNull(stream, "stream");
      ids = List.copyOf(ids);
      tags = List.copyOf(tags);
      query = List.copyOf(query);
    }

    /** Nothing of the stream's version. */
    @Override
    public Expected expected() {
      return Expected.any();
    }
  }

  /**
   * Reads the events that match a query, as in {@link AppendUnless}. Answered by {@link
   * Result.Events}, whose version says up to where all of them are there.
   */
  record Find(String stream, List<List<String>> query) implements Operation {
    public Find {
      requireNonNull(stream, "stream");
      query = List.copyOf(query);
    }
  }

  /**
   * Waits until a consumer has handled an event that is stored. Answered by {@link Result.Handled};
   * by a conflict if the stream has no such event.
   */
  record AwaitHandled(String stream, long version, String consumer) implements Operation {
    public AwaitHandled {
      requireNonNull(stream, "stream");
      requireNonNull(consumer, "consumer");
    }
  }

  /**
   * Waits until a consumer has handled the events of all streams that are stored. Answered by
   * {@link Result.Handled}.
   *
   * @param stream to which the client has appended last
   */
  record AwaitCaughtUp(String stream, String consumer) implements Operation {
    public AwaitCaughtUp {
      requireNonNull(stream, "stream");
      requireNonNull(consumer, "consumer");
    }
  }

  /**
   * A persistent actor deletes events. Answered by {@link Result.Stored}.
   *
   * @param to the highest version to delete; the actor has stored it
   * @param keptMillis how long the feed has to keep them
   */
  record DeleteEvents(String stream, long to, long keptMillis) implements Operation {
    public DeleteEvents {
      requireNonNull(stream, "stream");
    }
  }

  /** An operation on the stream of a {@link Stock}. Only a {@link Query} uses that stream, too. */
  sealed interface OnStock extends Operation {}

  /**
   * Lets a decider change a stock. Answered by {@link Result.Accepted} or {@link Result.SoldOut}.
   *
   * @param id unique in the history; only the calls of one command share it
   * @param change how much each of its events adds to the stock
   * @param once whether the service is told the id. Otherwise the command has only one call
   * @param tries whether the service is asked for a refusal as a value, instead of an exception
   */
  record Command(String stream, String id, long change, int events, boolean once, boolean tries)
      implements OnStock {
    public Command {
      requireNonNull(stream, "stream");
      requireNonNull(id, "id");
      if (events < 1) {
        throw new IllegalArgumentException(
            "command '%s' has %s events; it needs at least 1".formatted(id, events));
      }
    }
  }

  /** Reads all events of a stock, after all else is over. Answered by {@link Result.Ledger}. */
  record ReadLedger(String stream) implements OnStock {
    public ReadLedger {
      requireNonNull(stream, "stream");
    }
  }

  /** An operation on a durable state. No other operation uses its id. */
  sealed interface OnState extends Operation {}

  /**
   * Stores the next revision of a durable state. Answered by {@link Result.Stored}.
   *
   * @param value unique in the history; empty to delete the state
   */
  record PutState(String stream, long revision, String value) implements OnState {
    public PutState {
      requireNonNull(stream, "stream");
      requireNonNull(value, "value");
    }
  }

  /**
   * Reads a durable state. Answered by {@link Result.State}.
   *
   * @param last whether all else is over
   */
  record GetState(String stream, boolean last) implements OnState {
    public GetState {
      requireNonNull(stream, "stream");
    }
  }
}

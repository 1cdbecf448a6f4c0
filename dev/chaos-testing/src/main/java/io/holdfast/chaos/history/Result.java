// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.history;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;

/** The answer that a client got to an operation that succeeded. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
@JsonSubTypes({
  @JsonSubTypes.Type(value = Result.Appended.class, name = "appended"),
  @JsonSubTypes.Type(value = Result.Events.class, name = "events"),
  @JsonSubTypes.Type(value = Result.Version.class, name = "version"),
  @JsonSubTypes.Type(value = Result.Existence.class, name = "existence"),
  @JsonSubTypes.Type(value = Result.Info.class, name = "info"),
  @JsonSubTypes.Type(value = Result.Recovered.class, name = "recovered"),
  @JsonSubTypes.Type(value = Result.AppendedAll.class, name = "appendedAll"),
  @JsonSubTypes.Type(value = Result.Balance.class, name = "balance"),
  @JsonSubTypes.Type(value = Result.Handled.class, name = "handled"),
  @JsonSubTypes.Type(value = Result.Stored.class, name = "stored"),
  @JsonSubTypes.Type(value = Result.State.class, name = "state"),
  @JsonSubTypes.Type(value = Result.Accepted.class, name = "accepted"),
  @JsonSubTypes.Type(value = Result.SoldOut.class, name = "soldOut"),
  @JsonSubTypes.Type(value = Result.Ledger.class, name = "ledger")
})
public sealed interface Result {
  /**
   * The events stand in the stream.
   *
   * @param first the version of the first; of an empty batch the one after {@code last}
   * @param last the version of the last; of an empty batch the stream's
   * @param already whether an earlier attempt had stored them
   */
  record Appended(long first, long last, boolean already) implements Result {}

  /**
   * Events of a range.
   *
   * @param version the stream's when the read began; -1 if it was not told
   * @param continueFrom where a read goes on that a limit has ended; 0 if the range is done
   */
  record Events(long version, long continueFrom, List<Event> events) implements Result {
    public Events {
      events = List.copyOf(events);
    }
  }

  /** The stream's version; 0 if it never had an event. */
  record Version(long version) implements Result {}

  /** Whether there is an event that is not deleted. */
  record Existence(boolean exists) implements Result {}

  /**
   * The version of a stream, and its other properties.
   *
   * @param firstVersion the lowest version that is neither deleted nor above {@code maxCount}; the
   *     version plus 1 if there is none
   * @param maxCount 0 for none
   */
  record Info(long version, long firstVersion, boolean closed, long maxCount) implements Result {}

  /**
   * A persistent actor's state.
   *
   * @param version the sequence number up to which it has recovered
   * @param snapshotAt the sequence number of the snapshot that it began with; 0 for none
   * @param events what the state was made of, those in the snapshot included, in order
   */
  record Recovered(long version, long snapshotAt, List<Event> events) implements Result {
    public Recovered {
      events = List.copyOf(events);
    }
  }

  /**
   * The events stand in all streams.
   *
   * @param firsts for each part the version of its first event; 0 for a part without events
   * @param already whether an earlier attempt had stored them
   */
  record AppendedAll(List<Long> firsts, boolean already) implements Result {
    public AppendedAll {
      firsts = List.copyOf(firsts);
    }
  }

  /** The sum over all events of a stream. */
  record Balance(long amount) implements Result {}

  /** The consumer has handled the event, or never gets it because it is deleted. */
  record Handled() implements Result {}

  /** The change is stored. */
  record Stored() implements Result {}

  /**
   * A durable state.
   *
   * @param revision 0 if it was never stored
   * @param value empty if there is none
   */
  record State(long revision, String value) implements Result {}

  /**
   * The events of a command are stored, by this call or by another one with its id.
   *
   * @param version of the last of them
   * @param stock the state after them; for a repeated command, possibly a later one
   */
  record Accepted(List<Stock.Entry> entries, long version, Stock stock) implements Result {
    public Accepted {
      entries = List.copyOf(entries);
    }
  }

  /** The decider has refused a command on this state. */
  record SoldOut(Stock stock) implements Result {}

  /** All events of a stock. */
  record Ledger(List<Stock.Entry> entries) implements Result {
    public Ledger {
      entries = List.copyOf(entries);
    }
  }
}

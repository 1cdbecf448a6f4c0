// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The outcome of an append to several streams: all events are stored, or none. */
public sealed interface AppendAllOutcome extends HasWriteStatus {
  /**
   * All events are stored, exactly once.
   *
   * @param streams for each stream with events, either all {@link AppendOutcome.Appended}, or all
   *     {@link AppendOutcome.AlreadyAppended}: then an earlier append with the same event ids had
   *     stored the events of all streams
   */
  record Stored(Map<String, AppendOutcome.Stored> streams) implements AppendAllOutcome {
    public Stored {
      streams = Map.copyOf(streams);
    }
  }

  /**
   * The append was refused, or its outcome is unknown. Unless it is unknown, nothing was written to
   * any stream.
   *
   * @param exception the exception with which {@link EventStore#appendAll} fails in this case. If
   *     it is a conflict, it names all streams that do not meet their conditions
   * @param streams the failure of each of these streams; all have the same type, such as {@link
   *     AppendOutcome.Conflict}, which says what to do
   */
  record Failed(EventStoreException exception, List<AppendOutcome.Failed> streams)
      implements AppendAllOutcome {
    public Failed {
      requireNonNull(exception, "exception");
      streams = List.copyOf(streams);
    }
  }

  /** Whether the events are stored. The answer holds for all streams. */
  @Override
  default WriteStatus writeStatus() {
    return failure().map(EventStoreException::writeStatus).orElse(WriteStatus.STORED);
  }

  /**
   * The exception that {@link #orThrow} throws; empty after a success. A failed call {@linkplain
   * #writeStatus may be stored}.
   */
  default Optional<EventStoreException> failure() {
    return this instanceof Failed failed ? Optional.of(failed.exception()) : Optional.empty();
  }

  /**
   * One exception per stream that made the append fail, such as each stream in conflict; empty
   * after a success. All are of the same kind.
   */
  default List<EventStoreException> streamFailures() {
    return this instanceof Failed failed
        ? failed.streams().stream().map(AppendOutcome.Failed::exception).toList()
        : List.of();
  }

  /** Returns the stored events, or throws the {@link #failure}. */
  default Stored orThrow() {
    if (this instanceof Failed failed) {
      throw failed.exception();
    }
    return (Stored) this;
  }
}

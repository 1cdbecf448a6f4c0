// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Optional;

/**
 * The outcome of an append. {@link #writeStatus} says whether the events are stored, and the record
 * says why.
 *
 * <pre>{@code
 * store.tryAppend(input).thenAccept(outcome -> {
 *   if (outcome instanceof AppendOutcome.Stored stored) { ... stored.events() ... }
 *   else if (outcome instanceof AppendOutcome.Conflict conflict) { ... read, decide anew ... }
 * });
 * }</pre>
 */
public sealed interface AppendOutcome extends HasWriteStatus {
  /** The events are stored, exactly once. */
  sealed interface Stored extends AppendOutcome {
    /** The events as they are stored, in order; empty for an empty batch. */
    List<StreamDomainEvent<?>> events();

    /** The version of the last event of the append; for an empty batch, the stream's version. */
    long currentVersion();
  }

  /** This append stored the events. */
  record Appended(List<StreamDomainEvent<?>> events, long currentVersion) implements Stored {
    public Appended {
      events = List.copyOf(events);
    }
  }

  /**
   * An earlier append with the same ids, types and payloads had already stored the events. They are
   * returned as they were stored then, with the metadata and timestamps of that append. Events that
   * the stream no longer keeps are returned as they were passed to this append.
   */
  record AlreadyAppended(List<StreamDomainEvent<?>> events, long currentVersion) implements Stored {
    public AlreadyAppended {
      events = List.copyOf(events);
    }
  }

  /** The append was refused, or its outcome is {@link Unknown}, so that it may be stored. */
  sealed interface Failed extends AppendOutcome {
    /**
     * The exception with which {@link EventStore#append} and {@link EventStore#appendBatch} fail in
     * this case.
     */
    EventStoreException exception();
  }

  /**
   * The stream does not meet the expected version, or already has some of the event ids. Nothing
   * was written.
   */
  record Conflict(ConcurrencyException exception) implements Failed {
    public Conflict {
      requireNonNull(exception, "exception");
    }
  }

  /**
   * The input breaks a rule, or the stream is closed ({@link StreamClosedException}). Nothing was
   * written.
   */
  record Rejected(RejectedException exception) implements Failed {
    public Rejected {
      requireNonNull(exception, "exception");
    }
  }

  /**
   * Too many appends are waiting in this stream, or its node is reading too much at the moment.
   * Nothing was written; retry with backoff.
   */
  record Overloaded(OverloadedException exception) implements Failed {
    public Overloaded {
      requireNonNull(exception, "exception");
    }
  }

  /**
   * The stream or its storage cannot be used at the moment. Nothing was written; try again later.
   */
  record Unavailable(UnavailableException exception) implements Failed {
    public Unavailable {
      requireNonNull(exception, "exception");
    }
  }

  /**
   * The outcome is unknown: the events may be stored, or may still be stored later. Retrying the
   * append does not store them twice if the caller set the event ids, or if an exact version is
   * expected. A read on the same node also reveals the outcome: see {@link
   * UnknownOutcomeException}.
   */
  record Unknown(UnknownOutcomeException exception) implements Failed {
    public Unknown {
      requireNonNull(exception, "exception");
    }
  }

  /** The outcome that corresponds to an exception of the event store. */
  static AppendOutcome of(EventStoreException failure) {
    return switch (failure) {
      case ConcurrencyException conflict -> new Conflict(conflict);
      case RejectedException rejected -> new Rejected(rejected);
      case OverloadedException overloaded -> new Overloaded(overloaded);
      case UnavailableException unavailable -> new Unavailable(unavailable);
      default -> new Unknown((UnknownOutcomeException) failure);
    };
  }

  /** Whether the events are stored. */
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

  /** Returns the stored events, or throws the {@link #failure}. */
  default Stored orThrow() {
    if (this instanceof Failed failed) {
      throw failed.exception();
    }
    return (Stored) this;
  }
}

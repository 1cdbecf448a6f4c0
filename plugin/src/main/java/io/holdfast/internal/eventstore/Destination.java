// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.internal.entity.Streams;
import io.holdfast.internal.eventstore.codec.ContentReading;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;

/**
 * A stream in the store of Holdfast, behind any wrappers. Wrappers do not see these calls.
 * Thread-safe.
 *
 * <p>Each method that takes a store throws an {@link IllegalArgumentException} for a wrapper that
 * {@link Delegates} refuses.
 */
public final class Destination {
  private final StreamEventStore store;
  private final String streamId;
  private final boolean isWrapped;

  public Destination(EventStore store, String streamId) {
    this.store = Delegates.ownStore(store);
    this.streamId = streamId;
    this.isWrapped = !(store instanceof StreamEventStore);
  }

  /** Returns the store, unless one of its wrappers is refused. */
  public static EventStore checked(EventStore store) {
    var _ = Delegates.ownStore(store);
    return store;
  }

  public static StoreInternals internalsOf(EventStore store) {
    return Delegates.innermost(store);
  }

  /** The backend, which all views and wrappers of one store share. */
  public static Streams streamsOf(EventStore store) {
    return Delegates.ownStore(store).backend();
  }

  public static ActorSystem<?> systemOf(EventStore store) {
    return streamsOf(store).system();
  }

  /** A view of the store that reads in this way; empty for a wrapper, which expects objects. */
  public static Optional<EventStore> viewOf(EventStore store, ContentReading reading) {
    return store instanceof StreamEventStore own
        ? Optional.of(own.reading(reading))
        : Optional.empty();
  }

  /** Empty unless the store encrypts for subjects. */
  public static Optional<StoreSubjects> ownSubjects(EventStore store) {
    StreamEventStore own = Delegates.ownStore(store);
    return own.hasSubjects() ? Optional.of(own.subjects()) : Optional.empty();
  }

  Optional<StoreSubjects> subjects() {
    return ownSubjects(store);
  }

  /** Whether the stream's events can be erased. */
  public boolean hasSubjects() {
    return store.hasSubjects();
  }

  boolean isWrapped() {
    return isWrapped;
  }

  /** The subject for which the store would encrypt an event. */
  Optional<String> subjectOf(StreamDomainEvent<?> event) {
    return store.codec().subjectOf(event);
  }

  /**
   * A new payload as other nodes will read it: a set, for example, has its stored order. It is the
   * payload itself if the store would not give back one object of its class.
   */
  public Object asRead(Object payload) {
    return store.codec().asRead(payload);
  }

  public Source<StreamDomainEvent<?>, NotUsed> read(
      ContentReading contents, ReadStreamOptions options) {
    return store.reading(contents).streamEvents(streamId, options);
  }

  /** See {@link Streams#era}. */
  public CompletionStage<Long> era() {
    return store.backend().era();
  }

  /** The setting {@code append-timeout}. */
  public Duration configuredTimeout() {
    return store.settings().appendTimeout();
  }

  /** See {@link Streams#lock}. */
  public CompletionStage<Long> lock(long owner, boolean wanted, Duration maxWait) {
    Duration timeout = Collections.min(List.of(maxWait, store.appendTimeout()));
    return store.backend().lock(streamId, owner, wanted, timeout);
  }

  /**
   * Completes when the feed has all events that are stored in the stream now. It sends an empty
   * append, whose claim logs the last batch of a writer that has died.
   */
  public CompletionStage<?> bringIntoFeed() {
    return store.claim(streamId);
  }

  /** Whether the two are different stores, each with its serializer and its keys. */
  public boolean isApartFrom(Destination other) {
    return !store.equals(other.store);
  }

  /**
   * Checks this stream's events, which another store is about to write in a transaction.
   *
   * @throws RejectedException if personal data would be stored in clear
   */
  public void requireEncryptedBy(Destination writer, List<NewEvent<?>> events) {
    if (isApartFrom(writer)
        && events.stream().anyMatch(event -> encrypts(event) && !writer.encrypts(event))) {
      throw new RejectedException(
          streamId,
          "an event of stream '%s' has a subject, but the store of the transaction's first stream would not encrypt it; create the services on the same store"
              .formatted(streamId));
    }
  }

  private boolean encrypts(NewEvent<?> event) {
    return store.codec().encrypts(streamId, event);
  }
}

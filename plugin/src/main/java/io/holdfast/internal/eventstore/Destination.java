// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.entity.Streams;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * The store of Holdfast that a stream's calls reach, behind any wrappers. Thread-safe.
 *
 * <p>A wrapper may be a dynamic proxy, or a class that knows only the methods of the first release.
 * So this class does not ask it what it wraps. It makes a call, and each store that the call
 * {@linkplain #reach reaches} on this thread reports itself. The call is {@link
 * EventStore#streamEvents}: every wrapper has it, it returns at once, and a source that is never
 * run reads nothing. It also follows wrappers that rename streams, or choose a store by the
 * stream's id. If it reaches no store, {@link EventStore#config} is tried. Wrappers see these
 * calls, so they are made only when the answer is needed.
 */
public final class Destination {
  /** The default of {@code append-timeout}, for a store that cannot be found. */
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

  private static final ThreadLocal<List<Reached>> SEARCH = new ThreadLocal<>();

  /** The stream's id is the one that has arrived at the store, if the call has one. */
  private record Reached(StreamEventStore store, Optional<String> streamId) {}

  private final EventStore store;
  private final String streamId;
  private volatile @Nullable List<Reached> reached;

  public Destination(EventStore store, String streamId) {
    this.store = store;
    this.streamId = streamId;
  }

  static void reach(StreamEventStore store, Optional<String> streamId) {
    List<Reached> found = SEARCH.get();
    if (found != null) {
      found.add(new Reached(store, streamId));
    }
  }

  private static List<Reached> reachedBy(Supplier<?> call) {
    List<Reached> outer = SEARCH.get();
    List<Reached> found = new ArrayList<>();
    SEARCH.set(found);
    try {
      var _ = call.get();
      return found;
    } catch (
        Throwable refused) { // A wrapper need not support a call that its application never makes.
      return found;
    } finally {
      SEARCH.set(outer);
    }
  }

  static Optional<Streams> streamsOf(EventStore store) {
    return reachedBy(store::config).stream().findFirst().map(one -> one.store().backend());
  }

  /** The store behind any wrappers; empty unless exactly one is found. */
  static Optional<StreamEventStore> ownStore(EventStore store) {
    List<StreamEventStore> found =
        reachedBy(store::config).stream().map(Reached::store).distinct().toList();
    return found.size() == 1 ? Optional.of(found.get(0)) : Optional.empty();
  }

  /**
   * The actor system of the store behind any wrappers. It is found through {@link
   * EventStore#config}, which also decides where subscriptions are stored.
   *
   * @throws IllegalArgumentException unless exactly one store is found
   */
  public static ActorSystem<?> systemOf(EventStore store) {
    return ownStore(requireNonNull(store, "store"))
        .orElseThrow(() ->
            new IllegalArgumentException(
                "%s does not pass config() on to one store, so its keyspace and its actor system are unknown; forward that method, or extend ForwardingEventStore"
                    .formatted(store.getClass().getName())))
        .backend()
        .system();
  }

  /** The subjects of the store behind any wrappers; empty unless one is found that has any. */
  public static Optional<StoreSubjects> ownSubjects(EventStore store) {
    return ownStore(store).filter(StreamEventStore::hasSubjects).map(StreamEventStore::subjects);
  }

  /** Usually one store. A wrapper may also join several, or hide its store from both calls. */
  private List<Reached> reached() {
    List<Reached> found = reached;
    if (found == null) {
      found = reachedBy(() -> store.streamEvents(streamId, ReadStreamOptions.all()));
      if (found.isEmpty()) {
        found = reachedBy(store::config);
      }
      reached = found;
    }
    return found;
  }

  private List<StreamEventStore> stores() {
    return reached().stream().map(Reached::store).toList();
  }

  /** The subjects of those stores that encrypt. */
  List<StoreSubjects> subjects() {
    return stores().stream()
        .filter(StreamEventStore::hasSubjects)
        .map(StreamEventStore::subjects)
        .toList();
  }

  /** Whether the stream's events can be erased. */
  public boolean hasSubjects() {
    return stores().stream().anyMatch(StreamEventStore::hasSubjects);
  }

  boolean isWrapped() {
    return !(store instanceof StreamEventStore);
  }

  /** Whether no store is found, as behind a mock. */
  public boolean isHidden() {
    return reached().isEmpty();
  }

  /** Whether the stream is known to be in another store than that with this backend. */
  public boolean isOutside(Object backend) {
    return !isHidden() && stores().stream().noneMatch(one -> one.backend().equals(backend));
  }

  /** Whether the stream has this id in its store. */
  boolean hasId(String storedId) {
    return reached().stream().anyMatch(one -> one.streamId().orElse(streamId).equals(storedId));
  }

  /** The subjects for which the stores would encrypt an event. */
  Stream<String> subjectsOf(StreamDomainEvent<?> event) {
    return reached().stream().flatMap(one -> one.store().subjectOf(event).stream());
  }

  /**
   * A new payload as other nodes will read it: a set, for example, has its stored order. It is the
   * payload itself if the store is hidden, or would not give back one object of its class.
   */
  public Object asRead(Object payload) {
    List<StreamEventStore> stores = store instanceof StreamEventStore own ? List.of(own) : stores();
    return stores.isEmpty() ? payload : stores.getFirst().codec().asRead(payload);
  }

  /** Reads the stream past the wrappers, in each store that it reaches. */
  public Source<StreamDomainEvent<?>, NotUsed> read(
      ContentReading contents, ReadStreamOptions options) {
    return Source.from(reached())
        .flatMapConcat(one ->
            one.store().reading(contents).streamEvents(one.streamId().orElse(streamId), options));
  }

  /** The sum of the stores' {@linkplain Streams#era eras}; 0 if no store is found. */
  public CompletionStage<Long> era() {
    if (store instanceof StreamEventStore own) {
      return own.backend().era();
    }
    CompletionStage<Long> sum = CompletableFuture.completedFuture(0L);
    for (Reached one : reached()) {
      sum = sum.thenCombine(one.store().backend().era(), Long::sum);
    }
    return sum;
  }

  /** The setting {@code append-timeout}. */
  public Duration configuredTimeout() {
    return reached().isEmpty() ? DEFAULT_TIMEOUT : stores().get(0).settings().appendTimeout();
  }

  /** See {@link Streams#lock}. If no store is found, the lock is granted at once. */
  public CompletionStage<Long> lock(long owner, boolean wanted, Duration maxWait) {
    if (reached().isEmpty()) {
      return CompletableFuture.completedFuture(0L);
    }
    Reached first = reached().get(0);
    Duration timeout = Collections.min(List.of(maxWait, first.store().appendTimeout()));
    return first.store().backend().lock(first.streamId().orElse(streamId), owner, wanted, timeout);
  }

  /**
   * Completes when the feed has all events that are stored in the stream now. It sends an empty
   * append, whose claim logs the last batch of a writer that has died. Wrappers see it only if they
   * hide their store, or the stream's id there. If such a wrapper refuses it, only a sweep can
   * help.
   */
  public CompletionStage<?> bringIntoFeed() {
    if (isHidden() || reached().get(0).streamId().isEmpty()) {
      return CompletableFuture.completedFuture(AppendBatchInput.of(streamId, List.of()))
          .thenCompose(store::appendBatch)
          .thenApply(done -> true)
          .exceptionallyCompose(failure ->
              Stages.unwrap(failure) instanceof UnavailableException
                      || Stages.unwrap(failure) instanceof UnknownOutcomeException
                  ? CompletableFuture.failedFuture(failure)
                  : CompletableFuture.completedFuture(false));
    }
    return Stages.all(reached(), one -> one.store().claim(one.streamId().orElse(streamId)));
  }

  /** Whether the two are known to be different stores, each with its serializer and its keys. */
  @SuppressWarnings("ReferenceEquality")
  public boolean isApartFrom(Destination other) {
    return store != other.store
        && !reached().isEmpty()
        && !other.reached().isEmpty()
        && Collections.disjoint(stores(), other.stores());
  }

  /**
   * Checks this stream's events, which another store is about to write in a transaction.
   *
   * @throws RejectedException unless it is certain that no personal data would be stored in clear
   */
  public void requireEncryptedBy(Destination writer, List<NewEvent<?>> events) {
    if (!isSameAs(writer)
        && events.stream().anyMatch(event -> mayEncrypt(event) && !writer.encrypts(event))) {
      Destination hidden = reached().isEmpty() ? this : writer;
      throw new RejectedException(
          streamId,
          hidden.reached().isEmpty()
              ? "an event of stream '%s' may have a subject, but %s hides its store, so the transaction might not encrypt it; pass config() on, or create the services on the same store"
                  .formatted(streamId, StoreView.innermost(hidden.store).getClass().getName())
              : "an event of stream '%s' has a subject, but the store of the transaction's first stream would not encrypt it; create the services on the same store"
                  .formatted(streamId));
    }
  }

  @SuppressWarnings("ReferenceEquality")
  private boolean isSameAs(Destination other) {
    return store == other.store
        || (reached().isEmpty()
            ? StoreView.innermost(store) == StoreView.innermost(other.store)
            : stores().equals(other.stores()));
  }

  private boolean mayEncrypt(NewEvent<?> event) {
    return reached().isEmpty() || stores().stream().anyMatch(one -> one.encrypts(streamId, event));
  }

  private boolean encrypts(NewEvent<?> event) {
    return !reached().isEmpty() && stores().stream().allMatch(one -> one.encrypts(streamId, event));
  }
}

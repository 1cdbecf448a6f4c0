// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows.expiry;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.journal.HoldfastHealthCheck;
import io.holdfast.query.HoldfastReadJournal;
import io.holdfast.serialization.RecordedEvent;
import io.holdfast.serialization.SerializationException;
import io.holdfast.workflows.expiry.ExpiryFinding.Deletion;
import io.holdfast.workflows.expiry.ExpiryFinding.Failed;
import io.holdfast.workflows.expiry.ExpiryFinding.Kept;
import io.holdfast.workflows.expiry.ExpiryFinding.OfActor;
import io.holdfast.workflows.expiry.ExpiryFinding.Spared;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.stream.javadsl.Sink;

/**
 * Finds and deletes the ended events of single streams. Its stages never fail.
 *
 * <p>Events come from the read journal: it shows expired ones, needs no classes or keys for them,
 * and takes no id from its owner. The store is never asked about the id of a persistent actor.
 *
 * @param now the time at which ages are measured
 */
record ExpirySteps(
    ActorSystem<?> system,
    EventStore store,
    HoldfastReadJournal journal,
    Optional<IdleRule> idle,
    Instant now) {
  CompletionStage<ExpiryFinding> inspect(Candidates.Id listed) {
    String id = listed.stream().streamId();
    if (!listed.isCandidate()) {
      return completedFuture(new Kept(id));
    } else if (listed.neededBy().isEmpty()) {
      return read(id);
    }
    ExpiryFinding spared = new Spared(id, listed.neededBy());
    return listed.stream().hasLimits()
        ? completedFuture(spared) // A read would make it delete the events beyond them.
        : read(id).thenApply(finding -> finding instanceof Deletion ? spared : finding);
  }

  private CompletionStage<ExpiryFinding> read(String id) {
    return completedFuture(id)
        .thenCompose(any -> firstIn(id, 1, Long.MAX_VALUE))
        .thenCompose(
            first -> first.isEmpty() ? completedFuture(new Kept(id)) : inspectFrom(first.get()))
        // The read journal deserializes only the events of actors.
        .exceptionally(failure ->
            causeOf(failure) instanceof SerializationException
                ? new OfActor(id)
                : new Failed(id, causeOf(failure)));
  }

  private CompletionStage<ExpiryFinding> inspectFrom(EventEnvelope first) {
    String id = first.persistenceId();
    if (!(first.event() instanceof RecordedEvent)) {
      return completedFuture(new OfActor(id));
    }
    return store.getStreamInfo(id).thenCompose(stream -> judge(stream, first));
  }

  private CompletionStage<ExpiryFinding> judge(StreamInfo stream, EventEnvelope first) {
    long from = first.sequenceNr();
    return isIdle(stream)
        .thenCompose(isIdle ->
            (isIdle ? completedFuture(stream.version()) : lastExpired(stream))
                .<ExpiryFinding>thenApply(to ->
                    to < from
                        ? new Kept(stream.streamId())
                        : new Deletion(stream, from, to, isIdle)));
  }

  /**
   * An import may add old events after recent ones, so all events count. The last one is read
   * first, because it shows nearly each stream that is in use.
   */
  private CompletionStage<Boolean> isIdle(StreamInfo stream) {
    if (idle.isEmpty() || !idle.get().covers(stream.streamId())) {
      return completedFuture(false);
    }
    Duration time = idle.get().time();
    return firstIn(stream.streamId(), stream.version(), stream.version())
        .thenCompose(last ->
            last.isPresent() && isOlder(last.get(), time)
                ? areOlder(stream.streamId(), stream.version() - 1, time)
                : completedFuture(false));
  }

  private CompletionStage<Boolean> areOlder(String id, long to, Duration age) {
    return journal
        .currentEventsByPersistenceId(id, 1, to)
        .filter(event -> !isOlder(event, age))
        .runWith(Sink.<EventEnvelope>headOption(), system)
        .thenApplyAsync(Optional::isEmpty, system.executionContext());
  }

  /** Asks the store again at the end, because the stream's actor may be deleting these events. */
  private CompletionStage<Long> lastExpired(StreamInfo stream) {
    Optional<Duration> maxAge = stream.metadata().maxAge();
    if (maxAge.isEmpty()) {
      return completedFuture(stream.firstVersion() - 1);
    }
    return journal
        .currentEventsByPersistenceId(stream.streamId(), stream.firstVersion(), stream.version())
        .takeWhile(event -> isOlder(event, maxAge.get()))
        .runFold(0L, (before, event) -> event.sequenceNr(), system)
        .thenComposeAsync(
            last ->
                store
                    .getStreamInfo(stream.streamId())
                    .thenApply(later -> Math.max(last, later.firstVersion() - 1)),
            system.executionContext());
  }

  private boolean isOlder(EventEnvelope stored, Duration age) {
    return stored.event() instanceof RecordedEvent event
        && Duration.between(Instant.ofEpochMilli(event.timestampMillis()), now).compareTo(age) > 0;
  }

  private CompletionStage<Optional<EventEnvelope>> firstIn(String id, long from, long to) {
    return journal
        .currentEventsByPersistenceId(id, from, to)
        .runWith(Sink.<EventEnvelope>headOption(), system)
        .thenApplyAsync(first -> first, system.executionContext());
  }

  CompletionStage<ExpiryFinding> carryOut(ExpiryFinding finding) {
    if (!(finding instanceof Deletion deletion)) {
      return completedFuture(finding);
    }
    String id = finding.streamId();
    String skew =
        new HoldfastHealthCheck(system.classicSystem()).recentProblems().get("clock-wrong");
    if (skew != null) {
      return completedFuture(
          new Failed(id, new RejectedException(id, skew + "; correct the clock before an expiry")));
    }
    return completedFuture(deletion)
        .thenCompose(due -> due.isIdle() ? delete(due) : truncate(due))
        .exceptionally(failure ->
            causeOf(failure) instanceof ConcurrencyException
                ? new Kept(id)
                : new Failed(id, causeOf(failure)));
  }

  private CompletionStage<ExpiryFinding> delete(Deletion due) {
    return store
        .deleteStream(due.streamId(), ExpectedVersion.exactly(due.toVersion()))
        .thenApply(done -> due);
  }

  /** Deletes only events that the store hides, by its own clock and the stream's latest limits. */
  private CompletionStage<ExpiryFinding> truncate(Deletion due) {
    String id = due.streamId();
    return store
        .readStream(id, ReadStreamOptions.all().toVersion(due.toVersion()).limit(1))
        .thenCompose(read ->
            read.events().isEmpty() && read.stream().metadata().equals(due.stream().metadata())
                ? store
                    .truncateStream(id, due.toVersion() + 1)
                    .<ExpiryFinding>thenApply(done -> due)
                : completedFuture(new Kept(id)));
  }

  static Throwable causeOf(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }
}

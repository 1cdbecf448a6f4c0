// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows.expiry;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.EventStore;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.internal.workflows.common.TypeSpelling;
import io.holdfast.query.HoldfastReadJournal;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.stream.javadsl.Source;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Permanently deletes the events beyond {@code maxAge} and {@code maxCount} in all streams, and on
 * request the idle streams of one entity type. Immutable and thread-safe.
 *
 * <p>It spares each stream in which a durable subscription has an unhandled or a parked event, even
 * if the subscription is paused or stopped. A stream in use still deletes the events beyond its own
 * limits. Versions, limits, closed flags and unique keys stay, and so do the events of persistent
 * actors. Runs may overlap and be repeated.
 */
public final class StreamExpiry {
  private static final Logger LOG = LoggerFactory.getLogger(StreamExpiry.class);
  private static final int DEFAULT_RATE = 100;
  private static final int MAX_RATE = 100_000;
  private static final int IN_FLIGHT = 8;

  private final ActorSystem<?> system;
  private final EventStore store;
  private final Optional<IdleRule> idle;
  private final int rate;
  private final Optional<String> afterId;

  private StreamExpiry(
      ActorSystem<?> system,
      EventStore store,
      Optional<IdleRule> idle,
      int rate,
      Optional<String> afterId) {
    this.system = system;
    this.store = store;
    this.idle = idle;
    this.rate = rate;
    this.afterId = afterId;
  }

  /**
   * An expiry that deletes only events which reads already hide.
   *
   * @param system the store's actor system
   * @throws IllegalArgumentException if the store is in memory
   */
  public static StreamExpiry of(ActorSystem<?> system, EventStore store) {
    if (Destination.internalsOf(store).config().isEmpty()) {
      throw new IllegalArgumentException(
          "a store in memory cannot list its streams; use a store on Cassandra");
    }
    return new StreamExpiry(
        requireNonNull(system, "system"), store, Optional.empty(), DEFAULT_RATE, Optional.empty());
  }

  /**
   * Also deletes each stream of an entity type whose events are all older than a time, by the
   * system clock. Reads do not count as use. A deletion expects the version of the last event, so
   * an append that comes first keeps the whole stream. Replaces an earlier such choice.
   *
   * @param entityType such as {@code Cart} for {@code Cart|17}
   * @param time at least a second
   * @throws IllegalArgumentException also for the types of the workflows' own streams
   */
  public StreamExpiry deletingIdle(String entityType, Duration time) {
    return new StreamExpiry(
        system, store, Optional.of(new IdleRule(entityType, time)), rate, afterId);
  }

  /**
   * Sets how many streams are checked per second: 1–100,000, by default 100. Streams that have
   * neither limits nor the idle type are only listed, and do not count.
   */
  public StreamExpiry maxStreamsPerSecond(int streams) {
    if (streams < 1 || streams > MAX_RATE) {
      throw new IllegalArgumentException(
          "%s streams per second: must be from 1 to %s".formatted(streams, MAX_RATE));
    }
    return new StreamExpiry(system, store, idle, streams, afterId);
  }

  /**
   * Resumes after a {@link ExpiryProgress#lastId}. The order of ids is fixed, but not alphabetical.
   */
  public StreamExpiry after(String streamId) {
    return new StreamExpiry(
        system, store, idle, rate, Optional.of(requireNonNull(streamId, "streamId")));
  }

  /**
   * Lists what a run would do now, for each id. It deletes nothing itself. However, it reads the
   * streams, and a stream that is read deletes the events beyond its own limits.
   */
  public Source<ExpiryFinding, NotUsed> plan() {
    return findings(steps(), CompletableFuture::completedFuture);
  }

  /** Runs like {@link #run(Consumer)}, without a listener. */
  public CompletionStage<ExpiryProgress> run() {
    return run(progress -> {});
  }

  /**
   * Checks each stream, and deletes the events that have ended at that moment. A stream that fails
   * is logged and counted, and the run goes on. Cancel the stage to stop it; the few streams in
   * flight are still finished.
   *
   * @param listener is called after each id, one call at a time. It must not block
   * @return fails with a {@link io.holdfast.query.QueryUnavailableException} if the ids cannot be
   *     listed, with an {@link io.holdfast.eventstore.UnavailableException} if the subscriptions
   *     cannot be read, or with the listener's exception
   */
  public CompletionStage<ExpiryProgress> run(Consumer<ExpiryProgress> listener) {
    requireNonNull(listener, "listener");
    ExpirySteps steps = steps();
    CompletableFuture<ExpiryProgress> result = new CompletableFuture<>();
    Optional<TypeSpelling> types = idle.map(rule -> new TypeSpelling(rule.entityType()));
    findings(steps, steps::carryOut)
        .takeWhile(finding -> !result.isDone())
        .map(finding -> {
          types.ifPresent(check -> check.see(finding.streamId()));
          return finding;
        })
        .runFold(ExpiryProgress.NONE, (sums, finding) -> report(sums, finding, listener), system)
        .whenComplete((sums, failure) -> types.ifPresent(StreamExpiry::warnIfMisspelt))
        .thenApply(StreamExpiry::logSpared)
        .handleAsync(
            (sums, failure) ->
                failure == null
                    ? result.complete(sums)
                    : result.completeExceptionally(ExpirySteps.causeOf(failure)),
            system.executionContext());
    return result;
  }

  private static ExpiryProgress logSpared(ExpiryProgress sums) {
    if (sums.spared() > 0) {
      LOG.info(
          "The expiry has spared {} stream(s) with unhandled or parked events of the subscriptions {}",
          sums.spared(),
          sums.sparedFor());
    }
    return sums;
  }

  private static void warnIfMisspelt(TypeSpelling type) {
    Optional<String> similar = type.suggestion();
    if (similar.isPresent()) {
      LOG.warn(
          "The expiry has found no id that begins with '{}|'. Did you mean '{}'?",
          type.wanted(),
          similar.get());
    }
  }

  private static ExpiryProgress report(
      ExpiryProgress before, ExpiryFinding finding, Consumer<ExpiryProgress> listener) {
    if (finding instanceof ExpiryFinding.Failed failed) {
      LOG.warn(
          "The expiry of stream '{}' has failed; run it again later: {}",
          failed.streamId(),
          failed.cause().toString());
    }
    ExpiryProgress sums = before.plus(finding);
    listener.accept(sums);
    return sums;
  }

  private ExpirySteps steps() {
    HoldfastReadJournal journal =
        PersistenceQuery.get(system)
            .getReadJournalFor(
                HoldfastReadJournal.class, Destination.internalsOf(store).config() + ".query");
    return new ExpirySteps(
        system, store, journal, idle, Instant.now().truncatedTo(ChronoUnit.MILLIS));
  }

  private Source<ExpiryFinding, NotUsed> findings(
      ExpirySteps steps, Function<ExpiryFinding, CompletionStage<ExpiryFinding>> next) {
    return new Candidates(system, store, idle)
        .after(afterId)
        .throttle(rate, Duration.ofSeconds(1), id -> id.isCandidate() ? 1 : 0)
        .mapAsync(IN_FLIGHT, id -> steps.inspect(id).thenCompose(next));
  }
}

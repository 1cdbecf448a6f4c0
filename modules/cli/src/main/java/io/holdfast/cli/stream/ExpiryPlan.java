// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.cli.common.Answers;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.common.Plural;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.cli.subscription.Operations;
import io.holdfast.eventstore.EventStore;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.ReadOnlyUse;
import io.holdfast.internal.eventstore.ReadOnlyStore;
import io.holdfast.internal.subscription.control.SubscriptionProbes;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.workflows.expiry.ExpiryFinding;
import io.holdfast.workflows.expiry.ExpiryFinding.Deletion;
import io.holdfast.workflows.expiry.ExpiryFinding.Failed;
import io.holdfast.workflows.expiry.ExpiryFinding.Kept;
import io.holdfast.workflows.expiry.ExpiryFinding.Spared;
import io.holdfast.workflows.expiry.ExpiryProgress;
import io.holdfast.workflows.expiry.StreamExpiry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.stream.javadsl.Sink;
import org.jspecify.annotations.Nullable;

/** The deletions that {@code streams expire} announces. Finding them writes nothing. */
final class ExpiryPlan {
  private static final Duration MAX_CLOCK_LEAD = Duration.ofSeconds(10);
  private static final int READS_IN_FLIGHT = 8;
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

  private final @Nullable IdleShare share;
  private final int limit;
  private final Consumer<String> tell;
  private final List<Deletion> deletions = new ArrayList<>();
  private ExpiryProgress sums = ExpiryProgress.NONE;
  private ExpiryProgress spared = ExpiryProgress.NONE;
  private boolean isAtLimit;
  private long toldNanos = System.nanoTime();

  ExpiryPlan(@Nullable IdleShare share, int limit, Consumer<String> tell) {
    this.share = share;
    this.limit = limit;
    this.tell = tell;
  }

  void scan(KeyspaceReader keyspace, UnaryOperator<StreamExpiry> options) {
    // The application's journal may name event adapters, whose classes are not here.
    Config withoutAdapters =
        ConfigFactory.parseMap(
            Map.of(keyspace.store() + ".query.write-plugin", "pekko.persistence.journal.inmem"));
    ActorSystem system =
        LocalNode.startSystem(
            withoutAdapters.withFallback(keyspace.config()),
            keyspace.usableLock(),
            new ReadOnlyUse());
    try {
      EventStore store =
          ReadOnlyStore.of(
              Adapter.toTyped(system),
              keyspace.store(),
              JsonEventSerializer.of(),
              /* keysOf= */ null);
      StreamExpiry expiry = options.apply(StreamExpiry.of(Adapter.toTyped(system), store));
      CassandraStorage storage = CassandraStorage.of(system, keyspace.store());
      Answers.get(storage.connect());
      requireNotAhead(Instant.now(), Answers.get(storage.probe(/* timeout= */ null)));
      Answers.get(
          expiry
              .plan()
              .mapAsync(READS_IN_FLIGHT, finding -> withExistence(store, finding))
              .takeWhile(this::add)
              .runWith(Sink.ignore(), system),
          Answers.NO_TIMEOUT);
      // A stream may have got events between the scan's look at the subscriptions and its read.
      List<String> ids = deletions.stream().map(Deletion::streamId).toList();
      Map<String, Set<String>> needed = Operations.get(SubscriptionProbes.needing(store, ids));
      deletions.removeIf(deletion -> needed.containsKey(deletion.streamId()));
      needed.forEach((id, names) -> spare(new Spared(id, names)));
    } finally {
      system.terminate();
      Answers.get(system.getWhenTerminated());
    }
  }

  static void requireNotAhead(Instant own, Instant cassandra) {
    if (own.isAfter(cassandra.plus(MAX_CLOCK_LEAD))) {
      throw new IllegalArgumentException(
          "This machine's clock (%s) is over %s s ahead of Cassandra's (%s), so events would expire too early. Correct the clock."
              .formatted(own, MAX_CLOCK_LEAD.toSeconds(), cassandra));
    }
  }

  private record Found(ExpiryFinding finding, boolean isDeleted) {}

  private CompletionStage<Found> withExistence(EventStore store, ExpiryFinding finding) {
    return finding instanceof Kept && share != null && share.covers(finding.streamId())
        ? store
            .streamExists(finding.streamId())
            .handle((exists, failure) -> new Found(finding, failure == null && !exists))
        : completedFuture(new Found(finding, /* isDeleted= */ false));
  }

  /** Returns whether the scan goes on. */
  private boolean add(Found found) {
    ExpiryFinding finding = found.finding();
    sums = sums.plus(finding);
    if (finding instanceof Deletion deletion) {
      deletions.add(deletion);
    } else if (finding instanceof Spared stream) {
      spare(stream);
    } else if (finding instanceof Failed failed) {
      tell.accept(
          "Stream '%s' is left out: %s".formatted(failed.streamId(), failed.cause().getMessage()));
    }
    if (share != null) {
      share.add(finding, found.isDeleted());
    }
    if (System.nanoTime() - toldNanos > PROGRESS_INTERVAL.toNanos()) {
      toldNanos = System.nanoTime();
      tell.accept(
          "Checked %s, up to '%s'; %s to delete."
              .formatted(
                  Plural.of(sums.checked(), "stream"),
                  finding.streamId(),
                  Plural.of(sums.events(), "event")));
    }
    isAtLimit = deletions.size() >= limit;
    return !isAtLimit;
  }

  private void spare(Spared stream) {
    spared = spared.plus(stream);
    tell.accept(
        "%s: spared for %s"
            .formatted(stream.streamId(), String.join(", ", stream.subscriptions())));
  }

  List<Deletion> deletions() {
    return deletions;
  }

  ExpiryProgress sums() {
    return sums;
  }

  /** Null if the scan has reached the last id. */
  @Nullable String continueAfter() {
    return isAtLimit ? sums.lastId().orElseThrow() : null;
  }

  /** The sums of the streams in which subscriptions have unhandled or parked events. */
  ExpiryProgress spared() {
    return spared;
  }
}

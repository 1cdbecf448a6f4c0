// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.cli.common.Answers;
import io.holdfast.cli.common.Plural;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.eventstore.EventStore;
import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.eventstore.ReadOnlyStore;
import io.holdfast.internal.query.ToolSystems;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.workflows.expiry.ExpiryFinding;
import io.holdfast.workflows.expiry.ExpiryFinding.Deletion;
import io.holdfast.workflows.expiry.ExpiryFinding.Failed;
import io.holdfast.workflows.expiry.ExpiryFinding.OfActor;
import io.holdfast.workflows.expiry.ExpiryProgress;
import io.holdfast.workflows.expiry.StreamExpiry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.stream.javadsl.Sink;
import org.jspecify.annotations.Nullable;

/** The deletions that {@code streams expire} announces. Finding them writes nothing. */
final class ExpiryPlan {
  private static final Duration MAX_CLOCK_LEAD = Duration.ofSeconds(10);
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

  /** Each request has its own timeout. */
  private static final Duration LONGEST_SCAN = Duration.ofDays(365);

  private final @Nullable String entityType;
  private final int limit;
  private final Consumer<String> tell;
  private final List<Deletion> deletions = new ArrayList<>();
  private ExpiryProgress sums = ExpiryProgress.NONE;
  private long idsOfType;
  private long actorsOfType;
  private long toldNanos = System.nanoTime();

  ExpiryPlan(@Nullable String entityType, int limit, Consumer<String> tell) {
    this.entityType = entityType;
    this.limit = limit;
    this.tell = tell;
  }

  void scan(KeyspaceReader keyspace, UnaryOperator<StreamExpiry> options) {
    // The application's journal may name event adapters, whose classes are not here.
    Config withoutAdapters =
        ConfigFactory.parseMap(
            Map.of(keyspace.store() + ".query.write-plugin", "pekko.persistence.journal.inmem"));
    ActorSystem system = ToolSystems.startReadOnly(withoutAdapters.withFallback(keyspace.config()));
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
      Answers.get(expiry.plan().takeWhile(this::add).runWith(Sink.ignore(), system), LONGEST_SCAN);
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

  /** Returns whether the scan goes on. */
  private boolean add(ExpiryFinding finding) {
    sums = sums.plus(finding);
    if (finding instanceof Deletion deletion) {
      deletions.add(deletion);
    } else if (finding instanceof Failed failed) {
      tell.accept(
          "Stream '%s' is left out: %s".formatted(failed.streamId(), failed.cause().getMessage()));
    }
    if (FeedFilter.entityTypeOf(finding.streamId()).equals(entityType)) {
      idsOfType++;
      actorsOfType += finding instanceof OfActor ? 1 : 0;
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
    return deletions.size() < limit;
  }

  List<Deletion> deletions() {
    return deletions;
  }

  ExpiryProgress sums() {
    return sums;
  }

  /** Null if the scan has reached the last id. */
  @Nullable String continueAfter() {
    return deletions.size() < limit ? null : sums.lastId().orElseThrow();
  }

  /** Shows a misspelt type, and a time that would end nearly all of its streams. */
  String describeType() {
    String share =
        "Idle: %s of %s whose id begins with '%s|'."
            .formatted(sums.idleStreams(), Plural.of(idsOfType, "stream"), entityType);
    return actorsOfType == 0
        ? share
        : "%s %s left alone; use Cleanup for those."
            .formatted(
                share, Plural.of(actorsOfType, "persistent actor is", "persistent actors are"));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import static io.holdfast.cli.importing.PeerSystems.stop;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.cli.Tool;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.eventstore.projection.SourceProviders;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.journal.Cleanup;
import io.holdfast.query.HoldfastReadJournal;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.EventEnvelope;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.javadsl.SourceProvider;
import org.apache.pekko.projection.jdbc.javadsl.JdbcHandler;
import org.apache.pekko.projection.jdbc.javadsl.JdbcProjection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import scala.jdk.javaapi.FutureConverters;

/**
 * Random histories begin on the real pekko-persistence-cassandra, are imported, and continue on
 * both plugins. {@code -Dholdfast.test.seeds} sets their number, and {@code -Dholdfast.test.seed}
 * the first seed. Each account is named after its seed.
 */
@Tag("slow")
@Tag("cli")
class PeerHistoriesTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final String OFFSETS = "histories";

  private final String old = CASSANDRA.newKeyspaceName();
  private final Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());

  private record Peer(
      org.apache.pekko.persistence.cassandra.cleanup.Cleanup cleanup, String keyspace)
      implements AccountHistory.Plugin {
    @Override
    public CompletionStage<Done> deleteEventsTo(String id, long sequenceNr) {
      return FutureConverters.asJava(cleanup.deleteEventsTo(id, sequenceNr));
    }

    @Override
    public CompletionStage<Done> cleanupBeforeSnapshot(String id, int snapshotsToKeep) {
      return FutureConverters.asJava(cleanup.cleanupBeforeSnapshot(id, snapshotsToKeep));
    }

    @Override
    public CompletionStage<Done> deleteAllEvents(String id) {
      return FutureConverters.asJava(cleanup.deleteAllEvents(id, false));
    }

    @Override
    public CompletionStage<Done> deleteAllSnapshots(String id) {
      return FutureConverters.asJava(cleanup.deleteAllSnapshots(id));
    }

    @Override
    public CompletionStage<Done> deleteAll(String id) {
      return FutureConverters.asJava(cleanup.deleteAll(id, false));
    }

    @Override
    public void awaitTagged(String id, long sequenceNr) {
      String progress =
          "SELECT sequence_nr FROM %s.tag_write_progress WHERE persistence_id = ?"
              .formatted(keyspace);
      await()
          .pollDelay(Duration.ZERO)
          .until(() ->
              CASSANDRA.session().execute(progress, id).all().stream()
                  .anyMatch(row -> row.getLong(0) >= sequenceNr));
    }
  }

  private record Holdfast(Cleanup cleanup) implements AccountHistory.Plugin {
    @Override
    public CompletionStage<Done> deleteEventsTo(String id, long sequenceNr) {
      return cleanup.deleteEventsTo(id, sequenceNr);
    }

    @Override
    public CompletionStage<Done> cleanupBeforeSnapshot(String id, int snapshotsToKeep) {
      return cleanup.cleanupBeforeSnapshot(id, snapshotsToKeep);
    }

    @Override
    public CompletionStage<Done> deleteAllEvents(String id) {
      return cleanup.deleteAllEvents(id);
    }

    @Override
    public CompletionStage<Done> deleteAllSnapshots(String id) {
      return cleanup.deleteAllSnapshots(id);
    }

    @Override
    public CompletionStage<Done> deleteAll(String id) {
      return cleanup.deleteAll(id);
    }
  }

  /** The amounts that a projection has handled, in the order of their first delivery. */
  private static final class Handled {
    private final Map<String, Set<Integer>> byId = new HashMap<>();

    synchronized void add(EventEnvelope<Integer> event) {
      byId.computeIfAbsent(event.persistenceId(), id -> new LinkedHashSet<>()).add(event.event());
    }

    synchronized List<Integer> of(String id) {
      return List.copyOf(byId.getOrDefault(id, Set.of()));
    }

    void start(
        ActorSystem system, String name, SourceProvider<Offset, EventEnvelope<Integer>> events) {
      JdbcHandler<EventEnvelope<Integer>, Total.Session> handler =
          new JdbcHandler<>() {
            @Override
            public void process(Total.Session session, EventEnvelope<Integer> event) {
              add(event);
            }
          };
      Adapter.spawnAnonymous(
          system,
          ProjectionBehavior.create(
              JdbcProjection.exactlyOnce(
                  ProjectionId.of(name, "all"),
                  events,
                  () -> Total.Session.open(OFFSETS),
                  () -> handler,
                  Adapter.toTyped(system))));
    }
  }

  @Test
  void bothPluginsGiveTheSameStatesAndTheSameEvents() throws Exception {
    long seed = Long.getLong("holdfast.test.seed", 0);
    List<AccountHistory> common =
        LongStream.range(seed, seed + Integer.getInteger("holdfast.test.seeds", 6))
            .mapToObj(AccountHistory::new)
            .toList();
    Handled byPeer = new Handled();
    Handled byHoldfast = new Handled();
    ActorSystem system = start("pekko.persistence.cassandra", "snapshot", tool.keyspace());
    try {
      Peer peer = new Peer(new org.apache.pekko.persistence.cassandra.cleanup.Cleanup(system), old);
      Total.createOffsetTable(Adapter.toTyped(system), OFFSETS);
      round(
          0,
          common,
          system,
          peer,
          byPeer,
          () -> byPeer.start(system, "peer", byTag(system, "pekko.persistence.cassandra.query")));
      importAll();
      round(1, common, system, peer, byPeer, () -> {});
      FeedOffset offset = FeedOffset.parse(importAll().json().get("offset").asText());

      List<AccountHistory> moved = common.stream().map(AccountHistory::fork).toList();
      List<AccountHistory> stayed = common.stream().map(AccountHistory::fork).toList();
      for (int round = 2; round <= 3; round++) {
        round(round, stayed, system, peer, byPeer, () -> {});
        ActorSystem node = start("holdfast", "snapshot-store", tool.keyspace());
        try {
          round(
              round,
              moved,
              node,
              new Holdfast(new Cleanup(node)),
              byHoldfast,
              () ->
                  byHoldfast.start(
                      node,
                      "holdfast",
                      SourceProviders.beginningAt(
                          offset, byTag(node, HoldfastReadJournal.IDENTIFIER))));
        } finally {
          stop(node);
        }
      }
      readFromACopy(moved);

      for (int i = 0; i < common.size(); i++) {
        String id = common.get(i).id;
        stayed.get(i).read(system);
        assertThat(moved.get(i).answers).as(id).containsExactlyElementsOf(stayed.get(i).answers);
        assertThat(byHoldfast.of(id))
            .as(id)
            .isEqualTo(byPeer.of(id).stream().skip(common.get(i).tagged.size()).toList());
      }
    } finally {
      stop(system);
    }
  }

  /**
   * A projection that starts halfway is behind the deletions of some accounts, and follows the
   * others. Holdfast's {@link Cleanup} takes events out of the feed, so it waits for the
   * projection.
   */
  private static void round(
      int round,
      List<AccountHistory> histories,
      ActorSystem system,
      AccountHistory.Plugin plugin,
      Handled handled,
      Runnable halfway)
      throws Exception {
    AtomicBoolean isStarted = new AtomicBoolean();
    Runnable start =
        () -> {
          if (!isStarted.getAndSet(true)) {
            halfway.run();
          }
        };
    Runnable catchUp =
        () -> {
          start.run();
          await()
              .untilAsserted(() ->
                  histories.forEach(history ->
                      assertThat(history.tagged)
                          .as("%s in round %s of %s", history.id, round, plugin)
                          .isSubsetOf(handled.of(history.id))));
        };
    for (int i = 0; i < histories.size(); i++) {
      histories.get(i).run(round, system, plugin, plugin instanceof Holdfast ? catchUp : () -> {});
      if (i == histories.size() / 2) {
        start.run();
      }
    }
    catchUp.run();
    for (AccountHistory history : histories) {
      history.endRound(round, plugin);
    }
  }

  /** The tool's commands must understand the deletions that the feed keeps. */
  private void readFromACopy(List<AccountHistory> histories) throws Exception {
    String copy = CASSANDRA.newKeyspaceName();
    run("verify");
    ActorSystem node = start("holdfast", "snapshot-store", copy);
    try {
      Patience.get(CassandraStorage.of(node, "holdfast").connect());
      run("copy", "--to-keyspace", copy, "--yes");
      for (AccountHistory history : histories) {
        history.read(node);
      }
    } finally {
      stop(node);
    }
  }

  private Tool.Result importAll() {
    return run("import", "pekko-cassandra", "--from-keyspace", old, "--json", "--yes");
  }

  private Tool.Result run(String... command) {
    Tool.Result result = tool.run(command);
    assertThat(result.code()).as("%s%s", result.out(), result.err()).isEqualTo(ExitCode.FINE);
    return result;
  }

  private static SourceProvider<Offset, EventEnvelope<Integer>> byTag(
      ActorSystem system, String journal) {
    return EventSourcedProvider.eventsByTag(Adapter.toTyped(system), journal, Account.TAG);
  }

  private ActorSystem start(String plugins, String snapshots, String keyspace) {
    return PeerSystems.start(CASSANDRA, plugins, snapshots, old, keyspace);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.restart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.it.restart.Counter.Snapshots;
import io.holdfast.it.restart.Witness.Point;
import io.holdfast.testkit.CassandraExtension;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Recoveries that are interrupted, with the default size of a page. */
class RestartedRecoveryTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final String SNAPSHOTS =
      "pekko.persistence.snapshot-store.plugin = holdfast.snapshot-store\n";

  private static Counter counter(boolean isTyped, int backoffMillis, Snapshots snapshots) {
    return new Counter(
        "Counter|1", isTyped, Duration.ofMillis(backoffMillis), snapshots, new Witness());
  }

  private static void add(ActorRef actor, int events) {
    CompletableFuture<Void> stored = Counter.add(actor, events);
    await().pollDelay(Duration.ZERO).until(stored::isDone);
  }

  /** Stores the events, and then recovers them with a handler that throws once. */
  private static void failOnceAndRecover(ActorSystem system, Counter counter, int events) {
    ActorRef writer = counter.start(system);
    for (int stored = 0; stored < events; stored += 2000) {
      add(writer, 2000);
    }
    system.stop(writer);

    counter.witness().at(Point.EVENT_REPLAYED, 101, Witness::fail);
    counter.start(system);
    await().until(() -> counter.witness().recoveries().size() == 2);
    assertThat(counter.witness().disarm()).isTrue();
    assertThat(counter.witness().recoveries().get(1)).isEqualTo(Tally.after(events));
  }

  @Test
  void anActorGetsNothingOfTheReplayThatItHasAbandoned() {
    try (JournalSystem node = JournalSystem.start(CASSANDRA, KEYSPACES.empty(), SNAPSHOTS)) {
      failOnceAndRecover(node.system(), counter(true, 1, Snapshots.NEVER), 10_000);
    }
  }

  /** Pekko stashes the events that follow a failure, and takes no command that is behind them. */
  @Test
  void aCommandThatArrivesDuringTheBackoffIsHandled() {
    try (JournalSystem node = JournalSystem.start(CASSANDRA, KEYSPACES.empty(), SNAPSHOTS)) {
      Counter counter = counter(true, 200, Snapshots.NEVER);
      ActorRef writer = counter.start(node.system());
      add(writer, 200);
      node.system().stop(writer);

      CompletableFuture<Void> failed = new CompletableFuture<>();
      counter
          .witness()
          .at(
              Point.EVENT_REPLAYED,
              101,
              actor -> {
                failed.complete(null);
                Witness.fail(actor);
              });
      ActorRef actor = counter.start(node.system());
      Stages.get(failed);
      add(actor, 1);
      assertThat(counter.witness().acknowledged()).isEqualTo(201);
    }
  }

  @ParameterizedTest
  @CsvSource({"200, NEVER, off", "1, NO_STORE, off", "1, NEVER, repair-by-discard-old"})
  @Tag("slow")
  @Tag("store")
  void norWithOtherSettings(int backoffMillis, Snapshots snapshots, String filter) {
    String settings = SNAPSHOTS + "holdfast.journal.replay-filter.mode = " + filter;
    try (JournalSystem node = JournalSystem.start(CASSANDRA, KEYSPACES.empty(), settings)) {
      failOnceAndRecover(node.system(), counter(true, backoffMillis, snapshots), 40_000);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"NEVER", "NO_STORE"})
  @Tag("slow")
  void anActorRecoversManyPagesThroughPekkosProxy(Snapshots snapshots) {
    String keyspace = KEYSPACES.empty();
    ActorSystem target = proxied(keyspace, "start-target-%s = on");
    Object address = ((ExtendedActorSystem) target).provider().getDefaultAddress();
    ActorSystem client = proxied(keyspace, "target-%s-address = \"" + address + "\"");
    try {
      failOnceAndRecover(client, counter(true, 1, snapshots), 4000);
    } finally {
      Stages.end(client);
      Stages.end(target);
    }
  }

  private static ActorSystem proxied(String keyspace, String setting) {
    return ActorSystem.create(
        "proxied",
        TestConfig.node(
            CASSANDRA,
            keyspace,
            """
            pekko {
              extensions = ["org.apache.pekko.persistence.journal.PersistencePluginProxyExtension"]
              actor { allow-java-serialization = on, warn-about-java-serializer-usage = off }
              persistence.journal {
                plugin = pekko.persistence.journal.proxy
                proxy { target-journal-plugin = holdfast.journal, %s }
              }
              persistence.snapshot-store {
                plugin = pekko.persistence.snapshot-store.proxy
                proxy { target-snapshot-store-plugin = holdfast.snapshot-store, %s }
              }
            }
            """
                .formatted(setting.formatted("journal"), setting.formatted("snapshot-store"))));
  }

  /** As after a split of the cluster, another actor saves a snapshot and deletes the events. */
  @ParameterizedTest
  @EnumSource(names = {"SNAPSHOT_OFFERED", "EVENT_REPLAYED"})
  @Tag("slow")
  void aRecoveryStartsAgainIfItsEventsAreDeletedMeanwhile(Point point) {
    String keyspace = KEYSPACES.empty();
    // A replay that has begun still finds the events that the feed keeps.
    String deletion = point == Point.EVENT_REPLAYED ? TestConfig.PURGING : "";
    String settings = SNAPSHOTS + deletion + "holdfast.advanced.page-size = 5";
    try (JournalSystem first = JournalSystem.start(CASSANDRA, keyspace, settings);
        JournalSystem second = JournalSystem.start(CASSANDRA, keyspace, settings)) {
      Counter rival = counter(false, 1, Snapshots.DELETING_EVENTS);
      ActorRef writer = rival.start(first.system());
      addAndAwaitDeletion(rival, writer, Counter.SNAPSHOT_EVERY);
      add(writer, 100);
      first.system().stop(writer);

      Counter counter = counter(true, 1, Snapshots.NEVER);
      CompletableFuture<Void> paused = new CompletableFuture<>();
      CompletableFuture<Void> deleted = new CompletableFuture<>();
      counter
          .witness()
          .at(
              point,
              1,
              actor -> {
                paused.complete(null);
                await().until(deleted::isDone);
              });
      counter.start(second.system());
      await().until(paused::isDone);
      addAndAwaitDeletion(rival, rival.start(first.system()), 50);
      deleted.complete(null);

      await().until(() -> !counter.witness().recoveries().isEmpty());
      assertThat(counter.witness().recoveries()).containsExactly(Tally.after(300));
    }
  }

  private static void addAndAwaitDeletion(Counter counter, ActorRef actor, int events) {
    CompletableFuture<Void> deleted = new CompletableFuture<>();
    counter.witness().at(Point.EVENTS_DELETED, 1, self -> deleted.complete(null));
    add(actor, events);
    await().until(deleted::isDone);
  }
}

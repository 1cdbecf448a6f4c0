// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.journal;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.uuid.Uuids;
import com.typesafe.config.ConfigFactory;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.it.fixtures.Tombstones;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.util.Optional;
import java.util.UUID;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.DeleteSnapshotSuccess;
import org.apache.pekko.persistence.DeleteSnapshotsSuccess;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotProtocol;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scala.jdk.javaapi.OptionConverters;

/**
 * How many tombstones the snapshots of one actor cost, which takes and deletes many.
 *
 * <p>{@code -Dholdfast.test.snapshots=200000} for more snapshots; that takes hours.
 */
@Tag("slow")
@Tag("store")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SnapshotTombstonesTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final int SNAPSHOTS = Integer.getInteger("holdfast.test.snapshots", 200);
  private static final int MAX_TOMBSTONES = 20;

  private final String keyspace = CASSANDRA.newKeyspaceName();
  private ActorSystem system;
  private ActorRef store;

  @BeforeAll
  void start() {
    system = ActorSystem.create("tombstones", TestConfig.journal(CASSANDRA, keyspace, ""));
    store =
        Persistence.get(system).snapshotStoreFor("holdfast.snapshot-store", ConfigFactory.empty());
  }

  @AfterAll
  void stop() {
    Stages.end(system);
  }

  private Object ask(Object request) {
    return Stages.get(Patterns.ask(store, request, Patience.LIMIT));
  }

  /** Answers the time of the snapshot, which Pekko sets. */
  private long save(String id, long sequenceNr) {
    Object answer =
        ask(
            new SnapshotProtocol.SaveSnapshot(
                SnapshotMetadata.apply(id, sequenceNr), "s-" + sequenceNr));
    assertThat(answer).isInstanceOf(SaveSnapshotSuccess.class);
    return ((SaveSnapshotSuccess) answer).metadata().timestamp();
  }

  private void delete(String id, long sequenceNr) {
    assertThat(ask(new SnapshotProtocol.DeleteSnapshot(SnapshotMetadata.apply(id, sequenceNr, 0))))
        .isInstanceOf(DeleteSnapshotSuccess.class);
  }

  private void delete(String id, long from, long to) {
    SnapshotSelectionCriteria criteria =
        SnapshotSelectionCriteria.create(to, Long.MAX_VALUE, from, 0);
    assertThat(ask(new SnapshotProtocol.DeleteSnapshots(id, criteria)))
        .isInstanceOf(DeleteSnapshotsSuccess.class);
  }

  private Optional<Object> load(String id) {
    SnapshotProtocol.LoadSnapshotResult answer =
        (SnapshotProtocol.LoadSnapshotResult)
            ask(
                new SnapshotProtocol.LoadSnapshot(
                    id, SnapshotSelectionCriteria.latest(), Long.MAX_VALUE));
    return OptionConverters.toJava(answer.snapshot()).map(SelectedSnapshot::snapshot);
  }

  /** Of all tests so far. */
  private long mostInARead() {
    return Tombstones.mostInARead(CASSANDRA, keyspace, "snapshots");
  }

  @Test
  void doNotAddUpWhereEachSnapshotIsDeletedByItself() {
    String id = "each-" + UUID.randomUUID();
    save(id, 1);
    for (int i = 2; i <= SNAPSHOTS; i++) {
      save(id, i);
      delete(id, i - 1);
    }
    deleteTheLast(id);
  }

  @Test
  void doNotAddUpWhereAllBelowAreDeleted() {
    String id = "below-" + UUID.randomUUID();
    for (int i = 1; i <= SNAPSHOTS; i++) {
      save(id, i);
      delete(id, 0, i - 1);
    }
    deleteTheLast(id);
  }

  @Test
  void doNotAddUpWhereAWindowIsDeletedAsTypedActorsDo() {
    String id = "window-" + UUID.randomUUID();
    for (int i = 10; i <= 10 * SNAPSHOTS; i += 10) {
      save(id, i);
      delete(id, Math.max(0, i - 40), Math.max(0, i - 20));
    }
    assertThat(load(id)).contains("s-" + 10 * SNAPSHOTS);
    delete(id, 0, Long.MAX_VALUE);
    assertThat(load(id)).isEmpty();
    assertThat(mostInARead()).isLessThan(MAX_TOMBSTONES);
  }

  /** The newest one never matches, nor does one that a clock has dated far ahead. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void doNotAddUpWhereThoseBeforeATimeAreDeleted(boolean isFirstAhead) {
    String id = "older-" + UUID.randomUUID();
    save(id, 1);
    if (isFirstAhead) {
      CASSANDRA
          .session()
          .execute(
              "UPDATE %s.snapshots USING TIMESTAMP 1 SET timestamp = '2100-01-01' WHERE persistence_id = ? AND seq_nr = 1 AND snapshot_id = ?"
                  .formatted(keyspace),
              id,
              snapshotId(id));
    }
    for (int i = 2; i <= SNAPSHOTS; i++) {
      long time = save(id, i);
      SnapshotSelectionCriteria before = SnapshotSelectionCriteria.create(Long.MAX_VALUE, time - 1);
      assertThat(ask(new SnapshotProtocol.DeleteSnapshots(id, before)))
          .isInstanceOf(DeleteSnapshotsSuccess.class);
    }
    assertThat(load(id)).contains("s-" + SNAPSHOTS);
    delete(id, 2, Long.MAX_VALUE);
    assertThat(load(id)).isEqualTo(isFirstAhead ? Optional.of("s-1") : Optional.empty());
    assertThat(mostInARead()).isLessThan(MAX_TOMBSTONES);
  }

  private UUID snapshotId(String id) {
    return CASSANDRA
        .session()
        .execute(
            "SELECT snapshot_id FROM %s.snapshots WHERE persistence_id = ?".formatted(keyspace), id)
        .one()
        .getUuid(0);
  }

  @Test
  void doNotAddUpWhereOneSequenceNumberIsSavedAgainAndAgain() {
    String id = "again-" + UUID.randomUUID();
    for (int i = 1; i <= SNAPSHOTS; i++) {
      save(id, 7);
    }
    assertThat(load(id)).contains("s-7");
    assertThat(mostInARead()).isLessThan(MAX_TOMBSTONES);
  }

  /** As earlier builds have left them: more than Cassandra's tombstone_failure_threshold. */
  @Test
  @Order(Integer.MAX_VALUE) // The other tests must not count these.
  void areReadInSlicesWhereThereAreTooManyForOneRead() {
    String id = "pile-" + UUID.randomUUID();
    int pile = 120_000;
    save(id, 5);
    PreparedStatement delete =
        CASSANDRA
            .session()
            .prepare(
                "DELETE FROM %s.snapshots USING TIMESTAMP 2 WHERE persistence_id = ? AND seq_nr = ? AND snapshot_id = ?"
                    .formatted(keyspace));
    UUID snapshot = Uuids.timeBased();
    Tombstones.leave(CASSANDRA, 10, pile, at -> delete.bind(id, at, snapshot));
    assertThat(load(id)).contains("s-5");
    save(id, 2L * pile);
    delete(id, 6, Long.MAX_VALUE);
    assertThat(load(id)).contains("s-5");
    delete(id, 0, Long.MAX_VALUE);
    assertThat(load(id)).isEmpty();
  }

  private void deleteTheLast(String id) {
    assertThat(load(id)).contains("s-" + SNAPSHOTS);
    delete(id, 0, Long.MAX_VALUE);
    assertThat(load(id)).isEmpty();
    save(id, SNAPSHOTS);
    assertThat(load(id)).contains("s-" + SNAPSHOTS);
    assertThat(mostInARead()).isLessThan(MAX_TOMBSTONES);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.fence;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.CqlGate.Side;
import io.holdfast.it.fixtures.CqlRequest;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.StoredOwner;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.it.fixtures.WriterLogs;
import io.holdfast.query.HoldfastReadJournal;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Queries get the whole stream after its claimer has died, although no actor recovers. */
@Tag("slow")
@Tag("store")
class CutOffClaimsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private final String keyspace = CASSANDRA.newKeyspaceName();

  @Test
  void theLogSettlesTheStream() throws InterruptedException {
    cutOffAndQuery("on", ClaimStep.TAIL_READ);
  }

  @Test
  void aClaimSettlesAStreamThatHasNoLog() throws InterruptedException {
    cutOffAndQuery("off", ClaimStep.TAIL_READ);
  }

  @ParameterizedTest
  @ValueSource(strings = {"on", "off"})
  @Tag("exhaustive")
  void atEveryStep(String feed) throws InterruptedException {
    cutOffAndQuery(feed, ClaimStep.values());
  }

  @Test
  void aClaimGivesWayToTheStreamsNewOwner() throws InterruptedException, IOException {
    String settings = "holdfast.journal.feed = off\n";
    String id = ClaimStep.TAIL_READ.name();
    try (JournalSystem next = JournalSystem.start(CASSANDRA, keyspace, settings);
        CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
        JournalSystem reader =
            JournalSystem.start(CASSANDRA, keyspace, settings + gate.settings())) {
      cutOff(next, settings, ClaimStep.TAIL_READ, ClaimStep.LAST_BATCH_READ);
      gate.holdRequests(CqlRequest.FIRST_CLAIM.of(id));
      CompletionStage<List<Long>> answer = query(reader, ClaimStep.TAIL_READ);
      await().until(() -> gate.heldAnswers() > 0);

      next.replay(id);
      StoredOwner owner = StoredOwner.of(CASSANDRA.session(), keyspace, id);
      gate.releaseAnswers();

      assertThat(get(answer)).containsExactly(1L, 2L, 3L);
      // A node begins further claims only when the earlier ones have ended.
      assertThat(get(query(reader, ClaimStep.LAST_BATCH_READ))).containsExactly(1L, 2L, 3L);
      assertThat(StoredOwner.of(CASSANDRA.session(), keyspace, id)).isEqualTo(owner);
      next.store(id, 4, "4");
    }
  }

  private void cutOffAndQuery(String feed, ClaimStep... steps) throws InterruptedException {
    String settings = "holdfast.journal.feed = " + feed + "\n";
    try (JournalSystem survivor = JournalSystem.start(CASSANDRA, keyspace, settings)) {
      cutOff(survivor, settings, steps);
      Map<ClaimStep, CompletionStage<List<Long>>> answers = new EnumMap<>(ClaimStep.class);
      for (ClaimStep step : steps) {
        answers.put(step, query(survivor, step));
      }
      answers.forEach(
          (step, answer) -> assertThat(get(answer)).as("%s", step).containsExactly(1L, 2L, 3L));
      assertThat(
              StoredOwner.of(CASSANDRA.session(), keyspace, ClaimStep.TAIL_READ.name()).claimed())
          .isEqualTo(feed.equals("off"));
      for (ClaimStep step : steps) {
        assertThat(survivor.replay(step.name()).texts()).containsExactly("1", "2", "3");
        survivor.store(step.name(), 4, "4");
      }
    }
  }

  /**
   * The owner has ended in good order, so no sweep looks at its streams. It has no seal, so claims
   * revoke it.
   */
  private void cutOff(JournalSystem survivor, String settings, ClaimStep... steps)
      throws InterruptedException {
    try (JournalSystem owner =
        JournalSystem.start(CASSANDRA, keyspace, settings + TestConfig.ORDERLY_END)) {
      for (ClaimStep step : steps) {
        store(step, survivor, owner);
      }
    }
    for (ClaimStep step : steps) {
      WriterLogs.removeSeal(
          CASSANDRA.session(),
          keyspace,
          StoredOwner.of(CASSANDRA.session(), keyspace, step.name()).writer());
      claimAndDie(step, settings);
    }
  }

  /** Waits for the tests' settle-timeout, which is a minute. */
  private static CompletionStage<List<Long>> query(JournalSystem reader, ClaimStep step) {
    return PersistenceQuery.get(reader.system())
        .getReadJournalFor(HoldfastReadJournal.class, HoldfastReadJournal.IDENTIFIER)
        .currentEventsByPersistenceId(step.name(), 1, Long.MAX_VALUE)
        .map(EventEnvelope::sequenceNr)
        .runWith(Sink.seq(), reader.system());
  }

  private static void store(ClaimStep step, JournalSystem other, JournalSystem owner) {
    String id = step.name();
    JournalSystem first = step.previous() == ClaimStep.Previous.CREATOR ? owner : other;
    JournalSystem second = step.previous() == ClaimStep.Previous.IDLE_CLAIMER ? other : owner;
    first.store(id, 1, "1");
    second.replay(id);
    second.store(id, 2, "2", "3");
    owner.replay(id);
  }

  private void claimAndDie(ClaimStep step, String settings) throws InterruptedException {
    try (CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
        JournalSystem claimer =
            JournalSystem.start(CASSANDRA, keyspace, settings + gate.settings())) {
      step.arm(gate, step.name(), Side.AFTER);
      claimer.tell(
          new JournalProtocol.ReplayMessages(
              1, 0, 0, step.name(), new TestKit(claimer.system()).getRef()));
      gate.awaitFrozen();
      gate.kill();
    }
  }
}

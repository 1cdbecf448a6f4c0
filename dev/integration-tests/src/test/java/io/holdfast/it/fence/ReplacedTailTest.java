// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.fence;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.journal.JournalSetup;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.CqlGate.Side;
import io.holdfast.it.fixtures.CqlRequest;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Leftovers;
import io.holdfast.it.fixtures.StoredOwner;
import io.holdfast.query.HoldfastReadJournal;
import io.holdfast.test.OwnThread;
import io.holdfast.testkit.CassandraExtension;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A query finds a tail, and a new owner replaces it before the query reads its rows. The epoch does
 * not show this, because a late birth in the stream's row has the same one as the claim.
 */
@Tag("slow")
@Tag("store")
class ReplacedTailTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  private static final String KEYSPACE = CASSANDRA.newKeyspaceName();
  private static final Leftovers LEFTOVERS = new Leftovers(CASSANDRA, KEYSPACE);

  @ParameterizedTest
  @CsvSource({"a, xy", "ab, x"})
  void aQueryEndsWithAWholeBatch(String cleared, String replacing) throws InterruptedException {
    String id = cleared + "-" + replacing;
    Instant created = Instant.now();
    Instant claimed = created.plusMillis(1);
    long epoch = ChronoUnit.MICROS.between(Instant.EPOCH, claimed);
    try (CqlGate ownersGate = CqlGate.start(CASSANDRA.contactPoint());
        CqlGate claimersGate = CqlGate.start(CASSANDRA.contactPoint());
        CqlGate readersGate = CqlGate.start(CASSANDRA.contactPoint());
        JournalSystem owner = start(ownersGate, InstantSource.fixed(created));
        JournalSystem claimer = start(claimersGate, InstantSource.fixed(claimed));
        JournalSystem reader = start(readersGate, InstantSource.system())) {
      owner.store(id, 1, "first");
      ClaimStep.FIRST_CLAIM.arm(claimersGate, id, Side.BEFORE);
      ownersGate.freezeAt(CqlRequest.EVENT_WRITE.of(id), 1, Side.BEFORE);
      Supplier<JournalSystem.Written> late =
          owner.send(JournalSystem.atomic(id, 2, cleared.split("")));
      ownersGate.awaitFrozen();
      CompletionStage<JournalSystem.Replayed> claim = OwnThread.supply(() -> claimer.replay(id));
      claimersGate.awaitFrozen();
      ownersGate.thaw();
      assertThat(late.get().stored()).isEmpty();
      ownersGate.kill();
      LEFTOVERS.addBirth(id, epoch);

      readersGate.freezeAt(CqlRequest.LAST_BATCH_READ.of(id), 1, Side.BEFORE);
      CompletionStage<List<Long>> found = query(reader, id);
      readersGate.awaitFrozen();
      claimersGate.thaw();
      assertThat(get(claim).texts()).containsExactly("first");
      assertThat(StoredOwner.of(CASSANDRA.session(), KEYSPACE, id).epoch()).isEqualTo(epoch);
      claimer.store(id, 2, replacing.split(""));
      readersGate.thaw();

      assertThat(get(found))
          .isEqualTo(LongStream.rangeClosed(1, 1 + replacing.length()).boxed().toList());
    }
  }

  /** A bid that has lost wrote nothing, so the expired log of its writer hides no batch. */
  @Test
  void halfARowThatAClaimHasClearedIsNoDamage() throws InterruptedException {
    String id = "half";
    Instant claimed = Instant.now();
    long epoch = ChronoUnit.MICROS.between(Instant.EPOCH, claimed);
    try (CqlGate claimersGate = CqlGate.start(CASSANDRA.contactPoint());
        CqlGate readersGate = CqlGate.start(CASSANDRA.contactPoint());
        JournalSystem claimer = start(claimersGate, InstantSource.fixed(claimed));
        JournalSystem reader = start(readersGate, InstantSource.system())) {
      claimer.store("other", 1, "first");
      LEFTOVERS.addBirth(id, epoch - 2);
      ClaimStep.FIRST_CLAIM.arm(claimersGate, id, Side.BEFORE);
      CompletionStage<JournalSystem.Replayed> claim = OwnThread.supply(() -> claimer.replay(id));
      claimersGate.awaitFrozen();
      LEFTOVERS.addHalfARow(id, 1, epoch - 2);
      LEFTOVERS.addBirthWithExpiredLog(id, epoch, new CassandraStorage(reader.system()));

      readersGate.freezeAt(CqlRequest.LAST_BATCH_READ.of(id), 1, Side.BEFORE);
      CompletionStage<List<Long>> found = query(reader, id);
      readersGate.awaitFrozen();
      claimersGate.thaw();
      assertThat(get(claim).texts()).isEmpty();
      assertThat(StoredOwner.of(CASSANDRA.session(), KEYSPACE, id).epoch()).isEqualTo(epoch);
      readersGate.thaw();

      assertThat(get(found)).isEmpty();
    }
  }

  /** With the feed, a sweep could take a stopped clock for a dead writer, and claim the stream. */
  private static JournalSystem start(CqlGate gate, InstantSource clock) {
    String settings = "holdfast.journal.feed = off\n" + gate.settings();
    return JournalSystem.start(CASSANDRA, KEYSPACE, settings, new JournalSetup(clock));
  }

  private static CompletionStage<List<Long>> query(JournalSystem reader, String id) {
    return PersistenceQuery.get(reader.system())
        .getReadJournalFor(HoldfastReadJournal.class, HoldfastReadJournal.IDENTIFIER)
        .currentEventsByPersistenceId(id, 1, Long.MAX_VALUE)
        .map(EventEnvelope::sequenceNr)
        .runWith(Sink.seq(), reader.system());
  }
}

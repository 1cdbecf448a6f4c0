// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.failure;

import static io.holdfast.it.fixtures.JournalSystem.atomic;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.CqlRequest;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.journal.JournalException;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A read or a plain write of a persistent actor times out. All settings have their defaults. */
@Tag("store")
class RetriesTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static CqlGate gate;
  private static JournalSystem actors;

  private final String id = UUID.randomUUID().toString();

  @BeforeAll
  static void start() {
    gate = CqlGate.start(CASSANDRA.contactPoint());
    actors =
        JournalSystem.start(
            CASSANDRA, KEYSPACES.empty(), TestConfig.defaultTimeouts() + gate.contactPoint());
  }

  @AfterAll
  static void stop() {
    actors.close();
    gate.close();
  }

  @ParameterizedTest
  @CsvSource({
    "OWNERSHIP_READ, AFTER",
    "BIRTH, BEFORE",
    "BIRTH, AFTER",
    "EVENT_WRITE, BEFORE",
    "EVENT_WRITE, AFTER",
    "LOG_WRITE, BEFORE",
    "LOG_WRITE, AFTER",
    "FENCE_READ, AFTER"
  })
  void oneTimeoutCostsNoWrite(CqlRequest request, CqlGate.Side side) throws IOException {
    gate.timeOut(request.of(id), side);

    assertThat(actors.replay(id).highestSequenceNr()).isZero();
    actors.store(id, 1, "first");
    actors.store(id, 2, "second");
    gate.passLate();
    actors.store(id, 3, "third");

    assertThat(actors.replay(id).texts()).containsExactly("first", "second", "third");
  }

  @Test
  @Tag("slow")
  void aWriteThatAlwaysTimesOutEndsAsUnknownWithItsCause() {
    AtomicInteger attempts = new AtomicInteger();
    gate.watch(request -> attempts.addAndGet(CqlRequest.EVENT_WRITE.of(id).test(request) ? 1 : 0));
    gate.refuse(CqlRequest.EVENT_WRITE.of(id));
    actors.replay(id);

    assertThat(actors.write(atomic(id, 1, "first")).failure())
        .hasMessageContaining("WriteTimeoutException")
        .isInstanceOfSatisfying(
            JournalException.class,
            failure -> assertThat(failure.outcome()).isEqualTo(JournalException.Outcome.UNKNOWN));
    // The backoff grows to 0.5–1 s, and the retries end after 10 s.
    assertThat(attempts).hasValueBetween(2, 26);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.failure;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.CqlGate.Request;
import io.holdfast.it.fixtures.CqlGate.Side;
import io.holdfast.it.fixtures.CqlRequest;
import io.holdfast.it.fixtures.JournalSystem;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.MasterKey;
import io.holdfast.serialization.RecordedEvent;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A conditional write times out, before or after its effect. No call fails for that. */
class ConditionalWritesTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final Predicate<Request> DECISION = has(".transactions (");
  private static final Predicate<Request> CHANGE = has("SET deleted_to = ");
  private static final Predicate<Request> CHECK = has("SET checked_by = ");
  private static final Queue<Request> REQUESTS = new ConcurrentLinkedQueue<>();

  private static CqlGate gate;
  private static TestCluster cluster;
  private static EventStore store;
  private static JournalSystem actors;

  /** Is not behind the gate. */
  private static JournalSystem other;

  private final String id = UUID.randomUUID().toString();
  private final String second = id + "-second";

  record Noted(String text) {}

  record Told(String person) {}

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    String keyspace = KEYSPACES.empty();
    gate = CqlGate.start(CASSANDRA.contactPoint());
    gate.watch(REQUESTS::add);
    String settings = TestConfig.defaultTimeouts() + gate.contactPoint();
    MasterKey masterKey =
        MasterKey.ofFile(
            Files.writeString(
                folder.resolve("key"), Base64.getEncoder().encodeToString(new byte[32])));
    cluster =
        TestCluster.start(
            CASSANDRA,
            keyspace,
            1,
            settings,
            builder ->
                builder
                    .serializer(JsonEventSerializer.of(Noted.class, Told.class))
                    .encryption(
                        masterKey,
                        (type, payload) ->
                            payload instanceof Told told
                                ? Optional.of(told.person())
                                : Optional.empty()));
    store = cluster.store(0);
    get(store.ready());
    actors = JournalSystem.start(CASSANDRA, keyspace, TestConfig.PURGING + settings);
    other = JournalSystem.start(CASSANDRA, keyspace, "");
  }

  @AfterAll
  static void stop() {
    cluster.close();
    actors.close();
    other.close();
    gate.close();
  }

  private static Predicate<Request> has(String text) {
    return request -> request.cql().contains(text);
  }

  private static long count(Predicate<Request> which) {
    return REQUESTS.stream().filter(which).count();
  }

  private static AppendBatchInput batch(String stream, Object payload) {
    return AppendBatchInput.of(stream, List.of(NewEvent.of(payload)));
  }

  private static List<Object> payloads(String stream) {
    return get(store.readStream(stream)).events().stream()
        .<Object>map(StreamDomainEvent::payload)
        .toList();
  }

  private void assertAppendsToBoth() {
    get(
        store.appendAll(
            AppendToStreams.of(batch(id, new Noted("a")), batch(second, new Noted("b")))));
    assertThat(payloads(id)).containsExactly(new Noted("a"));
    assertThat(payloads(second)).containsExactly(new Noted("b"));
  }

  @ParameterizedTest
  @EnumSource(Side.class)
  void commitsATransaction(Side side) {
    gate.timeOut(DECISION, side);
    assertAppendsToBoth();
  }

  /** If nobody told the streams a decision, they would hold up the next try for 10 s. */
  @Test
  void commitsTheFirstTryOfATransactionThoughTwoRequestsFail() {
    AtomicInteger failures = new AtomicInteger(2);
    gate.refuse(DECISION.and(request -> failures.getAndDecrement() > 0));
    assertAppendsToBoth();
    assertThat(failures).hasValueLessThan(0);
    assertThat(count(CqlRequest.REVOCATION.of(id))).as("claims after an abort").isZero();
  }

  @ParameterizedTest
  @EnumSource(Side.class)
  void checksAStreamForATransaction(Side side) throws IOException {
    get(store.appendBatch(batch(second, new Noted("checked"))));
    for (Predicate<Request> lost : List.of(CqlRequest.FIRST_CLAIM.of(second), CHECK)) {
      gate.timeOut(lost, side);
      get(
          store.appendAll(
              AppendToStreams.of(batch(id, new Noted("a")))
                  .checking(second, ExpectedVersion.streamExists())));
      gate.passLate();
    }
    get(store.appendBatch(batch(second, new Noted("later"))));
    assertThat(payloads(id)).hasSize(2);
    assertThat(payloads(second)).hasSize(2);
  }

  @ParameterizedTest
  @EnumSource(Side.class)
  void claimsAStreamForAnActor(Side side) throws IOException {
    other.store(id, 1, "1");
    int next = 2;
    for (CqlRequest lost : List.of(CqlRequest.FIRST_CLAIM, CqlRequest.OWNERSHIP_UPDATE)) {
      gate.timeOut(lost.of(id), side);
      assertThat(actors.replay(id).events()).hasSize(next - 1);
      assertThat(count(CqlRequest.CONTEST.of(id))).as("one claim each time").isEqualTo(next - 1);
      gate.passLate();
      actors.store(id, next, String.valueOf(next));
      assertThat(other.replay(id).events()).hasSize(next++);
    }
  }

  @ParameterizedTest
  @EnumSource(Side.class)
  void claimsAStreamForAnAppend(Side side) {
    RecordedEvent first = new RecordedEvent(NewEvent.of(new Noted("1")).toEventData(store), 17);
    assertThat(
            other.write(JournalSystem.atomic(List.of(JournalSystem.event(id, 1, first)))).stored())
        .hasSize(1);
    gate.timeOut(CqlRequest.FIRST_CLAIM.of(id), side);
    get(store.appendBatch(batch(id, new Noted("2"))));
    assertThat(get(store.getStreamVersion(id))).isEqualTo(2);
  }

  /** The first attempt of the second deletion comes after the third deletion. */
  @ParameterizedTest
  @EnumSource(Side.class)
  void deletesTheEventsOfAnActorThatGoesOn(Side side) throws IOException {
    actors.store(id, 1, "1", "2", "3", "4");
    gate.timeOut(CqlRequest.FIRST_CLAIM.of(id), side);
    actors.deleteTo(id, 1);
    gate.timeOut(CHANGE, side);
    actors.deleteTo(id, 2);
    assertThat(count(CqlRequest.OWNERSHIP_UPDATE.of(id))).as("new epochs").isEqualTo(1);
    actors.deleteTo(id, 3);
    gate.passLate();
    actors.store(id, 5, "5");
    assertThat(other.replay(id).texts()).containsExactly("4", "5");
  }

  @ParameterizedTest
  @EnumSource(Side.class)
  void makesAndErasesTheKeyOfASubject(Side side) throws IOException {
    gate.timeOut(has(".subject_keys ("), side);
    get(store.appendBatch(batch(id, new Told(id))));
    gate.passLate();
    assertThat(payloads(id)).containsExactly(new Told(id));

    gate.timeOut(has("erased_at = null"), side);
    assertThat(get(store.subjects().erase(id))).isTrue();
    assertThat(payloads(id)).hasSize(1).doesNotContain(new Told(id));
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.erasure;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.eventstore.UnreadableEventException;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.serialization.MasterKey;
import io.holdfast.test.OwnThread;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Two nodes that remember keys for a short time, and the table with the keys. */
@Tag("slow")
@Tag("store")
class ErasureTest extends ErasureContract {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final String SETTINGS = "holdfast.event-store.key-cache-time = 100 ms";

  private String keyspace = "";
  private TestCluster cluster;

  @BeforeAll
  void start() {
    keyspace = KEYSPACES.empty();
    cluster =
        TestCluster.start(
            CASSANDRA, keyspace, 2, SETTINGS, builder -> encrypting(builder, masterKey(1)));
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Override
  List<EventStore> stores() {
    return List.of(cluster.store(0), cluster.store(1));
  }

  @Override
  ActorSystem<?> system() {
    return cluster.node(0).system();
  }

  /** A store that knows no keys yet. */
  private EventStore storeWith(MasterKey masterKey) {
    return encrypting(EventStore.builder(system()), masterKey).start();
  }

  private Row key(String subject) {
    return CASSANDRA
        .session()
        .execute("SELECT * FROM %s.subject_keys WHERE subject = ?".formatted(keyspace), subject)
        .one();
  }

  @Test
  @Tag("essential")
  void storesNothingThatCanBeReadWithoutTheKey() {
    String stream = newStream();
    append(stream, new Told(ann, "a secret"));
    Row event =
        CASSANDRA
            .session()
            .execute(
                "SELECT content_type, json, payload FROM %s.events WHERE persistence_id = ? AND partition_nr = 0"
                    .formatted(keyspace),
                stream)
            .one();
    assertThat(event.getString("content_type"))
        .isEqualTo(
            "application/vnd.holdfast.aes-siv; key=\"subject:%s\"; content=\"application/json\""
                .formatted(ann));
    assertThat(event.getString("json")).isNull();
    ByteBuffer encrypted = key(ann).getByteBuffer("encrypted_key");
    assertThat(encrypted.remaining()).isEqualTo(12 + 32 + 16);

    erase(ann);
    assertThat(key(ann).getByteBuffer("encrypted_key").remaining()).isZero();
    assertThat(key(ann).isNull("created_at")).isFalse();
    assertThat(key(ann).isNull("erased_at")).isFalse();
  }

  @Test
  void completesStagesOnThreadsOfTheActorSystem() {
    String stream = newStream();
    EventStore store = store();
    EventStore hasty = store.withTimeout(Duration.ofMillis(1));
    List<Supplier<CompletionStage<?>>> calls =
        List.of(
            store::ready,
            () -> store.append(AppendEventInput.of(stream, new Told(ann, "a secret"))),
            () -> store.readStream(stream),
            () -> store.saveSnapshot(new StreamSnapshot<>(stream, "texts", 1, 1, 1, new Texts(""))),
            () -> store.findOffset(FeedOffset.since(Instant.EPOCH)),
            () -> store.subjects().erase(ann),
            () -> hasty.append(AppendEventInput.of(newStream(), new Counted(1))),
            () -> hasty.getStreamVersion(newStream()));
    List<Thread> threads =
        calls.stream()
            .map(call -> get(call.get().handle((result, failure) -> Thread.currentThread())))
            .toList();
    // A callback of a stage that is complete already runs on the caller's thread.
    assertThat(threads)
        .filteredOn(thread -> !thread.equals(Thread.currentThread()))
        .isNotEmpty()
        .allSatisfy(thread ->
            assertThat(thread.getName()).startsWith(system().name() + "-pekko.actor.default-"));
  }

  @Test
  void makesOneKeyWhenNodesBeginAtTheSameTime() {
    List<String> streams = new ArrayList<>();
    List<CompletionStage<?>> appends = new ArrayList<>();
    for (int i = 0; i < 15; i++) {
      String person = ann + i;
      for (EventStore store : stores()) {
        String stream = newStream();
        streams.add(stream);
        appends.add(store.append(AppendEventInput.of(stream, new Told(person, "hello"))));
      }
    }
    appends.forEach(append -> get(append));
    EventStore another = storeWith(masterKey(1));
    for (String stream : streams) {
      assertThat(payloads(another, stream))
          .singleElement()
          .isInstanceOfSatisfying(Told.class, told -> assertThat(told.text()).isEqualTo("hello"));
    }
  }

  /** An append that succeeds on a node that does not know of the erasure is erased, too. */
  @Test
  @Tag("essential")
  void leavesNothingReadableOfAppendsDuringAnErasure() {
    String stream = newStream();
    append(stream, new Told(ann, "0"));
    CompletableFuture<Integer> appended =
        OwnThread.supply(() -> {
          int events = 1;
          while (get(cluster.store(1).tryAppend(batch(stream, new Told(ann, "more"))))
              instanceof AppendOutcome.Appended) {
            events++;
          }
          return events;
        });
    await().until(() -> get(store().getStreamVersion(stream)) > 3);
    assertThat(get(store().subjects().erase(ann))).isTrue();
    int events = get(appended);
    assertThat(get(storeWith(masterKey(1)).readStream(stream)).events())
        .hasSize(events)
        .extracting(event -> (Object) event.payload())
        .containsOnly(new ErasedPayload(ann));
  }

  @Test
  void distinguishesAWrongMasterKeyFromAnErasure() {
    String stream = newStream();
    append(stream, new Told(ann, "a"), new Counted(1));
    EventStore wrong = storeWith(masterKey(2));
    assertThat(failure(wrong.ready(), UnavailableException.class))
        .hasMessageContainingAll("not ready", "the master key is not the one");
    assertThat(failure(wrong.readStream(stream), UnavailableException.class))
        .hasMessageContainingAll(ann, "the master key is not the one");
    // A new key would be of no use to other nodes.
    assertThat(
            failure(
                wrong.append(AppendEventInput.of(stream, new Told(bob, "b"))),
                UnavailableException.class))
        .hasMessageContaining("the master key is not the one");
    assertThat(key(bob)).isNull();
    get(wrong.append(AppendEventInput.of(stream, new Counted(2))));
    get(store().ready());
    assertThat(payloads(store(), stream))
        .containsExactly(new Told(ann, "a"), new Counted(1), new Counted(2));
  }

  @Test
  void subscriptionsWaitForTheRightMasterKey() {
    String category = "w" + UUID.randomUUID().toString().replace("-", "");
    append(category + "|1", new Told(ann, "a"));
    DurableSubscription waiting =
        DurableSubscription.named(category)
            .keepsNoPersonalData()
            .onFailure(FailurePolicy.parkEvent())
            .filter(FeedFilter.all().entityType(category))
            .start(storeWith(masterKey(2)), event -> CompletableFuture.completedFuture(null));
    await().until(() -> lastError(category).contains("the master key is not the one"));
    assertThat(get(waiting.parked())).isEmpty();
  }

  @Test
  void sourcesThatDoNotEndWaitForAKeyThatCannotBeRead() {
    try (CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
        TestCluster own =
            TestCluster.start(
                CASSANDRA,
                KEYSPACES.empty(),
                1,
                gate.settings(),
                builder -> encrypting(builder, masterKey(1)))) {
      ActorSystem<?> system = own.node(0).system();
      String stream = newStream();
      Entry[] entries = {new Counted(1), new Told(ann, "a"), new Told(bob, "b"), new Counted(2)};
      get(own.store(0).appendBatch(batch(stream, entries)));

      EventStore one = encrypting(EventStore.builder(system), masterKey(1)).start();
      gate.timeOut(ErasureTest::isKeyRead, CqlGate.Side.BEFORE);
      assertThat(
              get(
                  one.subscribeToStream(stream, 1)
                      .map(event -> (Object) event.payload())
                      .take(entries.length)
                      .runWith(Sink.seq(), system)))
          .containsExactly((Object[]) entries);

      EventStore other = encrypting(EventStore.builder(system), masterKey(1)).start();
      gate.timeOut(ErasureTest::isKeyRead, CqlGate.Side.BEFORE);
      assertThat(
              get(
                  other
                      .subscribeAll(FeedFilter.all(), FeedOffset.beginning())
                      .map(item -> (Object) item.event().payload())
                      .take(entries.length)
                      .runWith(Sink.seq(), system)))
          .containsExactly((Object[]) entries);
    }
  }

  private static boolean isKeyRead(CqlGate.Request request) {
    return request.cql().startsWith("SELECT") && request.cql().contains(".subject_keys");
  }

  private String lastError(String subscription) {
    Row instance =
        CASSANDRA
            .session()
            .execute(
                "SELECT error FROM %s.subscription_instances WHERE name = ? AND instance = 0"
                    .formatted(keyspace),
                subscription)
            .one();
    return instance == null ? "" : String.valueOf(instance.getString("error"));
  }

  @Test
  void distinguishesALostKeyFromAnErasure() {
    String stream = newStream();
    append(stream, new Told(ann, "a"));
    CASSANDRA
        .session()
        .execute("DELETE FROM %s.subject_keys WHERE subject = ?".formatted(keyspace), ann);
    assertThat(failure(storeWith(masterKey(1)).readStream(stream), UnreadableEventException.class))
        .hasMessageContainingAll(ann, "was not erased and has no key");
  }

  @Test
  void readsAndErasesNothingWithoutEncryption() {
    String stream = newStream();
    append(stream, new Told(ann, "a"));
    EventStore plain = EventStore.of(system(), Entry.class);
    assertThat(failure(plain.readStream(stream), UnreadableEventException.class))
        .hasMessageContaining("application/vnd.holdfast.aes-siv; key=\"subject:" + ann);
    assertThatIllegalStateException()
        .isThrownBy(plain::subjects)
        .withMessageContaining("EventStoreBuilder.encryption");
  }

  /** Keys are replaced in a keyspace of their own, since all its nodes must know the new one. */
  @Test
  @Tag("essential")
  void replacesTheMasterKey() {
    try (TestCluster own =
        TestCluster.start(
            CASSANDRA,
            KEYSPACES.empty(),
            1,
            SETTINGS,
            builder -> encrypting(builder, masterKey(1)))) {
      ActorSystem<?> system = own.node(0).system();
      String stream = newStream();
      get(own.store(0).appendBatch(batch(stream, new Told(ann, "a"), new Told(bob, "b"))));
      get(own.store(0).subjects().erase(bob));

      EventStore both = encrypting(EventStore.builder(system), masterKey(2, 1)).start();
      // One more is there to check the master key.
      assertThat(get(both.subjects().reencryptKeys())).isEqualTo(2);
      EventStore next = encrypting(EventStore.builder(system), masterKey(2)).start();
      get(next.ready());
      assertThat(get(next.readStream(stream)).events())
          .extracting(StreamDomainEvent::payload)
          .isEqualTo(List.of(new Told(ann, "a"), new ErasedPayload(bob)));
      EventStore former = encrypting(EventStore.builder(system), masterKey(1)).start();
      failure(former.readStream(stream), UnavailableException.class);
    }
  }

  @Test
  void makesNoKeyWithAMasterKeyThatWasReplaced() throws IOException {
    try (CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
        TestCluster own =
            TestCluster.start(
                CASSANDRA,
                KEYSPACES.empty(),
                1,
                gate.settings(),
                builder -> encrypting(builder, masterKey(1)))) {
      ActorSystem<?> system = own.node(0).system();
      EventStore former = own.store(0);
      EventStore both = encrypting(EventStore.builder(system), masterKey(2, 1)).start();
      EventStore next = encrypting(EventStore.builder(system), masterKey(2)).start();
      get(former.ready());

      // Two keys are being made: one waits for the master key, one for Cassandra's answer.
      CompletableFuture<Void> replaced = new CompletableFuture<>();
      EventStore slow = encrypting(EventStore.builder(system), encryptingAfter(replaced)).start();
      get(slow.ready());
      CompletionStage<?> early = tell(slow, "early");
      gate.holdAnswers(request -> request.cql().matches("INSERT INTO \\S+subject_keys.*"));
      CompletionStage<?> held = tell(former, "held");
      await().until(() -> gate.heldAnswers() == 1);
      get(both.subjects().reencryptKeys());
      replaced.complete(null);
      gate.releaseAnswers();

      for (CompletionStage<?> call : List.of(early, held, tell(former, "late"), former.ready())) {
        assertThat(failure(call, UnavailableException.class))
            .hasMessageContaining("the master key is not the one");
      }
      failure(former.subjects().reencryptKeys(), UnknownOutcomeException.class);
      for (String person : List.of("early", "held", "late")) {
        get(tell(next, person));
      }

      // This store opens all keys, and still encrypts with the former master key.
      EventStore behind = encrypting(EventStore.builder(system), masterKey(1, 2)).start();
      get(tell(behind, ann));
      get(tell(behind, bob));
      assertThat(failure(next.readStream("Diary|" + ann), UnavailableException.class))
          .hasMessageContaining("reencryptKeys()");
      assertThat(failure(next.subjects().reencryptKeys(), UnknownOutcomeException.class))
          .hasMessageContainingAll("2 of 6 keys", ann, bob);
      assertThat(get(both.subjects().reencryptKeys())).isEqualTo(6);
      assertThat(payloads(next, "Diary|" + ann)).containsExactly(new Told(ann, "a"));
    }
  }

  private static CompletionStage<?> tell(EventStore store, String person) {
    return store.append(AppendEventInput.of("Diary|" + person, new Told(person, "a")));
  }

  private static MasterKey encryptingAfter(CompletionStage<?> signal) {
    MasterKey former = masterKey(1);
    return new MasterKey() {
      @Override
      public byte[] encrypt(byte[] key, byte[] subject) throws Exception {
        get(signal);
        return former.encrypt(key, subject);
      }

      @Override
      public byte[] decrypt(byte[] encrypted, byte[] subject) throws Exception {
        return former.decrypt(encrypted, subject);
      }
    };
  }

  /** Only a write replaces the key in {@code system.paxos} of a replica that missed the erasure. */
  @Test
  void writesARepeatedErasureAgain() {
    erase(ann);
    String select =
        "SELECT writetime(encrypted_key), erased_at FROM %s.subject_keys WHERE subject = ?"
            .formatted(keyspace);
    Row first = CASSANDRA.session().execute(select, ann).one();
    assertThat(get(store().subjects().erase(ann))).isTrue();
    Row second = CASSANDRA.session().execute(select, ann).one();
    assertThat(second.getLong(0)).isGreaterThan(first.getLong(0));
    assertThat(second.getInstant(1)).isEqualTo(first.getInstant(1));
  }
}

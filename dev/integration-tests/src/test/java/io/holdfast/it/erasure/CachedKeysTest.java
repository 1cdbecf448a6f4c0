// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.erasure;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StateSnapshots;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.internal.cassandra.SubjectKeyStorage;
import io.holdfast.internal.reserved.ReservedSubjects;
import io.holdfast.internal.serialization.StoredKey;
import io.holdfast.it.erasure.ErasureGuideTest.BookingEvent;
import io.holdfast.it.erasure.ErasureGuideTest.Guests;
import io.holdfast.it.erasure.ErasureGuideTest.Paid;
import io.holdfast.it.erasure.ErasureGuideTest.Placed;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.Wrapper;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.MasterKey;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** How long keys and states are used, and how often the master key is called for them. */
@Tag("slow")
@Tag("store")
class CachedKeysTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final int VISITORS = Integer.getInteger("holdfast.test.visitors", 60);
  private static final String SHORT = "300 ms";
  private static final String LONG = "1 h";
  private static final Placed ANN = new Placed("ann", "Ann Lee", "101");

  private final CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
  private final AtomicInteger decryptions = new AtomicInteger();
  private final AtomicInteger folds = new AtomicInteger();
  private volatile boolean isKeyServiceDown;
  private TestCluster cluster;

  private final class KeyService implements MasterKey {
    @Override
    public byte[] encrypt(byte[] key, byte[] subject) {
      return key;
    }

    @Override
    public byte[] decrypt(byte[] encrypted, byte[] subject) throws IOException {
      if (isKeyServiceDown) {
        throw new IOException("the key service is down");
      }
      decryptions.incrementAndGet();
      return encrypted;
    }
  }

  /** The state is Ann's name. The command "copy" stores it again. */
  private class Concert implements StreamDecider<String, String, BookingEvent> {
    @Override
    public String initialState() {
      return "";
    }

    @Override
    public StatePolicy<String> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<BookingEvent> decide(String command, String name) {
      return List.of(command.equals("copy") ? new Placed("ann", name, "102") : new Paid(1));
    }

    @Override
    public String evolve(String name, BookingEvent event) {
      if (event instanceof Placed placed && placed.guestId().equals("ann")) {
        folds.incrementAndGet();
        return stateHasPersonalData() ? placed.guestName() : placed.room();
      }
      return name;
    }
  }

  /** Ann comes last, after other visitors. */
  private EventStore start(String keyCacheTime, int visitors) {
    String settings = gate.settings() + "\nholdfast.event-store.key-cache-time = " + keyCacheTime;
    cluster = TestCluster.start(CASSANDRA, KEYSPACES.empty(), 1, settings);
    EventStore store = newStore();
    for (int i = 0; i < visitors; i++) {
      get(concerts(store).append("1", new Placed("visitor-" + i, "Bob", "1")));
    }
    get(concerts(store).append("1", ANN));
    return store;
  }

  @AfterEach
  void stop() {
    cluster.close();
    gate.close();
  }

  private ActorSystem<?> system() {
    return cluster.node(0).system();
  }

  private EventStore newStore() {
    return EventStore.builder(system())
        .serializer(
            JsonEventSerializer.lossless()
                .register(BookingEvent.class)
                .register("State", String.class)
                .build())
        .encryption(new KeyService(), (type, payload) -> Guests.subjectOf(payload))
        .redaction((type, payload) -> Guests.withoutName(payload))
        .start();
  }

  private static TypedStreams<BookingEvent> concerts(EventStore store) {
    return store.streams("Concert", BookingEvent.class);
  }

  private CommandService<String, String, BookingEvent> loaded(EventStore store) {
    var service = CommandService.of(concerts(store), new Concert());
    assertThat(get(service.load("1")).state()).isEqualTo(ANN.guestName());
    return service;
  }

  private static boolean readsKey(CqlGate.Request request, String subject) {
    return request.cql().matches("SELECT .*subject_keys .*") && request.mentions(subject);
  }

  private AtomicInteger readsOfAnnsKey() {
    AtomicInteger reads = new AtomicInteger();
    gate.watch(request -> reads.addAndGet(readsKey(request, "ann") ? 1 : 0));
    return reads;
  }

  @Test
  void foldsAStreamOfManySubjectsOnceButNeedsTheRowsOfTheirKeys() {
    EventStore store = start(SHORT, VISITORS);
    var service = loaded(store);
    get(store.subjects().erase("a stranger"));
    decryptions.set(0);

    gate.refuse(request -> readsKey(request, "ann"));
    await()
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> failure(service.handle("1", "pay"), UnavailableException.class));
    gate.refuse(request -> false);
    get(service.handle("1", "pay"));

    assertThat(folds).hasValue(1);
    assertThat(decryptions).hasValue(0);
  }

  @Test
  void decryptsNoKeyAgainWhileTheMasterKeyWorks() {
    var concerts = concerts(start(SHORT, VISITORS));
    get(concerts.read("1"));
    AtomicInteger reads = readsOfAnnsKey();
    decryptions.set(0);

    await().until(() -> get(concerts.read("1")), read -> reads.get() > 1);
    assertThat(decryptions).hasValueLessThan(VISITORS);

    isKeyServiceDown = true;
    await().untilAsserted(() -> failure(concerts.read("1"), UnavailableException.class));
    isKeyServiceDown = false;
    get(concerts.read("1"));
  }

  @ParameterizedTest
  @EnumSource(names = {"PROXY", "SHARING"})
  @Tag("essential")
  void theNextCommandSeesAnErasureOfItsStore(Wrapper wrapper) {
    EventStore store = start(LONG, 3);
    var services = List.of(loaded(store), loaded(wrapper.around(store)));

    get(store.subjects().erase("ann"));

    services.forEach(service -> assertThat(get(service.handle("1", "copy")).state()).isEmpty());
  }

  @Test
  void theLogEndsTheKeyAndTheStateOfAnotherStore() {
    var service = loaded(start(LONG, 3));

    get(newStore().subjects().erase("ann"));

    await().until(() -> get(service.handle("1", "pay")).state().isEmpty());
  }

  /** Early releases only destroy the key. */
  @Test
  void noticesAnErasureThatIsNotLogged() {
    var service = loaded(start(SHORT, 3));

    get(new SubjectKeyStorage(system(), "holdfast").erase("ann"));

    await().until(() -> get(service.handle("1", "copy")).state().isEmpty());
  }

  @Test
  void noticesAnErasureAlthoughTheLogIsUnreadable() {
    var service = loaded(start(SHORT, 3));
    SubjectKeyStorage rows = new SubjectKeyStorage(system(), "holdfast");
    get(
        rows.overwrite(
            new StoredKey(
                ReservedSubjects.LAST_ERASURE, ByteString.fromString("?"), null, Instant.EPOCH)));

    failure(newStore().subjects().erase("ann"), UnknownOutcomeException.class);

    await()
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> get(service.handle("1", "pay")).state().isEmpty());
  }

  @Test
  void aStateWithoutPersonalDataGetsSnapshotsAndOutlastsErasures() {
    EventStore store = start(LONG, 3);
    Concert rooms =
        new Concert() {
          @Override
          public boolean stateHasPersonalData() {
            return false;
          }
        };
    var service =
        CommandService.of(concerts(store), rooms)
            .withSnapshots(StateSnapshots.of("rooms", 1, String.class).withInterval(4));
    get(service.load("1"));
    var stream = get(store.getStreamInfo("Concert|1"));
    await().until(() -> get(store.readSnapshot(stream, "rooms.whole", 1)).isPresent());

    get(store.subjects().erase("ann"));
    decryptions.set(0);

    assertThat(get(service.handle("1", "pay")).state()).isEqualTo("101");
    assertThat(get(service.withCachedStates(1).withStore(newStore()).load("1")).state())
        .isEqualTo("101");
    assertThat(folds).hasValue(1);
    assertThat(decryptions).hasValue(0);
  }

  @Test
  void findsTheEventsOfASubjectWithOneCallOfTheMasterKey() {
    get(concerts(start(LONG, VISITORS)).append("2", ANN, new Paid(1), ANN));
    decryptions.set(0);

    var events = get(newStore().subjects().events("ann").runWith(Sink.seq(), system()));

    assertThat(events).hasSize(3).allMatch(event -> event.payload().equals(ANN));
    assertThat(decryptions).hasValue(1);
  }
}

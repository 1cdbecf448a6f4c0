// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.wrapping;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.EventStoreBuilder;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnreadableEventException;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Commands;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StateSnapshots;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.tracing.TracingEventStore;
import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.entity.EventStoreSettings;
import io.holdfast.internal.entity.Streams;
import io.holdfast.internal.eventstore.Destination;
import io.holdfast.internal.eventstore.StoreBuilder;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TenantStore;
import io.holdfast.it.fixtures.TenantStore.Count;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.Wrapper;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.MasterKey;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.testkit.InMemoryEventStore;
import io.opentelemetry.api.OpenTelemetry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Commands of several callers to one stream, and commands through wrappers of the store. */
@Tag("store")
class WrappedCommandsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  /** Personal data, unless the person is empty. */
  record Told(String person) {}

  private static final Told HOLD = new Told("hold");
  private static final Told PUBLIC = new Told("");
  private static final Told PERSONAL = new Told("ann");
  private static final EventMetadata USER = EventMetadata.empty().withUserId("user");
  private static final EventSerializer JSON = JsonEventSerializer.of(Told.class, Count.class);
  private static final StateSnapshots<Count> EVERY_SECOND =
      StateSnapshots.of("count", 1, Count.class).withInterval(2);

  private static TestCluster cluster;

  private final String stream = "Diary|" + UUID.randomUUID();
  private final String other = stream + "b";
  private final EventStore plain = builder().start();
  private final EventStore encrypting =
      builder()
          .encryption(
              new KeyService(),
              (type, payload) ->
                  payload instanceof Told told && !told.equals(PUBLIC)
                      ? Optional.of(told.person())
                      : Optional.empty())
          .start();
  private final CompletableFuture<Void> isHeld = new CompletableFuture<>();
  private final CompletableFuture<Void> goOn = new CompletableFuture<>();

  /** Fails for one subject. */
  private static final class KeyService implements MasterKey {
    @Override
    public byte[] encrypt(byte[] key, byte[] subject) {
      if (new String(subject, UTF_8).contains("keyless")) {
        throw new IllegalStateException("no key for this subject");
      }
      return key.clone();
    }

    @Override
    public byte[] decrypt(byte[] encrypted, byte[] subject) {
      return encrypted.clone();
    }
  }

  /** Each command but {@link #HOLD} is an event. */
  private final class Diary implements StreamDecider<Told, Count, Told> {
    @Override
    public Count initialState() {
      return new Count(0);
    }

    @Override
    public StatePolicy<Count> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<Told> decide(Told command, Count state) {
      if (command.equals(HOLD)) {
        isHeld.complete(null);
        get(goOn);
        return List.of();
      }
      return List.of(command);
    }

    @Override
    public Count evolve(Count state, Told event) {
      return new Count(state.events() + 1);
    }

    @Override
    public Count evolveErased(Count state, String type) {
      return state;
    }
  }

  @BeforeAll
  static void start() {
    cluster = TestCluster.start(CASSANDRA, KEYSPACES.empty(), 1, "");
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static EventStoreBuilder builder() {
    return EventStore.builder(cluster.node(0).system()).serializer(JSON);
  }

  private CommandService<Told, Count, Told> service(EventStore store) {
    return CommandService.of(store, new Diary(), Told.class);
  }

  /** Lets six commands wait together. Only the third one, which the caller sends, may fail. */
  private void failsAlone(
      CommandService<Told, Count, Told> service,
      Supplier<CompletionStage<?>> third,
      Class<? extends Throwable> expected) {
    new Thread(() -> service.handle(stream, HOLD)).start();
    get(isHeld);
    List<CompletionStage<?>> commands = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      commands.add(i == 2 ? third.get() : service.handle(stream, PERSONAL, USER));
    }
    goOn.complete(null);
    failure(commands.remove(2), expected);
    commands.forEach(command -> get(command));
  }

  private static void requireUser(AppendBatchInput batch) {
    if (batch.events().stream().anyMatch(event -> event.metadata().userId() == null)) {
      throw new SecurityException("an event has no user");
    }
  }

  @ParameterizedTest
  @EnumSource(Wrapper.class)
  void aWrapperRefusesOnlyTheCommandAtFault(Wrapper wrapper) {
    var service = service(wrapper.around(plain, WrappedCommandsTest::requireUser));
    failsAlone(service, () -> service.handle(stream, PUBLIC), SecurityException.class);
    assertThat(get(plain.getStreamVersion(stream))).isEqualTo(5);
  }

  @Test
  void aFailureAfterASharedAppendReachesOnlyItsCommand() {
    var service =
        service(
            new Wrapper.Checking(plain, batch -> {}, true) {
              @Override
              public CompletionStage<AppendAllOutcome> onAppend(
                  AppendToStreams input, Append next) {
                return next.send(input)
                    .whenComplete((done, failure) -> requireUser(input.batches().get(0)));
              }
            });
    failsAlone(service, () -> service.handle(stream, PUBLIC), SecurityException.class);
    var events = get(plain.readStream(stream)).events();
    assertThat(events).hasSize(6).allMatch(event -> event.timestamp() == events.get(0).timestamp());
  }

  @Test
  void aTracingStoreSharesNoAppendThroughAnotherWrapper() {
    EventStore checking = Wrapper.PROXY.around(plain, WrappedCommandsTest::requireUser);
    var service = service(TracingEventStore.of(checking, OpenTelemetry.noop()));
    failsAlone(service, () -> service.handle(stream, PUBLIC), SecurityException.class);
  }

  /** Its commands take one and a half timeouts in all, and the last append never ends. */
  @Test
  @Tag("slow")
  void aBurstThroughAWrapperWaitsUntilItStandsStill() {
    var config =
        ConfigFactory.parseString("holdfast.event-store.append-timeout = 3 s")
            .withFallback(ConfigFactory.load());
    EventStore store = InMemoryEventStore.builder(config).serializer(JSON).start();
    AtomicInteger appends = new AtomicInteger();
    var service =
        service(
            new Wrapper.Checking(store, batch -> {}, false) {
              @Override
              public CompletionStage<AppendAllOutcome> onAppend(
                  AppendToStreams input, Append next) {
                return appends.incrementAndGet() > 90
                    ? new CompletableFuture<>()
                    : Stages.after(Duration.ofMillis(50)).thenCompose(later -> next.send(input));
              }
            });
    var commands = IntStream.range(0, 92).mapToObj(i -> service.handle(stream, PUBLIC)).toList();
    assertThat(get(commands.get(89)).version()).isEqualTo(90);
    assertThat(failure(commands.get(91), UnavailableException.class))
        .hasMessageContaining("3,000 ms");
  }

  @Test
  void aMissingKeyFailsOnlyTheCommandOfItsSubject() {
    var service = service(encrypting);
    failsAlone(
        service, () -> service.handle(stream, new Told("keyless")), UnavailableException.class);
    assertThat(get(plain.getStreamVersion(stream))).isEqualTo(5);
  }

  @Test
  void anUnreadableEventBeforeASnapshotFailsOnlyTheCommandThatLooksForItsId() {
    EventStore untyped = EventStore.of(cluster.node(0).system());
    get(untyped.append(AppendEventInput.of(stream, "Told", List.of(1))));
    get(plain.saveSnapshot(new StreamSnapshot<>(stream, "count", 1, 1, 1, new Count(1), null)));
    var service =
        service(plain).withSnapshots(StateSnapshots.of("count", 1, Count.class).withInterval(1));
    failsAlone(
        service, () -> service.handleOnce(stream, "id", PUBLIC), UnreadableEventException.class);
    assertThat(get(plain.getStreamVersion(stream))).isEqualTo(6);
  }

  /** The writer has the first stream, and the owner has the one that gets the event. */
  private CompletionStage<?> transaction(EventStore writer, EventStore owner, Told event) {
    var owning = service(owner);
    return service(writer).stream(other)
        .and(owning.stream(stream), (first, second) -> second)
        .command(state -> List.of(owning.events(stream, List.of(event))))
        .commit();
  }

  @ParameterizedTest
  @EnumSource(Wrapper.class)
  void aTransactionStoresNoPersonalDataInClear(Wrapper wrapper) {
    for (EventStore writer : List.of(plain, wrapper.around(plain))) {
      for (EventStore owner : List.of(encrypting, wrapper.around(encrypting))) {
        assertThatIllegalArgumentException()
            .isThrownBy(() -> transaction(writer, owner, PERSONAL))
            .withMessageContaining("another EventStore");
      }
    }
    assertThat(get(plain.getStreamVersion(stream))).isZero();
  }

  @ParameterizedTest
  @EnumSource(Wrapper.class)
  void wrappersOfOneStoreFormATransaction(Wrapper wrapper) {
    get(transaction(wrapper.around(plain), wrapper.around(plain), PUBLIC));
    get(transaction(wrapper.around(encrypting), wrapper.around(encrypting), PERSONAL));
    get(
        service(encrypting)
            .command(other, PUBLIC)
            .and(service(wrapper.around(encrypting)).command(stream, PERSONAL))
            .commit());
    assertThat(get(encrypting.readStream(stream)).events())
        .map(event -> String.valueOf(event.subject()))
        .containsExactly("null", "ann", "ann");
  }

  @ParameterizedTest
  @EnumSource(Wrapper.class)
  void commandsToTwoStoresFormNoTransaction(Wrapper wrapper) {
    Commands first = service(wrapper.around(plain)).command(other, PUBLIC);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> first.and(service(wrapper.around(encrypting)).command(stream, PUBLIC)))
        .withMessageContaining("the same store");
  }

  private CommandService<Told, Count, Told> withSnapshots(EventStore store) {
    return service(store).withSnapshots(EVERY_SECOND);
  }

  private Optional<StreamSnapshot<?>> tenantsSnapshot() {
    var info = get(encrypting.getStreamInfo(TenantStore.PREFIX + stream));
    return get(encrypting.readSnapshot(info, "count.whole", 1))
        .or(() -> get(encrypting.readSnapshot(info, "count", 1)));
  }

  private StreamSnapshot<?> awaitSnapshot(long version) {
    return await()
        .until(
            this::tenantsSnapshot, found -> found.isPresent() && found.get().version() == version)
        .orElseThrow();
  }

  private void tell(CommandService<Told, Count, Told> service, Told... events) {
    for (Told event : events) {
      get(service.handle(stream, event));
    }
  }

  @ParameterizedTest
  @EnumSource(TenantStore.Loss.class)
  void aSnapshotIsEncryptedAlthoughAWrapperDropsSubjects(TenantStore.Loss loss) {
    EventStore tenant = new TenantStore(encrypting, loss);
    tell(withSnapshots(tenant), PERSONAL, PUBLIC);
    assertThat(awaitSnapshot(2).subject()).as("from an append").isEqualTo("ann");
    tell(withSnapshots(tenant), PUBLIC, PUBLIC);
    assertThat(awaitSnapshot(4).subject()).as("from a snapshot").isEqualTo("ann");
  }

  @Test
  void aSnapshotHasTheSubjectOfAnEventFromAServiceWithoutSnapshots() {
    var service = service(new TenantStore(encrypting, TenantStore.Loss.EVENTS));
    tell(service, PERSONAL);
    tell(service.withSnapshots(EVERY_SECOND), PUBLIC);
    assertThat(awaitSnapshot(2).subject()).isEqualTo("ann");
  }

  @Test
  void aSnapshotDoesNotGetTheSubjectOfAnotherOneInFlight() {
    EventStore holding =
        new Wrapper.Checking(encrypting, batch -> {}, /* shares= */ false) {
          @Override
          public CompletionStage<Void> saveSnapshot(StreamSnapshot<?> snapshot) {
            isHeld.complete(null);
            return goOn;
          }
        };
    tell(withSnapshots(holding), PERSONAL, PUBLIC);
    get(isHeld);

    var service = withSnapshots(Wrapper.FORWARDING.around(encrypting));
    get(service.handle(TenantStore.PREFIX + stream, PUBLIC));
    get(service.handle(TenantStore.PREFIX + stream, PUBLIC));

    assertThat(awaitSnapshot(2).subject()).isNull();
    goOn.complete(null);
  }

  @Test
  void aSnapshotWithoutPersonalDataGetsNoSubject() {
    EventStore tenant = new TenantStore(encrypting, TenantStore.Loss.EVENTS);
    tell(service(tenant), new Told(other));
    get(encrypting.subjects().erase(other));
    tell(withSnapshots(tenant), PUBLIC);
    assertThat(awaitSnapshot(2).subject()).isNull();
  }

  @Test
  void aSubscriptionHearsOfErasuresThroughWrappedSubjects() {
    EventStore tenant = new TenantStore(encrypting, TenantStore.Loss.SAVES);
    tell(service(tenant), new Told(other));
    List<String> erased = new CopyOnWriteArrayList<>();
    DurableSubscription subscription =
        DurableSubscription.named("erasures")
            .filter(FeedFilter.all().category(TenantStore.PREFIX + "Diary"))
            .instances(1)
            .onErased(subject -> completedFuture(erased.add(subject)))
            .start(tenant, event -> completedFuture(null));
    get(subscription.started());
    get(tenant.subjects().erase(other));
    await().until(() -> erased.contains(other));
    get(subscription.stop());
  }

  @ParameterizedTest
  @EnumSource(Wrapper.class)
  void aBusyServiceAsksForItsTurn(Wrapper wrapper) {
    Streams real = Destination.streamsOf(plain);
    List<Object> locked = new CopyOnWriteArrayList<>();
    Streams watched =
        Wrapper.proxy(
            Streams.class,
            (self, method, arguments) -> {
              if (method.getName().equals("lock")) {
                locked.add(arguments[0]);
              }
              return Wrapper.call(real, method, arguments);
            });
    var settings = EventStoreSettings.of(cluster.node(0).system().settings().config());
    EventStore store = StoreBuilder.over(settings, clock -> watched).serializer(JSON).start();
    var service = service(wrapper.around(store));
    for (int i = 0; i < 9; i++) {
      get(service.handle(stream, PUBLIC));
    }
    assertThat(locked).containsOnly(stream);
  }
}

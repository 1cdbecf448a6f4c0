// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.erasure;

import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.fixtures.TenantStore;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.MasterKey;
import io.holdfast.test.Patience;
import io.holdfast.testkit.InMemoryEventStore;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Test;

/** An erasure also reaches copies of a name that the store cannot see. */
class ErasedCopiesTest {
  record Named(String name) {}

  private static final String STREAM = "Guest|1";
  private static final Named ANN = new Named("Ann Lee");

  private final EventStore store =
      InMemoryEventStore.builder()
          .serializer(JsonEventSerializer.of(Named.class))
          .encryption(new KeyService(), (type, payload) -> Optional.of("ann"))
          .redaction((type, payload) -> Optional.of(new Named("")))
          .start();

  private static final class KeyService implements MasterKey {
    @Override
    public byte[] encrypt(byte[] key, byte[] subject) {
      return key.clone();
    }

    @Override
    public byte[] decrypt(byte[] encrypted, byte[] subject) {
      return encrypted.clone();
    }
  }

  private static final class Guest implements StreamDecider<Named, String, Named> {
    @Override
    public String initialState() {
      return "nobody";
    }

    @Override
    public StatePolicy<String> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<Named> decide(Named command, String name) {
      return List.of(command);
    }

    @Override
    public String evolve(String name, Named event) {
      return event.name();
    }
  }

  private static CommandService<Named, String, Named> withoutSubjects(EventStore inner) {
    EventStore tenant = new TenantStore(inner, TenantStore.Loss.EVENTS);
    return CommandService.of(tenant, new Guest(), Named.class);
  }

  @Test
  void aStateEndsAlthoughAWrapperDropsSubjects() {
    var writer = withoutSubjects(store);
    var reader = withoutSubjects(store);
    get(writer.handle(STREAM, ANN));
    assertThat(get(reader.load(STREAM)).state()).isEqualTo(ANN.name());

    get(store.subjects().erase("ann"));

    assertThat(get(writer.load(STREAM)).state()).isEmpty();
    assertThat(get(reader.load(STREAM)).state()).isEmpty();
  }

  @Test
  void aResetRepeatsAFinishedErasureThatARestoreHasUndone() {
    var config = ConfigFactory.parseString("pekko.actor.provider = local");
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "copies", config);
    try {
      var guests = store.streams("Guest", Named.class);
      get(guests.append("1", ANN));
      Set<String> rows = ConcurrentHashMap.newKeySet();
      DurableSubscription subscription =
          DurableSubscription.named("guests")
              .instances(1)
              .skipEarlierErasures()
              .onErased(subject -> completedFuture(rows.remove(subject)))
              .start(guests, event -> completedFuture(rows.add("ann")));
      get(subscription.awaitCaughtUp(Patience.LIMIT));
      Set<String> backup = Set.copyOf(rows);
      var events = store.readAll(guests.filter(), FeedOffset.beginning());
      FeedOffset atBackup = get(events.runWith(Sink.last(), system)).offset();
      get(store.subjects().erase("ann"));
      get(subscription.awaitCaughtUp(Patience.LIMIT));

      assertThat(rows.addAll(backup)).isTrue();
      get(subscription.reset(atBackup));

      get(subscription.awaitCaughtUp(Patience.LIMIT));
      assertThat(rows).isEmpty();
      get(subscription.stop());
    } finally {
      system.terminate();
      get(system.getWhenTerminated());
    }
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.subscription;

import static io.holdfast.it.fixtures.Stages.get;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.NotSerializableException;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.EventAdapter;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.serialization.AsyncSerializerWithStringManifestCS;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.jspecify.annotations.Nullable;

/** A typed persistent actor that stores the events of one command, and stops. */
final class Cart<E> extends EventSourcedBehavior<Cart.Store<E>, E, Integer> {
  static final String SETTINGS =
      """
      pekko.actor {
        serializers {
          item = "io.holdfast.it.subscription.Cart$ItemSerializer"
          checkout = "io.holdfast.it.subscription.Cart$CheckoutSerializer"
        }
        serialization-bindings {
          "io.holdfast.it.subscription.Cart$ItemAdded" = item
          "io.holdfast.it.subscription.Cart$CheckedOut" = checkout
        }
      }
      """;

  /** The items that cannot be deserialized. */
  static final Set<String> UNKNOWN_ITEMS = ConcurrentHashMap.newKeySet();

  sealed interface CartEvent {}

  record ItemAdded(String item) implements CartEvent {}

  record CheckedOut() implements CartEvent {}

  record Store<E>(List<E> events, CompletableFuture<Long> sequenceNr) {}

  /** Public because Pekko creates it by name. */
  public static final class ItemSerializer extends SerializerWithStringManifest {
    @Override
    public int identifier() {
      return 774_600_901;
    }

    @Override
    public String manifest(Object event) {
      return "added";
    }

    @Override
    public byte[] toBinary(Object event) {
      return ((ItemAdded) event).item().getBytes(UTF_8);
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
      String item = new String(bytes, UTF_8);
      if (UNKNOWN_ITEMS.contains(item)) {
        throw new NotSerializableException("unknown item " + item);
      }
      return new ItemAdded(item);
    }
  }

  /** Answers on another thread, and has no manifest. */
  public static final class CheckoutSerializer extends AsyncSerializerWithStringManifestCS {
    public CheckoutSerializer(ExtendedActorSystem system) {
      super(system);
    }

    @Override
    public int identifier() {
      return 774_600_902;
    }

    @Override
    public String manifest(Object event) {
      return "";
    }

    @Override
    public CompletionStage<byte[]> toBinaryAsyncCS(Object event) {
      return CompletableFuture.supplyAsync(() -> new byte[0]);
    }

    @Override
    public CompletionStage<Object> fromBinaryAsyncCS(byte[] bytes, String manifest) {
      return CompletableFuture.supplyAsync(CheckedOut::new);
    }
  }

  private final ActorContext<Store<E>> context;
  private final @Nullable EventAdapter<E, ?> adapter;

  private Cart(ActorContext<Store<E>> context, String id, @Nullable EventAdapter<E, ?> adapter) {
    super(PersistenceId.ofUniqueId(id));
    this.context = context;
    this.adapter = adapter;
  }

  /** Returns the sequence number of the last event. */
  static long store(ActorSystem<?> system, String id, Object... events) {
    return storeAdapted(system, id, null, List.of(events));
  }

  static <E> long storeAdapted(
      ActorSystem<?> system, String id, @Nullable EventAdapter<E, ?> adapter, List<E> events) {
    Store<E> command = new Store<>(events, new CompletableFuture<>());
    Behavior<Store<E>> cart = Behaviors.setup(context -> new Cart<>(context, id, adapter));
    system.systemActorOf(cart, "cart-" + UUID.randomUUID(), Props.empty()).tell(command);
    return get(command.sequenceNr());
  }

  @Override
  public Integer emptyState() {
    return 0;
  }

  @Override
  public CommandHandler<Store<E>, E, Integer> commandHandler() {
    return (count, store) ->
        Effect()
            .persist(store.events())
            .thenRun(() -> store.sequenceNr().complete(lastSequenceNumber(context)))
            .thenStop();
  }

  @Override
  public EventHandler<Integer, E> eventHandler() {
    return (count, event) -> count + 1;
  }

  @Override
  public EventAdapter<E, ?> eventAdapter() {
    return adapter == null ? super.eventAdapter() : adapter;
  }

  @Override
  public Set<String> tagsFor(E event) {
    return event instanceof CheckedOut ? Set.of("done") : Set.of();
  }
}

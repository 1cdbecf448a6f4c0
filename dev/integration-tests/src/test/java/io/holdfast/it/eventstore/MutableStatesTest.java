// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.eventstore;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Decided;
import io.holdfast.eventstore.decider.Decider;
import io.holdfast.eventstore.decider.DecisionModel;
import io.holdfast.eventstore.decider.ModelDecider;
import io.holdfast.eventstore.decider.StateSnapshots;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.testkit.InMemoryEventStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Deciders that change the state that they are given. */
class MutableStatesTest {
  private static final String CART = "Cart|1";

  record Cart(List<String> items) {}

  private final EventStore store =
      InMemoryEventStore.builder()
          .serializer(JsonEventSerializer.create(String.class, Cart.class))
          .start();
  private final AtomicInteger evolved = new AtomicInteger();

  /** Runs in the next decision. */
  private volatile Runnable meanwhile = () -> {};

  /** Each word of a command is an event. */
  private <S> CommandService<String, S, String> service(
      Supplier<S> initial, BiFunction<S, String, S> evolve) {
    return CommandService.of(
        store,
        new Decider<String, S, String>() {
          @Override
          public S initialState() {
            return initial.get();
          }

          @Override
          public List<String> decide(String command, S state) {
            Runnable once = meanwhile;
            meanwhile = () -> {};
            once.run();
            if (command.equals("refused")) {
              var unused = evolve.apply(state, command);
              throw new IllegalStateException(command);
            }
            return List.of(command.split(" "));
          }

          @Override
          public S evolve(S state, String event) {
            evolved.incrementAndGet();
            S next = evolve.apply(state, event);
            if (event.equals("unfoldable")) {
              throw new IllegalStateException(event);
            }
            return next;
          }
        },
        String.class);
  }

  private CommandService<String, Cart, String> carts() {
    return service(
        () -> new Cart(new ArrayList<>()),
        (cart, item) -> {
          cart.items().add(item);
          return new Cart(cart.items());
        });
  }

  @Test
  void evolvesEachEventOnceAndSavesThatState() {
    CommandService<String, Cart, String> carts =
        carts().withSnapshots(StateSnapshots.of("cart", 1, Cart.class).withInterval(2));
    Decided<Cart, String> first = get(carts.handle(CART, "a"));
    assertThat(get(carts.handle(CART, "b")).state().items()).containsExactly("a", "b");
    assertThat(get(carts.handle(CART, "c")).state().items()).containsExactly("a", "b", "c");
    assertThat(evolved).hasValue(3);
    assertThat(first.state().items()).containsExactly("a");
    StreamInfo stream = get(store.getStreamInfo(CART));
    await().until(() -> get(store.readSnapshot(stream, "cart", 1)).isPresent());
    assertThat(get(store.readSnapshot(stream, "cart", 1)).orElseThrow().state())
        .isEqualTo(new Cart(List.of("a", "b")));
  }

  @Test
  void sharesNothingThatAFailedCommandOrACallerHasTouched() {
    CommandService<String, Cart, String> carts = carts();
    get(carts.handle(CART, "a")).state().items().add("of the caller");
    failure(carts.handle(CART, "refused"), IllegalStateException.class);
    failure(carts.handle(CART, "b unfoldable"), IllegalStateException.class);
    failure(carts.handle(CART, "b " + "x".repeat(1 << 20)), RejectedException.class);
    assertThat(get(carts.load(CART)).state().items().size()).isEqualTo(1);
  }

  @Test
  void decidesAgainOnAnUntouchedState() {
    CommandService<String, Cart, String> carts = carts();
    get(carts.handle(CART, "a"));
    meanwhile = () -> get(carts.handle(CART, "b"));
    assertThat(get(carts.handle(CART, "c")).state().items()).containsExactly("a", "b", "c");

    meanwhile = () -> get(carts.handle(CART, "d"));
    List<Cart> both =
        get(carts.stream(CART)
                .and(carts.stream("Cart|2"), (one, other) -> List.of(one, other))
                .decide(
                    states -> {
                      Runnable once = meanwhile;
                      meanwhile = () -> {};
                      once.run();
                      return Map.of(CART, List.of("e"), "Cart|2", List.of("f"));
                    }))
            .state();
    assertThat(both)
        .containsExactly(new Cart(List.of("a", "b", "c", "d", "e")), new Cart(List.of("f")));
  }

  @Test
  void givesConcurrentCommandsStatesOfTheirOwn() {
    CommandService<String, Cart, String> carts = carts().withMaxAttempts(1_000);
    List<CompletableFuture<Decided<Cart, String>>> running =
        IntStream.range(0, 20)
            .mapToObj(i -> CompletableFuture.supplyAsync(() -> carts.handle(CART, "item" + i)))
            .map(started -> started.thenCompose(stage -> stage))
            .toList();
    running.forEach(stage -> get(stage));
    List<String> stored =
        get(store.readStream(CART)).events().stream().map(e -> (String) e.payload()).toList();
    for (CompletableFuture<Decided<Cart, String>> stage : running) {
      Decided<Cart, String> decided = get(stage);
      assertThat(decided.state().items()).isEqualTo(stored.subList(0, (int) decided.version()));
    }
  }

  static final class Stock {
    static final Stock EMPTY = new Stock();

    private final Map<String, int[]> counts = new TreeMap<>(Collections.reverseOrder());
    private final Map<String, int[]> view = Collections.unmodifiableMap(counts);
    private final StringBuilder log = new StringBuilder();
    private int total;

    Stock add(String item) {
      counts.computeIfAbsent(item, absent -> new int[1])[0]++;
      log.append(item);
      total++;
      return this;
    }

    String describe() {
      return "%s %s %s %s"
          .formatted(
              view.keySet(), view.values().stream().map(count -> count[0]).toList(), log, total);
    }
  }

  @Test
  void copiesObjectsOfTheApplicationAlsoIfTheFirstIsAConstant() {
    CommandService<String, Stock, String> stocks = service(() -> Stock.EMPTY, Stock::add);
    get(stocks.handle(CART, "a b"));
    failure(stocks.handle(CART, "a unfoldable"), IllegalStateException.class);
    assertThat(get(stocks.handle(CART, "a")).state().describe()).isEqualTo("[b, a] [1, 2] aba 3");
    assertThat(get(stocks.handle("Cart|2", "c")).state().describe()).isEqualTo("[c] [1] c 1");
  }

  static final class Items extends ArrayList<String> {
    private static final long serialVersionUID = 1L;
  }

  @Test
  void copiesASubclassOfACollection() {
    CommandService<String, Items, String> lists =
        service(
            Items::new,
            (items, item) -> {
              items.add(item);
              return items;
            });
    get(lists.handle(CART, "a"));
    failure(lists.handle(CART, "unfoldable"), IllegalStateException.class);
    assertThat(get(lists.handle(CART, "b")).state()).containsExactly("a", "b");
  }

  static final class Door {
    static final Door OPEN = new Door();
    static final Door SHUT = new Door();

    int unusedButMutable;
  }

  record Chain(String item, @Nullable Chain rest) {}

  @Test
  void leavesConstantsAndLongChainsOfPureDecidersAsTheyAre() {
    CommandService<String, Door, String> doors =
        service(() -> Door.OPEN, (door, event) -> door == Door.OPEN ? Door.SHUT : Door.OPEN);
    assertThat(get(doors.handle(CART, "a")).state()).isSameAs(Door.SHUT);
    assertThat(get(doors.handle(CART, "b c")).state()).isSameAs(Door.SHUT);

    Chain chain = new Chain("", null);
    for (int i = 0; i < 100_000; i++) {
      chain = new Chain("", chain);
    }
    Chain initial = chain;
    CommandService<String, Chain, String> chains =
        service(() -> initial, (rest, item) -> new Chain(item, rest));
    assertThat(get(chains.handle(CART, "d")).state().item()).isEqualTo("d");
  }

  @Test
  void beginsEachUseOfAModelWithItsInitialState() {
    DecisionModel<List<String>> items =
        DecisionModel.<List<String>, String>of(
            EventQuery.types("String"),
            String.class,
            new ArrayList<>(),
            (list, item) -> {
              list.add(item);
              return list;
            });
    CommandService<String, String, String> service =
        CommandService.of(
            store,
            new ModelDecider<String, String, String>() {
              @Override
              public DecisionModel<String> model(String command) {
                return items.and(items, (one, other) -> one + " " + other);
              }

              @Override
              public List<String> decide(String command, String state) {
                return List.of(command);
              }

              @Override
              public Set<String> tags(String event) {
                return Set.of();
              }
            });
    get(service.handle(CART, "a"));
    assertThat(get(service.handle(CART, "b")).state()).isEqualTo("[a, b] [a, b]");
  }
}

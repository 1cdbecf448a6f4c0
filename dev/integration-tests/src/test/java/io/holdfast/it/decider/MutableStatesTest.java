// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.decider;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.EventQuery;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Committed;
import io.holdfast.eventstore.decider.Decided;
import io.holdfast.eventstore.decider.DecisionModel;
import io.holdfast.eventstore.decider.ModelDecider;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StateSnapshots;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.test.OwnThread;
import io.holdfast.testkit.InMemoryEventStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Deciders whose states can be changed. */
class MutableStatesTest {
  private static final String CART = "Cart|1";

  record Cart(List<String> items) {}

  private final EventStore store = InMemoryEventStore.of(String.class, Cart.class);
  private final AtomicInteger evolved = new AtomicInteger();

  /** Runs in the next decision. */
  private volatile Runnable meanwhile = () -> {};

  /** Each word of a command is an event. */
  private <S> CommandService<String, S, String> service(
      StatePolicy<S> policy, Supplier<S> initial, BiFunction<S, String, S> evolve) {
    return CommandService.of(
        store,
        new StreamDecider<String, S, String>() {
          @Override
          public StatePolicy<S> statePolicy() {
            return policy;
          }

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
              var _ = evolve.apply(state, command);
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
        StatePolicy.copiedBy(cart -> new Cart(new ArrayList<>(cart.items()))),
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
    Committed both =
        get(
            carts.stream(CART)
                .and(carts.stream("Cart|2"), (one, other) -> List.of(one, other))
                .command(states -> {
                  Runnable once = meanwhile;
                  meanwhile = () -> {};
                  once.run();
                  return List.of(
                      carts.events(CART, List.of("e")), carts.events("Cart|2", List.of("f")));
                })
                .commit());
    assertThat(Stream.of(CART, "Cart|2").map(id -> both.decided(carts, id).state()))
        .containsExactly(new Cart(List.of("a", "b", "c", "d", "e")), new Cart(List.of("f")));
  }

  @Test
  void givesConcurrentCommandsStatesOfTheirOwn() {
    CommandService<String, Cart, String> carts = carts().withMaxAttempts(1_000);
    List<CompletableFuture<Decided<Cart, String>>> running =
        IntStream.range(0, 20)
            .mapToObj(i -> OwnThread.supply(() -> carts.handle(CART, "item" + i)))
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
            },
            StatePolicy.copiedBy(ArrayList::new));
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

  @Test
  void copiesAStateAsDeclared() {
    StringJoiner none = new StringJoiner(" ");
    CommandService<String, StringJoiner, String> words =
        service(
            StatePolicy.copiedBy(all -> new StringJoiner(" ").merge(all)),
            () -> none,
            StringJoiner::add);
    StringJoiner first = get(words.handle(CART, "a")).state().add("of the caller");
    failure(words.handle(CART, "refused"), IllegalStateException.class);
    meanwhile = () -> get(words.handle(CART, "b"));
    assertThat(get(words.handle(CART, "c")).state()).hasToString("a b c");
    assertThat(first).hasToString("a of the caller");
    assertThat(none).hasToString("");
  }

  @Test
  void neverCopiesAStateThatIsDeclaredImmutable() {
    Cart closed = new Cart(new ArrayList<>());
    CommandService<String, Cart, String> carts =
        service(StatePolicy.immutable(), () -> new Cart(List.of()), (cart, event) -> closed);
    assertThat(get(carts.handle(CART, "a")).state()).isSameAs(closed);
  }
}

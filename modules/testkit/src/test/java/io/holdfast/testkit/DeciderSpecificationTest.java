// SPDX-License-Identifier: Apache-2.0
package io.holdfast.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class DeciderSpecificationTest {
  sealed interface DoorEvent {}

  record Opened() implements DoorEvent {}

  record Closed(String by) implements DoorEvent {}

  record Close(String by) {}

  static final class TooLateException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    TooLateException(String message) {
      super(message);
    }
  }

  /** Whether the door is open; closes what is open, but not for Bob. */
  static final class Door implements StreamDecider<Close, Boolean, DoorEvent> {
    @Override
    public Boolean initialState() {
      return false;
    }

    @Override
    public StatePolicy<Boolean> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<DoorEvent> decide(Close command, Boolean open) {
      if (command.by().equals("Bob")) {
        throw new TooLateException("Bob is late");
      }
      return open ? List.of(new Closed(command.by())) : List.of();
    }

    @Override
    public Boolean evolve(Boolean open, DoorEvent event) {
      if (open == event instanceof Opened) {
        throw new IllegalStateException("already so: " + event);
      }
      return !open;
    }
  }

  private final DeciderSpecification<Close, Boolean, DoorEvent> door =
      DeciderSpecification.of(new Door());
  private final DeciderSpecification<Close, Boolean, DoorEvent> open = door.given(new Opened());

  private static String message(ThrowingCallable failing) {
    return String.valueOf(
        assertThatExceptionOfType(AssertionError.class).isThrownBy(failing).actual().getMessage());
  }

  @Test
  void passesWhatHolds() {
    open.when(new Close("Ann")).thenEvents(new Closed("Ann")).thenState(false);
    door.when(new Close("Ann")).thenNothing().thenEvents().thenState(false);
    open.given(new Closed("x"), new Opened()).when(new Close("y")).thenEvents(new Closed("y"));
  }

  @Test
  void givesTheExceptionOfARefusalAndTheStateBefore() {
    DeciderSpecification.Then<Close, Boolean, DoorEvent> then = open.when(new Close("Bob"));
    assertThat(then.thenException(TooLateException.class)).hasMessage("Bob is late");
    assertThat(then.thenException(RuntimeException.class)).isInstanceOf(TooLateException.class);
    then.thenState(true);
  }

  @Test
  void showsTheWholeExampleWhereOtherEventsFollow() {
    assertThat(message(() -> open.when(new Close("Ann")).thenEvents(new Closed("Eve"))))
        .isEqualTo(
            """
            given events
              Opened[]
            when Close[by=Ann]
            expected events
              Closed[by=Eve]
            but got events
              Closed[by=Ann]
            state false\
            """);
  }

  @Test
  void showsTheWholeExampleWhereTheStateIsAnother() {
    assertThat(message(() -> door.when(new Close("Ann")).thenState(true)))
        .isEqualTo(
            """
            given events (none)
            when Close[by=Ann]
            expected state true
            but got events (none)
            state false\
            """);
  }

  @Test
  void tellsOfARefusalThatWasNotExpectedAndItsCause() {
    for (ThrowingCallable failing :
        List.<ThrowingCallable>of(
            () -> door.when(new Close("Bob")).thenEvents(),
            () -> door.when(new Close("Bob")).thenNothing(),
            () -> door.when(new Close("Bob")).thenException(IllegalStateException.class))) {
      assertThat(message(failing)).contains("but got exception", "TooLateException: Bob is late");
      assertThatExceptionOfType(AssertionError.class)
          .isThrownBy(failing)
          .withCauseInstanceOf(TooLateException.class);
    }
  }

  @Test
  void tellsOfARefusalThatDidNotCome() {
    assertThat(message(() -> open.when(new Close("Ann")).thenException(TooLateException.class)))
        .contains("expected exception " + TooLateException.class.getName())
        .contains("but got events\n  Closed[by=Ann]");
    assertThat(message(() -> open.when(new Close("Ann")).thenNothing()))
        .contains("expected no events");
  }

  @Test
  void throwsWhatEvolveThrows() {
    assertThatExceptionOfType(IllegalStateException.class)
        .isThrownBy(() -> open.given(new Opened()).when(new Close("Ann")))
        .withMessage("already so: Opened[]");
  }

  private static <S> DeciderSpecification<String, S, String> evolving(
      StatePolicy<S> policy, Supplier<S> initial, BiFunction<S, String, S> evolve) {
    return DeciderSpecification.of(
        new StreamDecider<>() {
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
            if (command.equals("refused")) {
              var _ = evolve.apply(state, command);
              throw new TooLateException(command);
            }
            return List.of(command);
          }

          @Override
          public S evolve(S state, String event) {
            return evolve.apply(state, event);
          }
        });
  }

  record Cart(List<String> items) {}

  static final class Count {
    private int value;
    private int doubled;

    int doubled() {
      if (doubled == 0) {
        doubled = 2 * value;
      }
      return doubled;
    }
  }

  @Test
  void failsIfAFunctionChangesAStateThatIsDeclaredImmutable() {
    DeciderSpecification<String, Cart, String> carts =
        evolving(
            StatePolicy.immutable(),
            () -> new Cart(new ArrayList<>()),
            (cart, item) -> {
              cart.items().add(item);
              return new Cart(cart.items());
            });
    assertThat(message(() -> carts.when("a"))).contains("evolve changed", "a");
    assertThat(message(() -> carts.given("b").when("refused"))).contains("evolve changed", "b");
    assertThat(message(() -> carts.when("refused"))).contains("decide changed");
    DeciderSpecification<String, Count, String> counts =
        evolving(
            StatePolicy.immutable(),
            Count::new,
            (count, event) -> {
              count.value++;
              return count;
            });
    assertThat(message(() -> counts.when("a"))).contains("evolve changed");
  }

  private static <T> void assertNoticed(Supplier<T> part, Consumer<T> change) {
    Supplier<Map<String, Optional<T>>> nested = () -> Map.of("part", Optional.of(part.get()));
    evolving(StatePolicy.immutable(), nested, (state, event) -> state).when("a").thenEvents("a");
    var changing =
        evolving(
            StatePolicy.immutable(),
            nested,
            (state, event) -> {
              state.values().forEach(one -> one.ifPresent(change));
              return state;
            });
    assertThat(message(() -> changing.when("a"))).contains("evolve changed");
  }

  @Test
  void noticesAChangeInsideTheContainersOfTheJdk() {
    assertNoticed(() -> new HashMap<>(Map.of("a", 1_000L)), map -> map.put("a", 2_000L));
    assertNoticed(() -> new long[] {1_000}, array -> array[0]++);
    assertNoticed(AtomicLong::new, AtomicLong::incrementAndGet);
    assertNoticed(StringBuilder::new, text -> text.append('a'));
    assertNoticed(BitSet::new, bits -> bits.set(1));
    assertNoticed(JsonNodeFactory.instance::objectNode, tree -> tree.put("a", 1));
  }

  @Test
  void takesAStateThatIsReturnedAsItIsOrFillsACache() {
    evolving(StatePolicy.immutable(), () -> new Cart(new ArrayList<>()), (cart, item) -> cart)
        .when("a")
        .thenEvents("a");
    evolving(
            StatePolicy.copiedBy(count -> {
              Count copy = new Count();
              copy.value = count.value;
              return copy;
            }),
            Count::new,
            (count, event) -> {
              Count next = new Count();
              next.value = count.doubled() + 1;
              return next;
            })
        .given("a", "b")
        .when("c")
        .thenEvents("c");
  }

  @Test
  void runsADeciderThatChangesItsStateAsAServiceDoes() {
    Cart none = new Cart(new ArrayList<>());
    for (Supplier<Cart> initial :
        List.<Supplier<Cart>>of(() -> none, () -> new Cart(new ArrayList<>()))) {
      DeciderSpecification<String, Cart, String> carts =
          evolving(
                  StatePolicy.copiedBy(cart -> new Cart(new ArrayList<>(cart.items()))),
                  initial,
                  (cart, item) -> {
                    cart.items().add(item);
                    return cart;
                  })
              .given("a");
      carts.when("b").thenEvents("b").thenState(new Cart(List.of("a", "b")));
      carts.when("refused").thenState(new Cart(List.of("a")));
    }
  }
}

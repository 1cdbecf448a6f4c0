// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.compat;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Decider;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.testkit.InMemoryEventStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Deciders whose states can be changed, and that declare no policy. */
@SuppressWarnings({"ReferenceEquality", "deprecation"})
class UndeclaredStatesTest {
  private static final String CART = "Cart|1";

  record Cart(List<String> items) {}

  private final EventStore store =
      InMemoryEventStore.builder()
          .serializer(JsonEventSerializer.of(String.class, Cart.class, Place.class))
          .start();
  private final AtomicInteger evolved = new AtomicInteger();

  /** Each word of a command is an event. */
  private <S> CommandService<String, S, String> service(
      Supplier<S> initial, BiFunction<S, String, S> evolve) {
    return deciding(
        String.class,
        initial,
        (command, state) -> {
          if (command.equals("refused")) {
            var _ = evolve.apply(state, command);
            throw new IllegalStateException(command);
          }
          return List.of(command.split(" "));
        },
        (state, event) -> {
          S next = evolve.apply(state, event);
          if (event.equals("unfoldable")) {
            throw new IllegalStateException(event);
          }
          return next;
        });
  }

  private CommandService<String, Cart, String> carts() {
    return service(
        () -> new Cart(new ArrayList<>()),
        (cart, item) -> {
          cart.items().add(item);
          return new Cart(cart.items());
        });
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

  private <S, E> CommandService<String, S, E> deciding(
      Class<E> eventType,
      Supplier<S> initial,
      BiFunction<String, S, List<E>> decide,
      BiFunction<S, E, S> evolve) {
    return CommandService.of(
        store,
        new Decider<String, S, E>() {
          @Override
          public S initialState() {
            return initial.get();
          }

          @Override
          public List<E> decide(String command, S state) {
            return decide.apply(command, state);
          }

          @Override
          public S evolve(S state, E event) {
            evolved.incrementAndGet();
            return evolve.apply(state, event);
          }
        },
        eventType);
  }

  private static Cart add(Cart cart, String item) {
    cart.items().add(item);
    return cart;
  }

  /** No class of a state or of a decider leads to these constants. */
  static final class Elsewhere {
    static final Cart NONE = new Cart(new ArrayList<>());
    static final Cart CLOSED = new Cart(new ArrayList<>());
    static final Door NO_DOOR = new Door();

    private Elsewhere() {}
  }

  private <S> void assertOpensOnce(String stream, S none, Supplier<S> opened) {
    CommandService<String, S, String> service =
        deciding(
            String.class,
            () -> none,
            (command, state) -> {
              if (command.equals("open") != (state == none)) {
                throw new IllegalStateException(command);
              }
              return List.of(command);
            },
            (state, event) -> state == none ? opened.get() : state);
    failure(service.handle(stream, "add"), IllegalStateException.class);
    assertThat(get(service.load(stream)).state()).isSameAs(none);
    get(service.handle(stream, "open"));
    failure(service.handle(stream, "open"), IllegalStateException.class);
    assertThat(get(service.handle(stream, "add")).version()).isEqualTo(2);
  }

  @Test
  void keepsTheIdentityOfAnInitialRecord() {
    assertOpensOnce(CART, Elsewhere.NONE, () -> new Cart(new ArrayList<>()));
    assertThat(evolved).hasValue(2);
  }

  @Test
  void keepsTheIdentityOfAnInitialBean() {
    assertOpensOnce(CART, Elsewhere.NO_DOOR, Door::new);
  }

  @Test
  void keepsTheIdentityOfAConstantInsideOfAStateThatChanges() {
    CommandService<String, List<Cart>, String> service =
        deciding(
            String.class,
            ArrayList::new,
            (command, carts) ->
                carts.stream().anyMatch(cart -> cart == Elsewhere.CLOSED)
                    ? List.of()
                    : List.of(command),
            (carts, event) -> {
              carts.add(Elsewhere.CLOSED);
              return carts;
            });
    get(service.handle(CART, "close"));
    assertThat(get(service.handle(CART, "close")).events()).isEmpty();
  }

  @Test
  void showsTheConstantToAnEvolveThatChangesOtherStates() {
    CommandService<String, Cart, String> carts =
        service(
            () -> Elsewhere.NONE,
            (cart, item) ->
                add(
                    cart == Elsewhere.NONE ? new Cart(new ArrayList<>(List.of("bag"))) : cart,
                    item));
    assertThat(get(carts.handle(CART, "a b")).state().items()).containsExactly("bag", "a", "b");
  }

  @Test
  void keepsStreamsApartThatChangeOneInitialStateAtOnce() {
    Cart none = new Cart(new ArrayList<>());
    CommandService<String, Cart, String> carts =
        service(
            () -> none,
            (cart, item) ->
                switch (item) {
                  case "clear" -> none;
                  case "open" -> new Cart(cart.items());
                  default -> add(cart, item);
                });
    IntStream.range(0, 200)
        .parallel()
        .forEach(i -> {
          failure(carts.handle("Cart|" + i, "refused"), IllegalStateException.class);
          get(carts.handle("Cart|" + i, "open"));
          assertThat(get(carts.handle("Cart|" + i, "a clear " + i)).state().items())
              .containsExactly("" + i);
        });
    assertThat(none.items()).isEmpty();
  }

  @Test
  void foldsAStateAgainIfItCannotTakeAnAttemptBack() {
    CommandService<String, LongAdder, String> counts =
        service(
            LongAdder::new,
            (count, event) -> {
              count.increment();
              return count;
            });
    get(counts.handle(CART, "a"));
    get(carts().handle(CART, "b"));
    assertThat(get(counts.handle(CART, "c")).state().sum()).isEqualTo(3);
    failure(counts.handle(CART, "unfoldable"), IllegalStateException.class);
    assertThat(get(counts.load(CART)).state().sum()).isEqualTo(3);
    get(store.deleteStream(CART, ExpectedVersion.any()));
    assertThat(get(counts.handle(CART, "d")).state().sum()).isEqualTo(1);
  }

  @Test
  void decidesAgainWithoutAChangeThatWasMadeThroughAView() {
    CommandService<String, Cart, String> lastTwo =
        deciding(
            String.class,
            () -> new Cart(new ArrayList<>()),
            (item, cart) -> cart.items().contains(item) ? List.of() : List.of(item),
            (cart, item) ->
                add(cart, item).items().size() > 2 ? new Cart(cart.items().subList(1, 3)) : cart);
    List.of("a", "b", "c").forEach(item -> get(lastTwo.handle(CART, item)));
    get(carts().handle(CART, "d"));

    assertThat(get(lastTwo.handle(CART, "e")).state().items()).containsExactly("d", "e");
    assertThat(get(store.getStreamVersion(CART))).isEqualTo(5);
  }

  record Latest(List<String> all, List<String> last) {}

  @Test
  void survivesAFailedCommandThatHasMadeAViewInvalid() {
    CommandService<String, Latest, String> latest =
        service(
            () -> new Latest(new ArrayList<>(), List.of()),
            (state, item) -> {
              List<String> all = state.all();
              all.add(item);
              return new Latest(all, all.subList(all.size() - 1, all.size()));
            });
    get(latest.handle(CART, "a"));
    failure(latest.handle(CART, "unfoldable"), IllegalStateException.class);

    assertThat(get(latest.handle(CART, "b")).state())
        .isEqualTo(new Latest(List.of("a", "b"), List.of("b")));
  }

  @Test
  void foldsOnlyTheNewEventsAfterAConflict() {
    CommandService<String, Cart, String> carts = carts();
    get(carts.handle(CART, "a b c d e"));
    get(carts().handle(CART, "f"));
    evolved.set(0);
    assertThat(String.join("", get(carts.handle(CART, "g")).state().items())).isEqualTo("abcdefg");
    assertThat(evolved).as("g, which is taken back, then f and g").hasValue(3);
  }

  @Test
  void storesEventsAsDecidedAlthoughTheyShareAListWithTheState() {
    CommandService<String, Cart, Cart> carts =
        deciding(
            Cart.class,
            () -> new Cart(new ArrayList<>()),
            (item, cart) -> List.of(add(cart, item)),
            (cart, event) -> {
              cart.items().clear();
              return add(event, "evolved");
            });
    get(carts.handle(CART, "a"));
    get(carts.handle(CART, "b"));
    assertThat(get(store.readStream(CART)).events())
        .extracting(event -> event.payloadAs(Cart.class).items())
        .containsExactly(List.of("a"), List.of("a", "evolved", "b"));
  }

  @Test
  void undoesNothingThatTheApplicationHasChangedBetweenCommands() {
    List<String> offers = new ArrayList<>();
    CommandService<String, Cart, String> carts =
        service(() -> new Cart(List.of()), (cart, event) -> new Cart(offers));
    get(carts.handle(CART, "a"));
    offers.add("new");
    get(carts.handle(CART, "b"));
    assertThat(offers).containsExactly("new");
  }

  static final class Place {
    public String name = "";
    private String geocache = "";
  }

  @Test
  void savesNoSnapshotThatWouldLoseAField() {
    get(carts().handle(CART, "a"));
    Place place = new Place();
    place.geocache = "under the oak";
    assertThat(
            failure(
                store.saveSnapshot(new StreamSnapshot<>(CART, "place", 1, 1, 1, place)),
                RejectedException.class))
        .hasMessageContaining("'geocache'")
        .hasMessageNotContaining(place.geocache);
  }

  private static List<String> warnings(Runnable commands) {
    Logger logger = (Logger) LoggerFactory.getLogger(StatePolicy.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    try {
      commands.run();
    } finally {
      logger.detachAppender(lines);
    }
    return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  private static List<String> warningsOf(CommandService<String, ?, String> service) {
    return warnings(() -> List.of("a", "b", "c").forEach(item -> get(service.handle(CART, item))));
  }

  @Test
  void reportsOnceThatItCannotCopyAState() {
    assertThat(warningsOf(service(() -> new StringJoiner(" "), StringJoiner::add)))
        .singleElement()
        .asString()
        .contains("StringJoiner", "StatePolicy.copiedBy");
  }

  record Shelf(List<String> items) {}

  /** Nothing shows that the application shares this object between streams. */
  @Test
  void reportsOnceThatAStateIsChangedInPlace() {
    Shelf opened = new Shelf(new ArrayList<>());
    assertThat(warningsOf(service(() -> new Shelf(List.of()), (shelf, item) -> opened))).isEmpty();
    assertThat(
            warningsOf(
                service(
                    () -> new Shelf(new ArrayList<>()),
                    (shelf, item) -> {
                      shelf.items().add(item);
                      return opened;
                    })))
        .singleElement()
        .asString()
        .contains("Shelf", "changed in place", "StatePolicy.copiedBy");
  }

  @SuppressWarnings("ArrayRecordComponent")
  record Mixed(
      AtomicLong count,
      BitSet bits,
      byte[] bytes,
      AtomicReference<String> last,
      Optional<Deque<String>> queue,
      List<String> fixed,
      ObjectNode tree) {
    Mixed() {
      this(
          new AtomicLong(),
          new BitSet(),
          new byte[1],
          new AtomicReference<>(),
          Optional.of(new ArrayDeque<>()),
          Arrays.asList("", ""),
          JsonNodeFactory.instance.objectNode());
    }

    Mixed add(String item) {
      bits.set((int) count.incrementAndGet());
      bytes[0]++;
      last.set(item);
      queue.orElseThrow().add(item);
      fixed.set(0, item);
      tree.put(item, 1);
      return this;
    }

    String describe() {
      return "%s %s %s %s %s %s %s".formatted(count, bits, bytes[0], last, queue, fixed, tree);
    }
  }

  @Test
  void undoesAndCopiesTheContainersOfTheJdk() {
    CommandService<String, Mixed, String> mixed = service(Mixed::new, Mixed::add);
    Mixed first = get(mixed.handle(CART, "a")).state();
    failure(mixed.handle(CART, "refused"), IllegalStateException.class);
    failure(mixed.handle(CART, "unfoldable"), IllegalStateException.class);
    assertThat(get(mixed.load(CART)).state().describe()).isEqualTo(first.describe());
    get(mixed.handle(CART, "b"));
    assertThat(first.describe()).isEqualTo(new Mixed().add("a").describe());
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.serialization;

import static java.util.stream.Collectors.toCollection;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.internal.serialization.StrictWrites;
import java.time.Month;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The order of sets and maps. {@code -Dholdfast.test.seed} repeats a run. */
class CollectionsTest {
  private static final int ROUNDS = 20;

  enum Day {
    MON,
    TUE,
    WED,
    THU,
    FRI,
    SAT,
    SUN
  }

  record InSet(Set<Day> days) {}

  @SuppressWarnings("NonApiType")
  record InHashSet(HashSet<Day> days) {}

  record InSortedSet(SortedSet<Day> days) {}

  record InMap(Map<Day, Month> days) {}

  @SuppressWarnings("NonApiType")
  record InHashMap(HashMap<Day, Month> days) {}

  record Nested(Map<String, List<InSortedSet>> all) {}

  /** Its constructor restores the comparator. */
  record Descending(SortedMap<Day, Month> days) {
    Descending {
      SortedMap<Day, Month> sorted = new TreeMap<>(Comparator.reverseOrder());
      sorted.putAll(days);
      days = sorted;
    }
  }

  private enum Kept {
    ALWAYS,
    IN_EVENTS,
    /** It has no order, so an event sorts it. A snapshot keeps what its node has seen. */
    UNORDERED,
    NEVER
  }

  private record Place<T>(
      Class<T> type, Kept kept, Function<List<Day>, T> put, Function<T, Collection<Day>> get) {
    List<Day> order(Object payload) {
      return List.copyOf(get.apply(type.cast(payload)));
    }
  }

  private static <C extends Collection<Day>> C filled(C empty, List<Day> days) {
    empty.addAll(days);
    return empty;
  }

  private static <M extends Map<Day, Month>> M mapped(M empty, List<Day> days) {
    days.forEach(day -> empty.put(day, Month.MAY));
    return empty;
  }

  private static SortedSet<Day> reversed(List<Day> days) {
    return filled(new TreeSet<Day>(Comparator.reverseOrder()), days);
  }

  private static Place<InSet> inSet(Kept kept, Function<List<Day>, Set<Day>> set) {
    return new Place<>(InSet.class, kept, set.andThen(InSet::new), InSet::days);
  }

  private static Place<InMap> inMap(Kept kept, Function<List<Day>, Map<Day, Month>> map) {
    return new Place<>(InMap.class, kept, map.andThen(InMap::new), read -> read.days().keySet());
  }

  private static final List<Place<?>> PLACES =
      List.of(
          inSet(Kept.ALWAYS, LinkedHashSet::new),
          inSet(Kept.ALWAYS, days -> new LinkedHashSet<>(days).reversed()),
          inSet(Kept.UNORDERED, Set::copyOf),
          inSet(Kept.UNORDERED, HashSet::new),
          inSet(Kept.IN_EVENTS, CollectionsTest::reversed),
          inSet(Kept.IN_EVENTS, days -> filled(EnumSet.noneOf(Day.class), days)),
          inMap(Kept.ALWAYS, days -> mapped(new LinkedHashMap<>(), days)),
          inMap(Kept.UNORDERED, days -> Map.copyOf(mapped(new HashMap<>(), days))),
          inMap(Kept.IN_EVENTS, days -> mapped(new TreeMap<>(), days)),
          new Place<>(
              InHashSet.class,
              Kept.ALWAYS,
              days -> new InHashSet(new LinkedHashSet<>(days)),
              InHashSet::days),
          new Place<>(
              InHashMap.class,
              Kept.ALWAYS,
              days -> new InHashMap(mapped(new LinkedHashMap<>(), days)),
              read -> read.days().keySet()),
          new Place<>(
              InSortedSet.class,
              Kept.ALWAYS,
              days -> new InSortedSet(new TreeSet<>(days)),
              InSortedSet::days),
          new Place<>(
              Nested.class,
              Kept.NEVER,
              days -> new Nested(Map.of("a", List.of(new InSortedSet(reversed(days))))),
              read -> read.all().values().iterator().next().getFirst().days()),
          new Place<>(
              Descending.class,
              Kept.ALWAYS,
              days -> new Descending(mapped(new TreeMap<>(), days)),
              read -> read.days().keySet()));

  @ParameterizedTest
  @EnumSource
  void eachKeepsItsOrderOrIsRejected(Serializers jackson) throws Exception {
    long seed = Long.getLong("holdfast.test.seed", System.nanoTime());
    Random random = new Random(seed);
    for (Place<?> place : PLACES) {
      EventSerializer serializer = jackson.lossless(place.type());
      for (int i = 0; i < ROUNDS; i++) {
        List<Day> days = EnumSet.allOf(Day.class).stream().collect(toCollection(ArrayList::new));
        Collections.shuffle(days, random);
        Object payload = place.put().apply(days.subList(0, random.nextInt(days.size() + 1)));
        String name = "seed %s, place %s, %s".formatted(seed, PLACES.indexOf(place), payload);
        check(place, serializer, payload, name);
        StrictWrites.during(() -> check(place, serializer, payload, name + " as a snapshot"));
      }
    }
  }

  /** Returns whether the payload is accepted. */
  private static boolean check(
      Place<?> place, EventSerializer serializer, Object payload, String name) {
    boolean isState = StrictWrites.areRequested();
    if (place.kept() == Kept.NEVER || (place.kept() == Kept.IN_EVENTS && isState)) {
      assertThatThrownBy(() -> serializer.serialize("T", payload), "%s", name)
          .hasMessageContainingAll("the order of 'days'", "constructor", "allowLoss");
      return false;
    }
    List<Day> expected = new ArrayList<>(place.order(payload));
    if (place.kept() == Kept.UNORDERED && !isState) {
      expected.sort(Comparator.comparing(Day::name));
    }
    Object read =
        serializer.deserialize("T", serializer.serialize("T", payload)).getFirst().payload();
    assertThat(place.order(read)).as(name).isEqualTo(expected);
    return true;
  }

  @ParameterizedTest
  @EnumSource
  void acceptsALostOrderThatIsAllowed(Serializers jackson) {
    InSortedSet days = new InSortedSet(reversed(List.of(Day.MON, Day.TUE)));

    assertThat(jackson.allowingLoss(InSortedSet.class).serialize("T", days))
        .isEqualTo(Serializers.stored("{\"days\":[\"TUE\",\"MON\"]}"));
  }
}

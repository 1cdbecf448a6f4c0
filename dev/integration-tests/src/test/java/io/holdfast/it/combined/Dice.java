// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.combined;

import io.holdfast.it.combined.Orders.Upcasters;
import io.holdfast.it.combined.Step.Append;
import io.holdfast.it.combined.Step.Condition;
import io.holdfast.it.combined.Step.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Draws a program from a seed. */
final class Dice {
  private static final int PERSONS = 3;

  private final SplittableRandom random;

  private Dice(long seed) {
    random = new SplittableRandom(seed);
  }

  /**
   * Consecutive seeds have different handlers.
   *
   * @param stops are added at random places
   */
  static Program draw(long seed, int length, List<Step.Stop> stops) {
    Dice dice = new Dice(seed);
    List<Step> steps = new ArrayList<>(List.of(dice.append(0), dice.append(1)));
    Stream.generate(dice::step).limit(length).forEach(steps::add);
    stops.forEach(stop -> steps.add(dice.random.nextInt(2, steps.size()), dice.midway(stop)));
    steps.addAll(List.of(new Step.Resume(), new Step.Replay(true, true, 1), new Step.Follow(1000)));
    Program.Handler[] handlers = Program.Handler.values();
    return new Program(
        dice.oneOf(
            List.of(
                Upcasters.DECLARED,
                Upcasters.DECLARED,
                Upcasters.DECLARED,
                Upcasters.DECLARED,
                Upcasters.HIDDEN)),
        handlers[Math.floorMod(seed, handlers.length)],
        dice.selection(),
        dice.instances(),
        steps);
  }

  private Step step() {
    int stream = random.nextInt(Program.STREAMS);
    return switch (random.nextInt(30)) {
      case 0, 1 -> new Step.Transaction(append(stream), append((stream + 1) % Program.STREAMS));
      case 2 -> new Step.Truncate(stream, random.nextInt(4));
      case 3 -> new Step.Delete(stream);
      case 4, 5 -> new Step.Erase(1 + random.nextInt(PERSONS));
      case 6 -> new Step.Read(stream, selection());
      case 7, 8, 9 -> new Step.Follow(1 + random.nextInt(3));
      case 10, 11, 12 -> new Step.Pay(stream, random.nextInt(3), oneIn(4), oneIn(2));
      case 13 -> new Step.Ship(stream);
      case 14 -> new Step.Pause();
      case 15 -> new Step.Resume();
      case 16, 17 -> new Step.Rebuild(oneIn(3), oneIn(2));
      case 18, 19, 20 -> new Step.Replay(!oneIn(4), oneIn(2), 1 + random.nextInt(2));
      case 21 -> new Step.Discard(random.nextInt(10));
      case 22 -> new Step.Rescale(instances());
      case 23, 24 -> midway(oneIn(3) ? new Step.Pause() : new Step.Rescale(instances()));
      default -> append(stream);
    };
  }

  private Step midway(Step meanwhile) {
    Event split = new Event(Orders.Type.SPLIT, 0, true, badParts());
    return new Step.Midway(
        new Append(random.nextInt(Program.STREAMS), List.of(split), Condition.ANY, false),
        random.nextInt(10),
        meanwhile);
  }

  private Append append(int stream) {
    return new Append(
        stream,
        Stream.generate(this::event).limit(1 + random.nextInt(3)).toList(),
        oneIn(2) ? Condition.ANY : oneOf(List.of(Condition.values())),
        oneIn(4));
  }

  private Event event() {
    Orders.Type type = oneIn(4) ? Orders.Type.SPLIT : oneOf(List.of(Orders.Type.values()));
    // Erased, a dropped event would appear to those readers whose offsets happen to be before it.
    int person = type != Orders.Type.DROPPED && oneIn(3) ? 1 + random.nextInt(PERSONS) : 0;
    return new Event(type, person, !oneIn(3), badParts());
  }

  private Set<Integer> badParts() {
    return oneIn(2)
        ? Set.of()
        : oneOf(List.of(Set.of(0), Set.of(0), Set.of(1), Set.of(2), Set.of(0, 1, 2)));
  }

  private Selection selection() {
    List<Set<String>> types = List.of(Set.of("Shipped"), Set.of("Paid"), Set.of("Sold", "Shipped"));
    return new Selection(oneIn(2) ? Set.of() : oneOf(types), oneIn(5));
  }

  private int instances() {
    return 1 << random.nextInt(3);
  }

  private boolean oneIn(int cases) {
    return random.nextInt(cases) == 0;
  }

  private <T> T oneOf(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }
}

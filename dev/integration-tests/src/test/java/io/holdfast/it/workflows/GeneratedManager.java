// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.workflows;

import io.holdfast.it.workflows.Doors.Visit;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.Step;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Makes the builds of a manager from a seed. A process sends visits to the door with its own id, so
 * that door's visitors are its history. The door {@link #LOCKED} refuses all visits.
 */
final class GeneratedManager {
  static final String NAME = "Generated";
  static final String LOCKED = "locked";

  sealed interface Trigger {
    String process();
  }

  record Opened(String process) implements Trigger {}

  record Changed(String process) implements Trigger {}

  record Rewarded(String process) implements Trigger {}

  /** Has the seed of the step that follows from it, so that all builds react alike. */
  record Alarm(long seed, int depth) {}

  record Stepped() {}

  private GeneratedManager() {}

  static Trigger event(Random random, String process) {
    return List.of(new Opened(process), new Changed(process), new Rewarded(process))
        .get(random.nextInt(3));
  }

  /** A build may lack functions, and may find no process for some events. */
  static ProcessManager<Integer, Stepped> build(Random random) {
    return build(random, Duration.ZERO, event -> {});
  }

  /**
   * @param arrived gets each event when the manager looks for its process
   */
  static ProcessManager<Integer, Stepped> build(
      Random random, Duration minDelay, Consumer<Trigger> arrived) {
    ProcessManager<Integer, Stepped> manager =
        ProcessManager.named(NAME, 0, Stepped.class, (steps, event) -> steps + 1)
            .sends(Visit.class)
            .onDeadline(
                Alarm.class, (step, alarm) -> react(step, alarm.seed(), alarm.depth(), minDelay))
            .onAccepted(Visit.class, GeneratedManager::nextLink)
            .onRefused(
                Visit.class,
                (step, no) ->
                    step.send(step.processId(), new Visit("refused " + no.payload().visitor())));
    for (Class<? extends Trigger> type : List.of(Opened.class, Changed.class, Rewarded.class)) {
      long seed = random.nextLong();
      String ignored = String.valueOf(random.nextInt(10));
      if (type == Opened.class || random.nextBoolean()) {
        manager =
            manager.on(
                "Source",
                type,
                event -> {
                  arrived.accept(event);
                  return event.process().endsWith(ignored) ? null : event.process();
                },
                (step, event) ->
                    react(step, seed + step.processId().hashCode(), /* depth= */ 0, minDelay));
      }
    }
    return manager;
  }

  private static Step<Integer, Stepped> react(
      Step<Integer, Stepped> first, long seed, int depth, Duration minDelay) {
    SplittableRandom random = new SplittableRandom(seed + first.state());
    Step<Integer, Stepped> step = first.record(new Stepped());
    String own = step.processId();
    for (int i = random.nextInt(1, 6); i > 0; i--) {
      String label = step.state() + "." + i;
      Duration delay = minDelay.plusMinutes(10L * random.nextInt(9));
      step =
          switch (random.nextInt(depth < 2 ? 8 : 6)) {
            case 0 -> step.send(own, new Visit("now " + label));
            case 1 -> step.send(LOCKED, new Visit(label));
            case 2 -> step.send(own, new Visit("chain " + (random.nextInt(3) == 0 ? 60 : 2)));
            case 3 -> step.sendAfter(delay, LOCKED, new Visit(label));
            case 4, 5 -> step.sendAfter(delay, own, new Visit("timed " + label));
            default -> step.schedule(delay, new Alarm(random.nextLong(), depth + 1));
          };
    }
    return switch (random.nextInt(16)) {
      case 0 -> step.end();
      case 1 -> step.endWhenAnswered();
      default -> step;
    };
  }

  private static Step<Integer, Stepped> nextLink(Step<Integer, Stepped> step, Visit visit) {
    String[] words = visit.visitor().split(" ", -1);
    int left = words[0].equals("chain") ? Integer.parseInt(words[1]) : 0;
    return left == 0 ? step : step.send(step.processId(), new Visit("chain " + (left - 1)));
  }
}

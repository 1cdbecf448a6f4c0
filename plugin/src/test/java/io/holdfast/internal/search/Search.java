// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.search;

import io.holdfast.internal.search.Model.Choice;
import io.holdfast.internal.search.Model.Violation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Visits every state that a {@link Model} can reach. States are told apart by the {@link
 * Fingerprint} of their description.
 *
 * <p>The production code under search cannot be copied. So a thread makes a state from the choices
 * that lead to it, and <em>dives</em> from there: it takes a step, goes on if the state is new, and
 * returns with an {@link UndoLog}. The states that a dive leaves open begin the next round of
 * dives. Each of them, and each violation, must come out the same without undoing.
 */
public final class Search {
  /**
   * What a search has found.
   *
   * @param states how many different states were visited
   * @param violation what went wrong, after the choices that led there
   */
  public record Result(int states, Optional<String> violation) {}

  private enum Mode {
    BREADTH_FIRST,
    DIVE,
    COMPARE_TWINS
  }

  /** The choices that lead to a state. */
  private record Path(@Nullable Path parent, int choice) {
    static final Path EMPTY = new Path(null, -1);

    Deque<Integer> choices() {
      Deque<Integer> choices = new ArrayDeque<>();
      for (Path path = this; path.parent != null; path = path.parent) {
        choices.push(path.choice);
      }
      return choices;
    }
  }

  /** A state that is not checked yet, and whose choices have not been taken. */
  private record Open(Path path, Fingerprint state) {}

  /** One way to a state, and all that can follow it in one step. */
  private record Twin(Path path, Fingerprint successors) {}

  /** Later dives grow with the search, so that few states must be made from the beginning. */
  private static final int STATES_OF_A_FIRST_DIVE = 500;

  private static final int LEAST_DIVES = 50;

  private final Supplier<? extends Model> models;
  private final Mode mode;
  private final FingerprintSet visited = new FingerprintSet();
  private final Map<Fingerprint, Twin> twins = new ConcurrentHashMap<>();
  private volatile @Nullable String violation;

  private Search(Supplier<? extends Model> models, Mode mode) {
    this.models = models;
    this.mode = mode;
  }

  /** Makes each state from the beginning, level by level, so that a violation has a short trace. */
  public static Result breadthFirst(Supplier<? extends Model> models) {
    return new Search(models, Mode.BREADTH_FIRST).run();
  }

  /** Visits the same states in less time. The trace of a violation may be longer than needed. */
  public static Result dive(Supplier<? extends Model> models) {
    return new Search(models, Mode.DIVE).run();
  }

  /**
   * Goes breadth first, and also checks the model: two states with one description must go on
   * alike. Otherwise it throws, with the traces to both. For small bounds.
   */
  public static Result comparingTwins(Supplier<? extends Model> models) {
    return new Search(models, Mode.COMPARE_TWINS).run();
  }

  private Result run() {
    // No fork-join pool: it passes on a copy of an AssertionError, without the message.
    ExecutorService threads =
        Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors());
    try {
      List<Open> round = List.of(firstState());
      while (!round.isEmpty() && violation == null) {
        List<CompletableFuture<List<Open>>> dives =
            round.stream()
                .map(open -> CompletableFuture.supplyAsync(() -> diveFrom(open), threads))
                .toList();
        round = dives.stream().flatMap(dive -> dive.join().stream()).toList();
      }
      return new Result(visited.size(), Optional.ofNullable(violation));
    } finally {
      threads.shutdownNow();
    }
  }

  private Open firstState() {
    Fingerprint first = new Dive(models.get()).identify(Path.EMPTY);
    visited.add(first);
    return new Open(Path.EMPTY, first);
  }

  /** A comparison finishes its level, so that what it finds does not depend on the threads. */
  private boolean isOver() {
    return violation != null && mode != Mode.COMPARE_TWINS;
  }

  private Model replay(Path path, Consumer<Choice> beforeStep) {
    Model model = models.get();
    for (int index : path.choices()) {
      Choice choice = model.choices().get(index);
      beforeStep.accept(choice);
      model.take(choice);
    }
    return model;
  }

  private void report(Path violating) {
    StringJoiner trace = newTrace();
    try {
      Model model = replay(violating, choice -> trace.add(choice.label().get()));
      model.describe();
      model.choices();
      model.check();
    } catch (Violation e) {
      violation = trace + e.getMessage();
      return;
    }
    throw new AssertionError(trace + "a violation that does not happen again");
  }

  private List<Open> diveFrom(Open start) {
    if (isOver()) {
      return List.of();
    }
    Model model = replay(start.path, choice -> {});
    if (!Fingerprint.of(model.describe()).equals(start.state)) {
      throw new AssertionError(trace(start.path) + "the same choices have led to two states");
    }
    Dive dive = new Dive(model);
    dive.expand(start.path);
    return dive.leftOpen;
  }

  /** Goes depth first through a limited number of states, in a model of its own. */
  private final class Dive {
    private final Model model;
    private final UndoLog undo;
    private final List<Open> leftOpen = new ArrayList<>();
    private int statesLeft =
        mode == Mode.DIVE ? Math.max(STATES_OF_A_FIRST_DIVE, visited.size() / LEAST_DIVES) : 1;

    Dive(Model model) {
      this.model = model;
      this.undo = new UndoLog(model);
    }

    /** Checks the present state, and takes each of its choices. */
    void expand(Path path) {
      statesLeft--;
      try {
        List<Choice> choices = model.choices();
        undo.save();
        model.check();
        for (int i = 0; i < choices.size() && !isOver(); i++) {
          undo.rollBack();
          step(choices.get(i), new Path(path, i));
        }
        undo.release();
      } catch (Violation e) {
        report(path);
      }
    }

    private void step(Choice choice, Path path) {
      try {
        model.take(choice);
        Fingerprint state = identify(path);
        if (!visited.add(state)) {
          return;
        }
        if (statesLeft > 0) {
          expand(path);
        } else {
          leftOpen.add(new Open(path, state));
        }
      } catch (Violation e) {
        report(path);
      }
    }

    /** The present state, to which this path has led. */
    Fingerprint identify(Path path) {
      Fingerprint state = Fingerprint.of(model.describe());
      if (mode == Mode.COMPARE_TWINS) {
        Twin found = new Twin(path, successors());
        Twin known = twins.putIfAbsent(state, found);
        if (known != null && !known.successors.equals(found.successors)) {
          throw new AssertionError(
              trace(known.path) + "has an unlike twin:\n" + trace(path) + model.describe());
        }
      }
      return state;
    }

    private Fingerprint successors() {
      List<String> successors = new ArrayList<>();
      List<Choice> choices = model.choices();
      undo.save();
      for (Choice choice : choices) {
        successors.add(model.labelAmongTwins(choice) + " -> " + outcome(choice));
        undo.rollBack();
      }
      undo.release();
      Collections.sort(successors);
      return Fingerprint.of(String.join("\n", successors));
    }

    private String outcome(Choice choice) {
      try {
        model.take(choice);
        return model.describe();
      } catch (Violation e) {
        return "a violation"; // The next level reports it.
      }
    }
  }

  private String trace(Path path) {
    StringJoiner trace = newTrace();
    replay(path, choice -> trace.add(choice.label().get()));
    return trace.toString();
  }

  private static StringJoiner newTrace() {
    return new StringJoiner("\n", "", "\n=> ");
  }
}

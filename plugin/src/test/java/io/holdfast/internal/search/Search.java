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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Supplier;
import java.util.regex.Pattern;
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

  private static final int STATES_OF_A_DIVE = 500;
  private static final Pattern REPLICAS = Pattern.compile("( @| reaches | on )[ABC]+");

  /** A search makes many exceptions. On the test's thread, each would record JUnit's deep stack. */
  private static final ForkJoinPool THREADS = new ForkJoinPool();

  private final Supplier<? extends Model> models;
  private final int statesOfADive;
  private final boolean comparesTwins;
  private final FingerprintSet visited = new FingerprintSet();
  private final Map<Fingerprint, Twin> twins = new ConcurrentHashMap<>();
  private volatile @Nullable String violation;
  private volatile @Nullable String unlikeTwins;

  private Search(Supplier<? extends Model> models, int statesOfADive, boolean comparesTwins) {
    this.models = models;
    this.statesOfADive = statesOfADive;
    this.comparesTwins = comparesTwins;
  }

  /** Makes each state from the beginning, level by level, so that a violation has a short trace. */
  public static Result breadthFirst(Supplier<? extends Model> models) {
    return new Search(models, 1, /* comparesTwins= */ false).run();
  }

  /** Visits the same states in less time. The trace of a violation may be longer than needed. */
  public static Result dive(Supplier<? extends Model> models) {
    return new Search(models, STATES_OF_A_DIVE, /* comparesTwins= */ false).run();
  }

  /**
   * Looks for two states that the search would take for one although they do not go on alike: the
   * traces to both, if there are any. For small bounds. It goes breadth first, and ends at a
   * violation.
   */
  public static Optional<String> findUnlikeTwins(Supplier<? extends Model> models) {
    Search search = new Search(models, 1, /* comparesTwins= */ true);
    // A violation cuts its level short, at a point that depends on the threads.
    return search.run().violation.isPresent()
        ? Optional.empty()
        : Optional.ofNullable(search.unlikeTwins);
  }

  private Result run() {
    CompletableFuture.runAsync(this::visitAll, THREADS).join();
    return new Result(visited.size(), Optional.ofNullable(violation));
  }

  private void visitAll() {
    Fingerprint first = Fingerprint.of(models.get().describe());
    visited.add(first);
    List<Open> round = List.of(new Open(Path.EMPTY, first));
    while (!round.isEmpty() && unlikeTwins == null) {
      round =
          round.parallelStream()
              .filter(open -> violation == null)
              .flatMap(open -> diveFrom(open).stream())
              .toList();
    }
  }

  private Model replay(Path path) {
    Model model = models.get();
    for (int choice : path.choices()) {
      model.take(model.choices().get(choice));
    }
    return model;
  }

  private void report(Path violating) {
    try {
      Model model = replay(violating);
      model.choices();
      model.check();
    } catch (Violation e) {
      violation = trace(violating) + e.getMessage();
      return;
    }
    throw new AssertionError(trace(violating) + "a violation that does not happen again");
  }

  private List<Open> diveFrom(Open start) {
    Model model = replay(start.path);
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
    private int statesLeft = statesOfADive;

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
        for (int i = 0; i < choices.size() && violation == null; i++) {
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
        Fingerprint state = Fingerprint.of(model.describe());
        if (comparesTwins) {
          compareWithTwin(state, path);
        }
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

    private void compareWithTwin(Fingerprint state, Path path) {
      Twin found = new Twin(path, successors(path));
      Twin known = twins.putIfAbsent(state, found);
      if (known != null && !known.successors.equals(found.successors)) {
        unlikeTwins = trace(known.path) + trace(path);
      }
    }

    private Fingerprint successors(Path path) {
      List<String> successors = new ArrayList<>();
      List<Choice> choices = model.choices();
      undo.save();
      for (Choice choice : choices) {
        // Which of several replicas that are alike it is makes no difference.
        String label = REPLICAS.matcher(choice.label().get()).replaceAll("");
        try {
          model.take(choice);
          successors.add(label + " -> " + model.describe());
        } catch (Violation e) {
          report(new Path(path, choices.indexOf(choice)));
        }
        undo.rollBack();
      }
      undo.release();
      Collections.sort(successors);
      return Fingerprint.of(String.join("\n", successors));
    }
  }

  private String trace(Path path) {
    Model model = models.get();
    List<String> steps = new ArrayList<>();
    try {
      for (int choice : path.choices()) {
        Choice next = model.choices().get(choice);
        steps.add(next.label().get());
        model.take(next);
      }
    } catch (Violation expected) {
      // At the last step; its message follows.
    }
    return String.join("\n", steps) + "\n=> ";
  }
}

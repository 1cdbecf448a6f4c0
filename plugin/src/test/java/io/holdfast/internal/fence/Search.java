// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import io.holdfast.internal.fence.ModelStorage.Violation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Visits every state that the {@link World} can reach within bounds.
 *
 * <p>The production code under search cannot be copied, so a state is kept as the choices that lead
 * to it, and made again from the beginning. States are told apart by 128 bits of a hash of all that
 * can make a difference later.
 */
final class Search {
  /**
   * @param states how many different states were visited
   * @param violation what went wrong, after the choices that led there
   */
  record Result(int states, Optional<String> violation) {}

  /** Marks a choice that leaves the reader of the feed as it is. A replay saves its reads. */
  private static final int IDLE_READER = 0x80;

  private static final String VIOLATED = "violated";
  private static final Pattern REPLICAS = Pattern.compile("( @| reaches | on )[ABC]+");

  /** A search makes many exceptions. On the test's thread, each would record JUnit's deep stack. */
  private static final ForkJoinPool THREADS = new ForkJoinPool();

  private final Bounds bounds;
  private final Fault fault;

  /** Whether a new state's first choice is taken at once, which saves making the state again. */
  private final boolean dives;

  private int[] parents = new int[1 << 16];
  private byte[] choices = new byte[1 << 16];
  private byte[] counts = new byte[1 << 16];
  private int states;
  private long[] table = new long[1 << 18];
  private volatile int violated = -1;
  private String violation = "";

  private Search(Bounds bounds, Fault fault, boolean dives) {
    this.dives = dives;
    this.bounds = bounds;
    this.fault = fault;
  }

  /** Searches breadth first, so that a violation comes with a shortest trace. */
  static Result run(Bounds bounds, Fault fault) {
    return new Search(bounds, fault, false).run();
  }

  /** Visits the same states in less time. The trace of a violation may be longer than needed. */
  static Result dive(Bounds bounds, Fault fault) {
    // The checks of a sweep and of damage change storage, so a world cannot go on after them.
    Search search = new Search(bounds, fault, !bounds.sweep() && !bounds.damage());
    return CompletableFuture.supplyAsync(search::run, THREADS).join();
  }

  /**
   * Looks for two states that the search would take for one although they do not go on alike: the
   * traces to both, if there are any. For small bounds. With a planted bug, it looks as far as the
   * search would.
   */
  static Optional<String> findUnlikeTwins(Bounds bounds, Fault fault) {
    return new Search(bounds, fault, false).findUnlikeTwins();
  }

  private Optional<String> findUnlikeTwins() {
    record Twin(Supplier<String> trace, List<String> successors) {}
    Map<String, Twin> known = new HashMap<>();
    Deque<int[]> unvisited = new ArrayDeque<>(List.of(new int[0]));
    while (!unvisited.isEmpty()) {
      int[] path = unvisited.remove();
      List<String> successors = successors(path);
      if (successors.contains(VIOLATED)) {
        return Optional.empty();
      }
      Twin twin =
          known.putIfAbsent(
              replay(path).describe().toString(), new Twin(() -> trace(path), successors));
      if (twin == null) {
        for (int choice = 0; choice < successors.size(); choice++) {
          unvisited.add(extended(path, choice));
        }
      } else if (!twin.successors.equals(successors)) {
        return Optional.of(twin.trace.get() + trace(path));
      }
    }
    return Optional.empty();
  }

  private List<String> successors(int[] path) {
    List<String> successors = new ArrayList<>();
    World first = replay(path);
    int count = first.choices().size();
    for (int choice = 0; choice < count; choice++) {
      World world = choice == 0 ? first : replay(path);
      World.Choice next = world.choice(choice);
      // Which of several replicas that are alike it is makes no difference.
      String label = REPLICAS.matcher(next.label().get()).replaceAll("");
      try {
        world.take(next);
        world.checkStep();
        world.check();
        successors.add(label + " -> " + world.describe());
      } catch (Violation e) {
        return List.of(VIOLATED);
      }
    }
    Collections.sort(successors);
    return successors;
  }

  private static int[] extended(int[] path, int choice) {
    int[] longer = Arrays.copyOf(path, path.length + 1);
    longer[path.length] = choice;
    return longer;
  }

  private Result run() {
    World first = new World(bounds, fault);
    add(-1, 0, first.describe());
    counts[0] = (byte) first.choices().size();
    int from = 0;
    while (from < states && violated < 0) {
      int to = states;
      IntStream.range(from, to).parallel().forEach(this::expand);
      from = to;
    }
    return new Result(
        states, violated < 0 ? Optional.empty() : Optional.of(trace(path(violated)) + violation));
  }

  /** Takes the choices of a state that were not taken when it was found. */
  private void expand(int state) {
    int[] path = path(state);
    int count = count(state);
    for (int choice = dives && state > 0 ? 1 : 0; choice < count && violated < 0; choice++) {
      World world = replay(path);
      int found = take(world, state, choice);
      while (dives && found >= 0 && count(found) > 0) {
        found = take(world, found, 0);
      }
    }
  }

  /** Returns the state that a choice leads to if it is new and right, otherwise -1. */
  private int take(World world, int state, int choice) {
    try {
      boolean hasRead = world.take(world.choice(choice));
      world.checkStep();
      int found = add(state, hasRead ? choice : choice | IDLE_READER, world.describe());
      if (found >= 0) {
        int count = world.choices().size();
        synchronized (this) {
          counts[found] = (byte) count;
        }
        world.check();
      }
      return found;
    } catch (Violation e) {
      violate(state, choice, e);
      return -1;
    }
  }

  private synchronized int count(int state) {
    return counts[state];
  }

  private synchronized void violate(int state, int choice, Violation e) {
    if (violated < 0) {
      append(state, choice);
      violation = String.valueOf(e.getMessage());
      violated = states - 1;
    }
  }

  private synchronized int[] path(int state) {
    int length = 0;
    for (int s = state; s > 0; s = parents[s]) {
      length++;
    }
    int[] path = new int[length];
    for (int s = state; s > 0; s = parents[s]) {
      path[--length] = Byte.toUnsignedInt(choices[s]);
    }
    return path;
  }

  private World replay(int[] path) {
    World world = new World(bounds, fault);
    for (int choice : path) {
      World.Choice next = world.choice(choice & ~IDLE_READER);
      if ((choice & IDLE_READER) == 0) {
        world.take(next);
      } else {
        world.takeWithoutReader(next);
      }
    }
    return world;
  }

  private String trace(int[] path) {
    World world = new World(bounds, fault);
    List<String> steps = new ArrayList<>();
    try {
      for (int choice : path) {
        World.Choice next = world.choice(choice & ~IDLE_READER);
        steps.add(next.label().get());
        world.take(next);
      }
    } catch (Violation expected) {
      // At the last step; its message follows.
    }
    return String.join("\n", steps) + "\n=> ";
  }

  /** Returns the number of the state if it is new, otherwise -1. */
  private int add(int parent, int choice, CharSequence description) {
    long high = 0x9E3779B97F4A7C15L;
    long low = 0xC2B2AE3D27D4EB4FL;
    for (int i = 0; i < description.length(); i++) {
      char c = description.charAt(i);
      high = Long.rotateLeft((high ^ c) * 0xFF51AFD7ED558CCDL, 31);
      low = Long.rotateLeft((low + c) * 0xC4CEB9FE1A85EC53L, 27) ^ high;
    }
    synchronized (this) {
      if (!isNew(high, low == 0 ? 1 : low)) {
        return -1;
      }
      append(parent, choice);
      return states - 1;
    }
  }

  private void append(int parent, int choice) {
    if (states == parents.length) {
      parents = Arrays.copyOf(parents, states * 2);
      choices = Arrays.copyOf(choices, states * 2);
      counts = Arrays.copyOf(counts, states * 2);
    }
    parents[states] = parent;
    choices[states] = (byte) choice;
    states++;
  }

  /** Open addressing, at most half full; a pair of zeros is free. */
  private boolean isNew(long high, long low) {
    if (states * 4L > table.length) {
      long[] old = table;
      table = new long[old.length * 2];
      for (int i = 0; i < old.length; i += 2) {
        if (old[i + 1] != 0) {
          place(old[i], old[i + 1]);
        }
      }
    }
    return place(high, low);
  }

  private boolean place(long high, long low) {
    int mask = table.length - 1;
    int at = (int) (low * 2) & mask;
    while (table[at + 1] != 0) {
      if (table[at] == high && table[at + 1] == low) {
        return false;
      }
      at = at + 2 & mask;
    }
    table[at] = high;
    table[at + 1] = low;
    return true;
  }
}

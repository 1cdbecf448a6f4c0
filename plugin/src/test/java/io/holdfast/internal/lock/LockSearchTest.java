// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.lock.LockWorld.Bug;
import io.holdfast.internal.lock.LockWorld.Command;
import io.holdfast.internal.lock.LockWorld.Write;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs {@link LockWorld} with every sequence of choices. */
class LockSearchTest {
  /** Ends a run that has reached a state of an earlier one. */
  private static final class Visited extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private record Choice(int taken, int bound) {}

  private final List<Choice> path = new ArrayList<>();
  private final Set<String> visited = new HashSet<>();
  private int depth;

  @ParameterizedTest
  @EnumSource
  void noNodeAcknowledgesWhatItWroteAfterALockAndNewNodesWork(Command command) {
    for (Write write : Write.values()) {
      assertThat(search(command, write, Bug.NONE)).as("%s after %s", write, path).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "REGISTERS_AFTER_READING_THE_LOCK, SWITCH, APPEND",
    "READS_WRITERS_BEFORE_LOCKING, SWITCH, APPEND",
    "SENDS_NO_NOTICE, SWITCH, APPEND",
    "SENDS_NO_NOTICE, MIGRATE, APPEND",
    "KEEPS_THE_GENERATION, SWITCH, APPEND",
    "KEEPS_THE_GENERATION, SWITCH, CONDITIONAL",
    "READS_SETTINGS_BEFORE_THE_LOCK, SWITCH, APPEND",
    "RESTORE_DROPS_THE_NOTICES, RESTORE, APPEND",
    "OVERLOOKS_OTHER_QUORUMS, SWITCH, BID",
    "NEVER_UNLOCKS, SWITCH, APPEND",
    "TAKES_AN_UNKNOWN_VERSION_FOR_ZERO, MIGRATE, APPEND",
    "OVERLOOKS_A_PENDING_RAISE, MIGRATE, APPEND",
    "PREPARATION_UNLOCKS, RETURN, CONDITIONAL",
    "ANOTHER_COMMAND_BECOMES_THE_HOLDER, RETURN, CONDITIONAL",
    "HIDES_THE_CUT, RETURN, CONDITIONAL"
  })
  void findsAPlantedBug(Bug bug, Command command, Write write) {
    assertThat(search(command, write, bug)).isNotEmpty();
  }

  /** The violations of the first run that has any. */
  private List<String> search(Command command, Write write, Bug bug) {
    path.clear();
    visited.clear();
    do {
      depth = 0;
      List<String> violations = run(new LockWorld(command, write, bug, this::choose));
      if (!violations.isEmpty()) {
        return violations;
      }
    } while (advance());
    System.out.println(command + " beside " + write + ": " + visited.size() + " states");
    return List.of();
  }

  private static List<String> run(LockWorld world) {
    try {
      return world.run();
    } catch (Visited e) {
      return List.of();
    }
  }

  private int choose(int bound, Supplier<String> state) {
    if (depth == path.size()) {
      if (!visited.add(state.get())) {
        throw new Visited();
      }
      path.add(new Choice(0, bound));
    }
    return path.get(depth++).taken();
  }

  private boolean advance() {
    while (!path.isEmpty()) {
      Choice last = path.remove(path.size() - 1);
      if (last.taken() + 1 < last.bound()) {
        path.add(new Choice(last.taken() + 1, last.bound()));
        return true;
      }
    }
    return false;
  }
}

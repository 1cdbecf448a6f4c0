// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

class SearchTest {
  private static final AtomicInteger STATIC_STEPS = new AtomicInteger();
  private static final AtomicInteger STATIC_CHECKS = new AtomicInteger();

  /** Four counters from 0 to 9. Each keeps its value in another way. */
  private static class Counters implements Model {
    private final Map<Integer, Boolean> inTree = new TreeMap<>();
    private final byte[] inArray = new byte[7];
    private long inHighBits;
    private CompletableFuture<Boolean> request = new CompletableFuture<>();
    private int answered;

    Counters() {
      awaitAnswer(new AtomicInteger());
    }

    /** Only the callback knows the count. */
    private void awaitAnswer(AtomicInteger count) {
      request = new CompletableFuture<>();
      var _ =
          request.thenRun(() -> {
            answered = count.incrementAndGet();
            awaitAnswer(count);
          });
    }

    final List<Integer> values() {
      return List.of(inTree.size(), (int) inArray[6], (int) (inHighBits >> 40), answered);
    }

    @Override
    public List<Choice> choices() {
      List<Choice> all =
          List.of(
              new Choice(() -> "tree", () -> inTree.put(inTree.size(), true)),
              new Choice(() -> "array", () -> inArray[6]++),
              new Choice(() -> "bits", () -> inHighBits += 1L << 40),
              new Choice(() -> "answer", () -> request.complete(true)));
      List<Choice> allowed = new ArrayList<>(all);
      allowed.removeIf(choice -> values().get(all.indexOf(choice)) == 9);
      return allowed;
    }

    @Override
    public void take(Choice choice) {
      choice.action().run();
    }

    @Override
    public void check() {
      inTree.clear(); // The search must undo this.
    }

    @Override
    public String describe() {
      return values().toString();
    }
  }

  @Test
  void visitsEveryStateOnce() {
    Search.Result all = new Search.Result(10_000, Optional.empty());
    assertThat(Search.dive(Counters::new)).isEqualTo(all);
    assertThat(Search.breadthFirst(Counters::new)).isEqualTo(all);
  }

  @Test
  void tellsTheWayToAViolation() {
    class Broken extends Counters {
      @Override
      public void check() {
        if (values().equals(List.of(0, 0, 0, 2))) {
          throw new Violation("two answers");
        }
      }
    }
    assertThat(Search.dive(Broken::new).violation()).contains("answer\nanswer\n=> two answers");
  }

  @Test
  void findsWhatADescriptionLeavesOut() {
    class Vague extends Counters {
      @Override
      public String describe() {
        return Integer.toString(values().get(0) * values().get(1));
      }
    }
    assertThatThrownBy(() -> Search.comparingTwins(Vague::new)).hasMessageContaining("unlike twin");
  }

  @Test
  void findsAViolationThatATwinOfTheFirstStateHides() {
    class Blind extends Counters {
      @Override
      public void take(Choice choice) {
        super.take(choice);
        if (values().contains(2)) {
          throw new Violation("the same step twice");
        }
      }

      @Override
      public String describe() {
        return "always the same";
      }
    }
    assertThatThrownBy(() -> Search.comparingTwins(Blind::new)).hasMessageContaining("unlike twin");
  }

  @Test
  void refusesAViolationThatItCannotRepeat() {
    class Phantom extends Counters {
      @Override
      public void check() {
        if (STATIC_CHECKS.getAndIncrement() == 0) {
          throw new Violation("only once");
        }
      }
    }
    assertThatThrownBy(() -> Search.dive(Phantom::new))
        .hasMessageContaining("does not happen again");
  }

  /** Whichever thread notices it. */
  @RepeatedTest(20)
  void refusesStateThatItCannotUndo() {
    class Leaking extends Counters {
      @Override
      public void take(Choice choice) {
        super.take(choice);
        STATIC_STEPS.incrementAndGet();
      }

      @Override
      public String describe() {
        return super.describe() + STATIC_STEPS;
      }
    }
    assertThatThrownBy(() -> Search.dive(Leaking::new))
        .hasMessageContaining("the same choices have led to two states");
  }
}

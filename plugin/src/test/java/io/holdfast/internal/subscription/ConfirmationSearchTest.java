// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.feed.FeedFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Random histories in which instances of an old build read the feed while a new build starts, and
 * leaves again. Reads of the stored build take effect and answer at any later step. The feed is a
 * counter; the streams of real instances are tested live.
 */
class ConfirmationSearchTest {
  enum Bug {
    NONE,
    /** An instance uses a read that is in flight already. */
    JOINS_EARLIER_READ,
    /** An instance reads the build first, and then the feed. */
    CONFIRMS_FIRST,
    /** An instance checks its build, but not which builds that awaits. */
    IGNORES_AWAITED
  }

  private static final Build OLD =
      Build.of("s", FeedFilter.all().tag("t"), Map.of(), List.of(), true);
  private static final Build NEW = Build.of("s", FeedFilter.all(), Map.of(), List.of(), true);

  private record Row(Build build, Lineage lineage) {
    Row replacedBy(Build next) {
      return new Row(next, lineage.after(build, next));
    }
  }

  private static final class History {
    Row row = new Row(OLD, Lineage.beginningWith(OLD));
    Row known = row;
    final List<Runnable> inFlight = new ArrayList<>();
    final SharedRead<Row> shared = new SharedRead<>(this::readRow);
    CompletableFuture<Row> latest = completedFuture(row);
    int appended;
    int appendedAtStart = Integer.MAX_VALUE;
    int passed;
    int unanswered;

    CompletionStage<Row> readRow() {
      CompletableFuture<Row> answer = new CompletableFuture<>();
      latest = answer;
      inFlight.add(
          () -> {
            Row read = row;
            inFlight.add(() -> answer.complete(read));
          });
      return answer;
    }

    void readFeed(Bug bug) {
      int read = appended;
      List<Build> used = known.lineage().awaited();
      unanswered++;
      CompletionStage<Row> confirmation =
          bug == Bug.JOINS_EARLIER_READ && !latest.isDone() ? latest : shared.get();
      confirmation.thenAccept(
          now -> {
            known = now;
            unanswered--;
            boolean isConfirmed =
                now.build().equals(OLD)
                    && (bug == Bug.IGNORES_AWAITED || now.lineage().awaited().equals(used));
            if (isConfirmed && !used.contains(NEW)) {
              passed = Math.max(passed, bug == Bug.CONFIRMS_FIRST ? appended : read);
            }
          });
    }

    boolean skipsEvents(Random random, Bug bug) {
      for (int step = 0; step < 60 || !inFlight.isEmpty(); step++) {
        int choice = step < 60 ? random.nextInt(3) : 2;
        if (step == 30) {
          appendedAtStart = appended;
          row = row.replacedBy(NEW);
        } else if (step == 40) {
          row = row.replacedBy(OLD);
        } else if (choice == 0) {
          appended++;
        } else if (choice == 1) {
          readFeed(bug);
        } else if (!inFlight.isEmpty()) {
          inFlight.remove(random.nextInt(inFlight.size())).run();
        }
      }
      assertThat(unanswered).isZero();
      return passed > appendedAtStart;
    }
  }

  @ParameterizedTest
  @EnumSource(Bug.class)
  void skipsEventsOnlyWithAPlantedBug(Bug bug) {
    OptionalInt failing =
        IntStream.range(0, 1_000)
            .filter(seed -> new History().skipsEvents(new Random(seed), bug))
            .findFirst();
    assertThat(failing.isPresent()).as("seed %s", failing).isEqualTo(bug != Bug.NONE);
  }
}

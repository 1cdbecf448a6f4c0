// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.EventStore;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.subscription.store.SubscriptionStore.Subscription;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Random histories in which instances of an old build read the feed while a new build starts, and
 * leaves again. Reads of the stored build take effect and answer at any later step. {@link
 * KnownDefinition} decides what they may use. The feed is a counter; the streams of real instances
 * are tested live.
 */
class ConfirmationSearchTest {
  enum Bug {
    NONE,
    /** A read answers with the row that the previous read has found. */
    STALE_READ,
    /** An instance reads the build first, and then the feed. */
    CONFIRMS_FIRST,
    /** A read returns the build, but not which builds that awaits. */
    IGNORES_AWAITED
  }

  private static final FeedFilter FILTER = FeedFilter.all().tag("t");

  /** A selection asks only for the known types. */
  private static final EventStore STORE =
      (EventStore)
          Proxy.newProxyInstance(
              EventStore.class.getClassLoader(),
              new Class<?>[] {EventStore.class},
              (proxy, method, arguments) -> Map.of());

  private static final Build OLD = Build.of("s", FILTER, Map.of(), List.of(), true);
  private static final Build NEW = Build.of("s", FeedFilter.all(), Map.of(), List.of(), true);

  private static final Lineage AT_FIRST = Lineage.beginningWith(OLD);
  private static final Subscription BEFORE = row(OLD, AT_FIRST);
  private static final Subscription ROLLED_OUT = row(NEW, AT_FIRST.after(OLD, NEW));
  private static final Subscription ROLLED_BACK =
      row(OLD, AT_FIRST.after(OLD, NEW).after(NEW, OLD));

  private static Subscription row(Build build, Lineage lineage) {
    UUID id = new UUID(0, 0);
    String stored = new Build.Stored(build, "node", Build.Phase.UP, id, lineage, false).text();
    return new Subscription(1, id, FeedOffset.beginning(), false, 1, 0, stored, null);
  }

  private static final class History {
    final Bug bug;
    final List<Runnable> inFlight = new ArrayList<>();
    final KnownDefinition known = new KnownDefinition(STORE, FILTER, OLD, BEFORE, this::readRow);
    Subscription row = BEFORE;
    Subscription lastRead = BEFORE;
    int appended;
    int appendedAtStart = Integer.MAX_VALUE;
    int passed;
    int unanswered;

    History(Bug bug) {
      this.bug = bug;
    }

    CompletionStage<Subscription> readRow() {
      CompletableFuture<Subscription> answer = new CompletableFuture<>();
      inFlight.add(
          () -> {
            Subscription read = bug == Bug.STALE_READ ? lastRead : row;
            lastRead = row;
            inFlight.add(() -> answer.complete(read));
          });
      return answer;
    }

    void readFeed() {
      Selection used = known.selection(known.latest());
      unanswered++;
      known
          .confirmed(used, appended)
          .whenComplete(
              (read, failure) -> {
                unanswered--;
                if (failure == null && !used.widest().includes("stream", "Untagged", Set.of())) {
                  passed = Math.max(passed, bug == Bug.CONFIRMS_FIRST ? appended : read);
                }
              });
    }

    boolean skipsEvents(Random random) {
      for (int step = 0; step < 60 || !inFlight.isEmpty(); step++) {
        int choice = step < 60 ? random.nextInt(3) : 2;
        if (step == 30) {
          appendedAtStart = appended;
          row = ROLLED_OUT;
        } else if (step == 40) {
          row = bug == Bug.IGNORES_AWAITED ? BEFORE : ROLLED_BACK;
        } else if (choice == 0) {
          appended++;
        } else if (choice == 1) {
          readFeed();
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
            .filter(seed -> new History(bug).skipsEvents(new Random(seed)))
            .findFirst();
    assertThat(failing.isPresent()).as("seed %s", failing).isEqualTo(bug != Bug.NONE);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.serialization;

import static io.holdfast.internal.reserved.ReservedSubjects.ERASURE_PREFIX;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Simulates two writers of this build and one of release 186bd455. Requests take effect in any
 * order, also after they have failed. A reader follows the rows as all releases do, and must have
 * met each subject when its erasure completes. Rows are atomic here; live tests cover the CQL.
 */
class ErasureLogTest {
  enum Bug {
    NONE,
    /** A subject's number is stored while entries before it may be missing. */
    INDEXES_EARLY,
    /** The row {@code last} passes entries that may be missing. */
    PUBLISHES_EARLY
  }

  @Test
  void logsManyErasuresInFewRoundTrips() {
    Table table = new Table(Bug.NONE, () -> false);
    ErasureLog log = new ErasureLog(table);
    var calls = IntStream.range(0, 500).mapToObj(i -> log.erase("person-" + i)).toList();

    int roundTrips = 0;
    for (; !table.pending.isEmpty(); roundTrips++) {
      List<Runnable> inFlight = List.copyOf(table.pending);
      table.pending.clear();
      inFlight.forEach(Runnable::run);
    }

    assertThat(calls).allSatisfy(call -> assertThat(call).isCompleted());
    assertThat(table.followed).hasSize(500);
    assertThat(roundTrips).isLessThanOrEqualTo(10);
    assertThat(table.conditionalWrites).isEqualTo(2 * 500 + 2);
  }

  @Test
  void aReaderMissesNoErasure() {
    assertThat(seedsWithAMiss(Bug.NONE)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void findsPlantedBug(Bug bug) {
    assertThat(seedsWithAMiss(bug).findFirst()).isPresent();
  }

  private static IntStream seedsWithAMiss(Bug bug) {
    return IntStream.range(0, 1_000).filter(seed -> misses(new Random(seed), bug));
  }

  private static boolean misses(Random random, Bug bug) {
    Table table = new Table(bug, () -> random.nextInt(20) == 0);
    List<Function<String, CompletionStage<?>>> writers =
        List.of(new ErasureLog(table)::erase, new ErasureLog(table)::erase, table::logAsReleased);
    List<String> due = new ArrayList<>();
    random.ints(16, 0, 12).forEach(person -> due.add("person-" + person));
    List<Boolean> wereFollowed = new ArrayList<>();
    while (!due.isEmpty() || !table.pending.isEmpty()) {
      if (!due.isEmpty() && (table.pending.isEmpty() || random.nextBoolean())) {
        String subject = due.remove(0);
        writers
            .get(random.nextInt(writers.size()))
            .apply(subject)
            .thenApply(done -> wereFollowed.add(table.followed.contains(subject)))
            .exceptionally(failure -> due.add(subject));
      } else {
        table.pending.remove(random.nextInt(table.pending.size())).run();
      }
    }
    assertThat(wereFollowed).hasSize(16);
    return wereFollowed.contains(false);
  }

  private static final class Table implements SubjectKeyStore {
    private final Bug bug;
    private final Supplier<Boolean> fails;
    private final Map<String, StoredKey> rows = new HashMap<>();
    private final RuntimeException timeout = new RuntimeException("no answer");
    final List<Runnable> pending = new ArrayList<>();
    final Set<String> followed = new HashSet<>();
    int conditionalWrites;
    private long cursor;

    Table(Bug bug, Supplier<Boolean> fails) {
      this.bug = bug;
      this.fails = fails;
    }

    private <T> CompletionStage<T> request(Supplier<T> effect) {
      CompletableFuture<T> answer = new CompletableFuture<>();
      boolean isLost = fails.get();
      if (isLost || fails.get()) {
        pending.add(() -> answer.completeExceptionally(timeout));
      }
      if (!isLost) {
        pending.add(() -> {
          T result = effect.get();
          while (cursor < number("last")) {
            value(Long.toString(++cursor)).ifPresent(followed::add);
          }
          answer.complete(result);
        });
      }
      return answer;
    }

    private Optional<String> value(String name) {
      return Optional.ofNullable(rows.get(ERASURE_PREFIX + name))
          .map(row -> row.encrypted().utf8String());
    }

    private long number(String name) {
      return value(name).map(Long::parseLong).orElse(0L);
    }

    private static StoredKey row(String name, Object value) {
      ByteString bytes = ByteString.fromString(value.toString());
      return new StoredKey(ERASURE_PREFIX + name, bytes, null, Instant.EPOCH);
    }

    private long set(String name, long number) {
      rows.put(ERASURE_PREFIX + name, row(name, number));
      return number;
    }

    private long raiseLast(long number) {
      return set("last", Math.max(number, number("last")));
    }

    /** The release trusts a subject's number, or else tries one number after the other. */
    CompletionStage<Long> logAsReleased(String subject) {
      return request(() -> number("of:" + subject))
          .thenCompose(known ->
              known > 0
                  ? completedFuture(known)
                  : request(() -> number("last")).thenCompose(last -> take(last + 1, subject)))
          .thenCompose(number -> request(() -> raiseLast(number)));
    }

    private CompletionStage<Long> take(long number, String subject) {
      return create(row(Long.toString(number), subject))
          .thenCompose(stored ->
              stored.encrypted().utf8String().equals(subject)
                  ? request(() -> set("of:" + subject, number))
                  : take(number + 1, subject));
    }

    @Override
    public CompletionStage<StoredKey> create(StoredKey row) {
      conditionalWrites++;
      return request(() -> plant(rows.computeIfAbsent(row.subject(), absent -> row)));
    }

    private StoredKey plant(StoredKey stored) {
      String name = stored.subject().substring(ERASURE_PREFIX.length());
      boolean isEntry = Character.isDigit(name.charAt(0));
      if (isEntry && bug == Bug.INDEXES_EARLY) {
        set("of:" + stored.encrypted().utf8String(), Long.parseLong(name));
      } else if (isEntry && bug == Bug.PUBLISHES_EARLY) {
        raiseLast(Long.parseLong(name));
      }
      return stored;
    }

    @Override
    public CompletionStage<Void> overwrite(StoredKey row) {
      return request(() -> rows.merge(row.subject(), row, (before, now) -> now)).thenRun(() -> {});
    }

    @Override
    public CompletionStage<Optional<StoredKey>> read(String name) {
      return request(() -> Optional.ofNullable(rows.get(name)));
    }

    @Override
    public CompletionStage<Boolean> erase(String subject) {
      conditionalWrites++;
      return request(() -> true);
    }

    @Override
    public CompletionStage<Boolean> replace(StoredKey former, ByteString value) {
      conditionalWrites++;
      StoredKey next = new StoredKey(former.subject(), value, null, Instant.EPOCH);
      return request(() -> rows.replace(former.subject(), former, next));
    }

    @Override
    public Supplier<CompletionStage<List<StoredKey>>> readAll() {
      throw new AssertionError("the log must not scan the keys");
    }
  }
}

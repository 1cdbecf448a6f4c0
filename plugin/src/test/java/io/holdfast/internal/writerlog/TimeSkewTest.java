// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A batch is not sent before a stored skew includes its times. */
class TimeSkewTest {
  private static final Instant NOW = Instant.parse("2027-01-01T12:00:00.500Z");

  private record Write(TimeSkew skew, CompletableFuture<Void> answer) {}

  private final List<Write> writes = new ArrayList<>();
  private final StoredSkew stored = new StoredSkew(storage(), new UUID(0, 1));

  private WriterStorage storage() {
    return (WriterStorage)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {WriterStorage.class},
            (proxy, method, arguments) -> {
              Write write = new Write((TimeSkew) arguments[2], new CompletableFuture<>());
              writes.add(write);
              return write.answer();
            });
  }

  private CompletionStage<?> include(long lagSeconds, long leadSeconds) {
    return stored.include(new TimeSkew(lagSeconds, leadSeconds), () -> completedFuture(1L));
  }

  @Test
  void includesAnyTime() {
    long now = NOW.toEpochMilli();
    for (long millis : List.of(Long.MIN_VALUE, 0L, now - 8_001, now, now + 1, Long.MAX_VALUE)) {
      TimeSkew skew = TimeSkew.of(LongStream.of(millis).summaryStatistics(), NOW, NOW);

      assertThat(Instant.ofEpochMilli(millis))
          .isBetween(NOW.minusSeconds(skew.lagSeconds()), NOW.plusSeconds(skew.leadSeconds()));
    }
  }

  @Test
  void onlyBatchesBeyondTheSkewWaitAndTheyShareAWrite() {
    List<CompletionStage<?>> late = List.of(include(64, 0), include(32, 0));

    assertThat(include(8, 0)).isCompleted();
    assertThat(late).allSatisfy(batch -> assertThat(batch).isNotDone());
    writes.get(0).answer().complete(null);
    assertThat(late).allSatisfy(batch -> assertThat(batch).isCompleted());
    assertThat(include(64, 0)).isCompleted();
    assertThat(writes).hasSize(1);
  }

  @Test
  void aFailedWriteIsRetriedAndCannotReplaceALaterOne() {
    CompletionStage<?> first = include(64, 0);
    writes.get(0).answer().completeExceptionally(new IllegalStateException("timeout"));

    assertThat(first).isCompletedExceptionally();
    assertThat(include(16, 0)).isNotDone();
    assertThat(include(0, 1)).isNotDone();
    assertThat(writes)
        .extracting(Write::skew)
        .containsExactly(new TimeSkew(64, 0), new TimeSkew(64, 0), new TimeSkew(64, 1));
    assertThat(writes.get(2).skew().rank()).isGreaterThan(writes.get(0).skew().rank());
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.eventstore.UnavailableException;
import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.entity.Streams;
import io.holdfast.test.Patience;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RetryUntilReadyTest {
  private static final String PATH = "tenant2.event-store.append-timeout";
  private static final Duration TIMEOUT = Duration.ofHours(1);

  private final CompletableFuture<Void> timeout = new CompletableFuture<>();

  /** The timeout passes when a test completes it; all other pauses pass at once. */
  private final Clocks clocks =
      new Clocks(
          InstantSource.system(),
          System::nanoTime,
          time -> time.equals(TIMEOUT) ? timeout : completedFuture(null));

  /** Streams whose {@code ready} gives these answers in turn, and then none. */
  private static Streams streams(List<CompletionStage<Void>> answers) {
    Queue<CompletionStage<Void>> left = new ArrayDeque<>(answers);
    return (Streams)
        Proxy.newProxyInstance(
            RetryUntilReadyTest.class.getClassLoader(),
            new Class<?>[] {Streams.class},
            (streams, method, arguments) -> {
              if (method.getName().equals("hasEnded")) {
                return false;
              } else if (method.getName().equals("unfinishedStart")) {
                return Optional.empty();
              }
              assertThat(method.getName()).isEqualTo("ready");
              CompletionStage<Void> next = left.poll();
              return next == null ? new CompletableFuture<Void>() : next;
            });
  }

  private CompletionStage<Void> ask(List<CompletionStage<Void>> answers) {
    return RetryUntilReady.ask(streams(answers), clocks, TIMEOUT, PATH);
  }

  private static CompletionStage<Void> notYet() {
    return failedFuture(new TimeoutException("not yet"));
  }

  @Test
  void asksAgainUntilTheyAre() throws Exception {
    Patience.get(ask(List.of(notYet(), notYet(), completedFuture(null))));
  }

  @Test
  void endsAtOnceWhereTimeChangesNothing() {
    assertThatThrownBy(() ->
            Patience.get(ask(List.of(notYet(), failedFuture(new IllegalStateException("wrong"))))))
        .hasCauseInstanceOf(UnavailableException.class)
        .hasMessageContaining("wrong");
  }

  /** Also where the question after it is not answered. */
  @Test
  void saysAtTheEndWhyTheyWereNotReadyLast() {
    CompletionStage<Void> ready = ask(List.of(notYet()));
    timeout.complete(null);

    assertThatThrownBy(() -> Patience.get(ready))
        .hasCauseInstanceOf(UnavailableException.class)
        .hasMessageContaining("not yet");
  }

  @Test
  void triesAgainOnlyAfterAnAttemptDuringWhichTablesWereCreated() {
    AtomicLong attempts = new AtomicLong();
    Streams twoTables =
        (Streams)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Streams.class},
                (streams, schemaChanges, arguments) -> Math.min(attempts.get(), 2));

    CompletionStage<Void> ready =
        RetryUntilReady.throughSetup(
            twoTables,
            () -> failedFuture(new TimeoutException("attempt " + attempts.incrementAndGet())));

    assertThatThrownBy(() -> Patience.get(ready)).hasMessageContaining("attempt 3");
  }

  @Test
  void namesTheTimeoutWhereNothingWasAnswered() {
    CompletionStage<Void> ready = ask(List.of());
    timeout.complete(null);

    assertThatThrownBy(() -> Patience.get(ready))
        .hasCauseInstanceOf(UnavailableException.class)
        .hasMessageContaining(PATH);
  }
}

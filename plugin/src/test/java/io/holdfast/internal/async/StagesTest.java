// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.async;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.test.Patience;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class StagesTest {
  @Test
  void timesOutAlsoIfTheExecutorHasEnded() throws Exception {
    Executor ended =
        task -> {
          throw new RejectedExecutionException();
        };
    CompletableFuture<Void> late = Stages.limited(Duration.ZERO, new CompletableFuture<>(), ended);

    Throwable failure = Patience.get(late.handle((done, thrown) -> thrown));
    assertThat(failure).isInstanceOf(TimeoutException.class);
  }

  @Test
  void workersHaveTheClassLoaderOfTheCaller() throws Exception {
    ClassLoader application = new ClassLoader() {};
    CompletableFuture<ClassLoader> seen = new CompletableFuture<>();
    Runnable task = () -> seen.complete(Thread.currentThread().getContextClassLoader());
    Thread caller = new Thread(() -> SharedThreads.workers().execute(task));
    caller.setContextClassLoader(application);
    caller.start();

    assertThat(Patience.get(seen)).isSameAs(application);
  }
}

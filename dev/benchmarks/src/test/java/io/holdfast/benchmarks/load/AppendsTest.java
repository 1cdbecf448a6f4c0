// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.benchmarks.harness.Measurement;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AppendsTest {
  private final ExecutorService answers = Executors.newFixedThreadPool(2);

  @AfterEach
  void stop() {
    answers.shutdownNow();
  }

  @ParameterizedTest
  @CsvSource({"SAME, 2, 3", "ZIPF, 2, 3", "ZIPF, 100, 10"})
  void aPairIsOfTwoStreams(Load.Choice choice, int streams, int inFlight) throws Exception {
    Measurement.Recorder recorder = new Measurement.Recorder();
    AtomicInteger requests = new AtomicInteger();
    Appends.measure(
        new Load.AppendToTwo(choice, streams, inFlight),
        recorder,
        (first, second) -> {
          if (requests.incrementAndGet() == 1_000) {
            recorder.close();
          }
          return first.equals(second)
              ? CompletableFuture.failedFuture(new IllegalStateException(first))
              : new CompletableFuture<>().completeAsync(() -> first, answers);
        });
    assertThat(requests).hasValueGreaterThanOrEqualTo(1_000);
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.eventstore;

import static io.holdfast.eventstore.WriteStatus.NOT_STORED;
import static io.holdfast.eventstore.WriteStatus.UNKNOWN;
import static io.holdfast.it.fixtures.Stages.get;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.ConcurrencyException;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.Outcome;
import io.holdfast.eventstore.OverloadedException;
import io.holdfast.eventstore.StreamClosedException;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.eventstore.UnknownOutcomeException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OutcomesTest {
  @Test
  void everyFormOfAFailureHasTheSameStatus() {
    Map.of(
            new UnknownOutcomeException("s", "no answer"), UNKNOWN,
            new UnavailableException("s", "down"), NOT_STORED,
            new OverloadedException("s", "busy"), NOT_STORED,
            new StreamClosedException("s"), NOT_STORED,
            new ConcurrencyException("s", ExpectedVersion.noStream(), 1, null), NOT_STORED)
        .forEach((exception, status) -> {
          AppendOutcome one = AppendOutcome.of(exception);
          AppendAllOutcome all =
              new AppendAllOutcome.Failed(exception, List.of((AppendOutcome.Failed) one));
          Outcome<?> any = get(Outcome.of(failedFuture(exception)));

          assertThat(
                  List.of(
                      exception.writeStatus(),
                      one.writeStatus(),
                      all.writeStatus(),
                      any.writeStatus()))
              .containsOnly(status);
          assertThat(List.of(one.failure(), all.failure(), any.failure()))
              .allSatisfy(found -> assertThat(found).containsSame(exception));
        });
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.typesafe.config.ConfigFactory;
import io.holdfast.console.internal.http.Problem;
import io.holdfast.test.Patience;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Bodies that arrive slowly, and bodies that are handled slowly. */
@Tag("slow")
@Tag("sample")
class PaceTest {
  private static final ActorSystem SYSTEM =
      ActorSystem.create(
          "pace",
          ConfigFactory.parseString(
                  "pekko { actor.provider = local, coordinated-shutdown.exit-jvm = off }")
              .withFallback(ConfigFactory.load()));
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  @AfterAll
  static void stop() {
    SYSTEM.terminate();
  }

  private static void assertTooSlow(Source<ByteString, ?> body) {
    assertThatExceptionOfType(ExecutionException.class)
        .isThrownBy(() -> Patience.get(body.via(new Pace(PATIENCE)).runWith(Sink.seq(), SYSTEM)))
        .havingCause()
        .isInstanceOfSatisfying(
            Problem.class, problem -> assertThat(problem.status()).isEqualTo(408));
  }

  @Test
  void endsABodyThatStopsOrTrickles() {
    assertTooSlow(Source.single(ByteString.fromString("a")).concat(Source.never()));
    Duration often = Duration.ofMillis(20);
    assertTooSlow(Source.tick(often, often, ByteString.fromString("a")));
  }

  @Test
  void waitsWhileTheNodeHandlesWhatHasArrived() throws Exception {
    assertThat(
            Patience.get(
                Source.repeat(ByteString.fromString("a"))
                    .take(3)
                    .via(new Pace(PATIENCE))
                    .throttle(1, PATIENCE.multipliedBy(2))
                    .runWith(Sink.seq(), SYSTEM)))
        .hasSize(3);
  }
}

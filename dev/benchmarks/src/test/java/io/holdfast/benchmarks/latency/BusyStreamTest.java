// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.latency.BusyNodes.Cause;
import io.holdfast.benchmarks.load.StreamEvent.Written;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** A window without length ends with its first acknowledged command. */
class BusyStreamTest {
  /** Stores every event, but fails the second command. */
  private static final class Nodes implements BusyNodes {
    final List<Written> events = new ArrayList<>();
    private final Cause cause;

    Nodes(Cause cause) {
      this.cause = cause;
    }

    @Override
    public synchronized CompletionStage<?> sell(int node, String stream, Written event) {
      events.add(event);
      return events.size() == 2
          ? CompletableFuture.failedFuture(new IllegalStateException("planted"))
          : CompletableFuture.completedFuture(event);
    }

    @Override
    public List<Written> stored(String stream) {
      return events;
    }

    @Override
    public Cause causeOf(Throwable failure) {
      return cause;
    }
  }

  @Test
  void countsFailuresByCauseAndAllowsTheEventOfAnUnknownOutcome() throws Exception {
    Nodes nodes = new Nodes(Cause.UNKNOWN);
    BusyStream stream = new BusyStream(nodes, LatencyCase.BUSY_1, "item");

    Figures measured = stream.measure(Duration.ZERO);

    assertThat(measured.requests()).isEqualTo(2);
    assertThat(measured.values()).containsEntry("unknown", 1.0).containsEntry("conflict", 0.0);
    stream.verify();
    nodes.events.remove(1);
    stream.verify();
  }

  @Test
  void findsTheEventOfAFailedCommand() throws Exception {
    BusyStream stream = measured(new Nodes(Cause.CONFLICT));

    assertThatThrownBy(stream::verify)
        .hasMessage("item has the event of command 2, which failed with CONFLICT");
  }

  @Test
  void findsALostEventAndARepeatedOne() throws Exception {
    Nodes nodes = new Nodes(Cause.UNKNOWN);
    BusyStream stream = measured(nodes);

    nodes.events.remove(2);
    assertThatThrownBy(stream::verify).hasMessageContaining("lacks the events of 1 acknowledged");
    nodes.events.add(nodes.events.get(0));
    assertThatThrownBy(stream::verify).hasMessage("item has the event of command 1 twice");
  }

  private static BusyStream measured(Nodes nodes) throws Exception {
    BusyStream stream = new BusyStream(nodes, LatencyCase.BUSY_1, "item");
    stream.measure(Duration.ZERO);
    return stream;
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.OptionalLibrary;
import io.holdfast.internal.metrics.Measurements;
import io.holdfast.internal.metrics.Measurements.Recorder;
import io.holdfast.internal.metrics.MicrometerRecorder;
import io.holdfast.internal.metrics.OperationOutcome;
import io.holdfast.internal.metrics.Problem;
import io.holdfast.internal.metrics.Quantity;
import io.holdfast.internal.metrics.TimedOperation;
import io.holdfast.journal.HoldfastHealthCheck;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HoldfastMetricsTest {
  private final ActorSystem system = ActorSystem.create("metrics");
  private final Measurements measurements = Measurements.get(system);
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

  @AfterEach
  void stop() {
    system.terminate();
  }

  private double counted(String meter) {
    return registry.get(meter).counter().count();
  }

  @Test
  void measuresNothingUntilARegistryIsBound() {
    measurements.add(Quantity.STREAMS_LOST, 1);
    assertThat(measurements.isBound()).isFalse();
    HoldfastMetrics.get(system).bindTo(registry);
    assertThat(measurements.isBound()).isTrue();
    assertThat(counted("holdfast.fence.streams.lost")).isZero();
  }

  @Test
  void timesOperationsByOutcome() {
    HoldfastMetrics.get(system).bindTo(registry);
    measurements.completed(TimedOperation.WRITE, OperationOutcome.SUCCESS, 3_000_000);
    measurements.completed(TimedOperation.WRITE, OperationOutcome.UNKNOWN, 5_000_000);
    assertThat(timer("success").totalTime(TimeUnit.MILLISECONDS)).isEqualTo(3);
    assertThat(timer("unknown").totalTime(TimeUnit.MILLISECONDS)).isEqualTo(5);
    assertThat(timer("unavailable").count()).isZero();
    // One that an operation should not have is counted all the same.
    measurements.completed(TimedOperation.WRITE, OperationOutcome.UNREADABLE, 1);
    assertThat(timer("unreadable").count()).isOne();
  }

  private io.micrometer.core.instrument.Timer timer(String outcome) {
    return registry.get("holdfast.journal.writes").tag("outcome", outcome).timer();
  }

  @Test
  void countsOnceForEachRegistry() {
    SimpleMeterRegistry other = new SimpleMeterRegistry();
    HoldfastMetrics.get(system).bindTo(registry);
    HoldfastMetrics.get(system).bindTo(registry);
    HoldfastMetrics.get(system).bindTo(other);
    measurements.add(Quantity.REPLAYED_EVENTS, 7);
    assertThat(counted("holdfast.journal.replayed")).isEqualTo(7);
    assertThat(other.get("holdfast.journal.replayed").counter().count()).isEqualTo(7);
  }

  @Test
  void aRegistryThatThrowsFailsNobody() {
    measurements.bind(
        "broken",
        () ->
            new Recorder() {
              @Override
              public void completed(
                  TimedOperation operation, OperationOutcome outcome, long nanos) {
                throw new IllegalStateException("broken");
              }

              @Override
              public void add(Quantity quantity, long amount) {
                throw new IllegalStateException("broken");
              }

              @Override
              public void reported(Problem problem) {
                throw new IllegalStateException("broken");
              }
            });
    HoldfastMetrics.get(system).bindTo(registry);
    measurements.completed(TimedOperation.WRITE, OperationOutcome.SUCCESS, 1);
    measurements.add(Quantity.REPLAYED_EVENTS, 7);
    measurements.report(Problem.NO_QUORUM, "1 of 3 replicas");
    assertThat(reports("no-quorum")).isOne();
    assertThat(timer("success").count()).isOne();
    assertThat(counted("holdfast.journal.replayed")).isEqualTo(7);
  }

  private double reports(String problem) {
    return registry.get("holdfast.problems").tag("problem", problem).counter().count();
  }

  @Test
  void countsProblemsByTheirNames() {
    HoldfastMetrics.get(system).bindTo(registry);
    measurements.report(Problem.NO_QUORUM, "1 of 3 replicas");
    measurements.report(Problem.NO_QUORUM, "no replica");
    assertThat(reports("no-quorum")).isEqualTo(2);
    assertThat(reports("disk-full")).isZero();
    assertThat(new HoldfastHealthCheck(system).recentProblems())
        .isEqualTo(Map.of("no-quorum", "no replica"));
  }

  @Test
  void nothingElseNeedsMicrometer() throws Exception {
    OptionalLibrary.assertOnlyNeededBy(
        "micrometer",
        name ->
            name.startsWith(HoldfastMetrics.class.getName())
                || name.startsWith(MicrometerRecorder.class.getName()),
        HoldfastMetrics.class);
  }

  @Test
  void everyProblemIsExplained() throws Exception {
    String page = Files.readString(Path.of("..", "docs", "operations", "monitoring.md"));
    HoldfastMetrics.get(system).bindTo(registry);
    assertThat(registry.get("holdfast.problems").counters())
        .hasSameSizeAs(Problem.values())
        .allSatisfy(counter -> {
          String problem = String.valueOf(counter.getId().getTag("problem"));
          assertThat(page)
              .contains("`" + problem + "`")
              .containsIgnoringCase("\n| `Holdfast" + problem.replace("-", "") + "` |");
        });
  }

  @Test
  void everyAlertIsExplained() throws Exception {
    String page = Files.readString(Path.of("..", "docs", "operations", "monitoring.md"));
    assertThat(Files.readAllLines(Path.of("../sample-app/deploy/prometheus/holdfast-alerts.yml")))
        .filteredOn(line -> line.contains("- alert: "))
        .isNotEmpty()
        .allSatisfy(
            line -> assertThat(page).contains("`" + line.replace("- alert: ", "").strip() + "`"));
  }

  @Test
  void everyMeterIsExplained() throws Exception {
    String page = Files.readString(Path.of("..", "docs", "reference", "metrics.md"));
    HoldfastMetrics.get(system).bindTo(registry);
    measurements.subscription("holdfast", "orders");
    assertThat(registry.getMeters()).isNotEmpty();
    for (Meter meter : registry.getMeters()) {
      if (meter.getId().syntheticAssociation() != null) {
        continue; // A bucket of a timer.
      }
      assertThat(page).contains("`" + meter.getId().getName() + "`");
      assertThat(meter.getId().getDescription()).isNotBlank();
    }
  }
}

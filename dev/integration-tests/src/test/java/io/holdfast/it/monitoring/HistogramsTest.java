// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.metrics.MicrometerRecorder;
import io.holdfast.internal.metrics.OperationOutcome;
import io.holdfast.internal.metrics.TimedOperation;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.actuate.autoconfigure.metrics.MetricsProperties;
import org.springframework.boot.actuate.autoconfigure.metrics.PropertiesMeterFilter;

class HistogramsTest {
  private final MetricsProperties properties = new MetricsProperties();

  /** Two actor systems share the registry, and each measures one write. */
  private String scrape() {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    registry
        .throwExceptionOnRegistrationFailure()
        .config()
        .meterFilter(new PropertiesMeterFilter(properties));
    for (var recorder :
        List.of(new MicrometerRecorder(registry), new MicrometerRecorder(registry))) {
      recorder.completed(TimedOperation.WRITE, OperationOutcome.SUCCESS, 1);
    }
    String scraped = registry.scrape();
    assertThat(scraped).contains("holdfast_journal_writes_seconds_count{outcome=\"success\"} 2");
    for (String bound : List.of("0.1", "1.0", "10.0")) {
      assertThat(scraped)
          .contains("appends_seconds_bucket{outcome=\"success\",le=\"" + bound + "\"}");
    }
    return scraped;
  }

  @Test
  void takeAsManySeriesAsTheManualSays() {
    assertThat(scrape().lines().filter(line -> line.contains("_bucket{"))).hasSizeBetween(850, 950);
  }

  @Test
  void leaveTheApplicationItsOwnPercentiles() {
    properties.getDistribution().getPercentiles().put("holdfast.journal", new double[] {0.9});
    assertThat(scrape())
        .contains("holdfast_journal_writes_seconds{outcome=\"success\",quantile=\"0.9\"}")
        .contains("holdfast_journal_writes_seconds{outcome=\"unknown\",quantile=\"0.9\"}")
        .contains("holdfast_fence_reads_seconds_bucket");
  }

  @Test
  void canBeTurnedOff() {
    properties.getDistribution().getPercentilesHistogram().put("holdfast", false);
    assertThat(scrape()).doesNotContain("holdfast_journal_writes_seconds_bucket");
  }
}

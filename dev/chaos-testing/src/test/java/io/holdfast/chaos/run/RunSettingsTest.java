// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.chaos.history.HistoryReader;
import io.holdfast.chaos.history.HistoryWriter;
import io.holdfast.chaos.history.Step;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunSettingsTest {
  @TempDir private Path folder;

  private RunSettings read(Map<String, String> settings) {
    Path file = folder.resolve("history.jsonl");
    HistoryWriter.create(file, 7, settings).close();
    try (HistoryReader reader = HistoryReader.open(file)) {
      return RunSettings.of(reader.header(), folder);
    }
  }

  private RunSettings settings(Set<FaultSort> faults, PlantedBug planted) {
    return settings(faults, planted, 90, 4);
  }

  private RunSettings settings(
      Set<FaultSort> faults, PlantedBug planted, int seconds, int applications) {
    return new RunSettings(
        7,
        Duration.ofSeconds(seconds),
        Duration.ofSeconds(25),
        3,
        /* racks= */ true,
        applications,
        /* light= */ true,
        600,
        16,
        faults,
        Duration.ofSeconds(60),
        Duration.ofSeconds(50),
        planted,
        "450m",
        "a = 1\nb = 2",
        folder);
  }

  @Test
  void areInTheHistoryOfTheirRun() {
    for (Set<FaultSort> faults : Set.of(FaultSort.USUAL, Set.<FaultSort>of())) {
      RunSettings settings = settings(faults, PlantedBug.LOG_OFF);

      assertThat(read(settings.described())).isEqualTo(settings);
    }
  }

  @Test
  void aControlRunHasTheCassandraSettingsOfTheRunWithTheBug() {
    for (PlantedBug bug : PlantedBug.values()) {
      assertThat(settings(bug.faults(), PlantedBug.NONE).cassandraSettings())
          .isEqualTo(settings(bug.faults(), bug).cassandraSettings());
    }
    assertThat(settings(Set.of(FaultSort.MAJORITIES), PlantedBug.NONE).cassandraSettings())
        .containsEntry("hinted_handoff_enabled", "false");
    assertThat(settings(Set.of(FaultSort.OUTAGES), PlantedBug.NONE).cassandraSettings())
        .containsKey("commitlog_compression");
    assertThat(settings(FaultSort.USUAL, PlantedBug.NONE).cassandraSettings()).isEmpty();
  }

  @Test
  void aWriteThatAFaultStrandsOnOneReplicaIsNotSentAgain() {
    for (FaultSort sort : Set.of(FaultSort.MAJORITIES, FaultSort.FLAPPING_LINKS)) {
      assertThat(settings(Set.of(sort), PlantedBug.NONE).applicationSettings())
          .isEqualTo("holdfast.cassandra { retry-timeout = off, hedge-delay = off }");
    }
    assertThat(settings(FaultSort.USUAL, PlantedBug.NONE).applicationSettings()).isEmpty();
  }

  /** As the checker reads them from the history. */
  private List<Step> steps(Set<FaultSort> faults, PlantedBug bug, int seconds, int applications) {
    Map<String, String> described = settings(faults, bug, seconds, applications).described();
    Path file = folder.resolve("history.jsonl");
    HistoryWriter.create(file, 7, described).close();
    try (HistoryReader reader = HistoryReader.open(file)) {
      return Step.scheduledIn(reader.header());
    }
  }

  @Test
  void scheduleTheStepsOfTheirFaultsIfAllFit() {
    PlantedBug none = PlantedBug.NONE;
    assertThat(steps(FaultSort.USUAL, none, 240, 3))
        .containsExactly(Step.CLOSED_LOG, Step.ROLLING_RESTART);
    assertThat(steps(Set.of(FaultSort.CLOSED_LOGS), none, 60, 3)).containsExactly(Step.CLOSED_LOG);
    assertThat(steps(Set.of(FaultSort.ROLLING_RESTARTS), none, 120, 2))
        .containsExactly(Step.ROLLING_RESTART);

    assertThat(steps(FaultSort.USUAL, none, 239, 3)).isEmpty();
    assertThat(steps(FaultSort.USUAL, none, 240, 4)).isEmpty();
    assertThat(steps(FaultSort.USUAL, none, 600, 1)).isEmpty();
    assertThat(steps(FaultSort.USUAL, PlantedBug.LOG_OFF, 600, 3)).isEmpty();
    assertThat(steps(Set.of(FaultSort.PAUSES, FaultSort.LINKS), none, 600, 3)).isEmpty();
  }

  @Test
  void refusesAHistoryWithoutThem() {
    assertThatThrownBy(() -> read(Map.of("length", "PT1M")))
        .hasMessageContaining("there is no setting 'calm'")
        .hasMessageContaining("--seed 7");
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.internal.fence.WriterSettings;
import io.holdfast.internal.settings.Section;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JournalSettingsTest {
  private static JournalSettings settings(String overrides, int partitionSize) {
    Config config = ConfigFactory.parseString(overrides).withFallback(ConfigFactory.load());
    Section store = Section.of(config, "holdfast");
    return JournalSettings.of(store, store.section("journal"), partitionSize);
  }

  @Test
  void takesTheDefaults() {
    assertThat(settings("", 100_000))
        .isEqualTo(
            new JournalSettings(
                new WriterSettings(2, 1, 10_000, 100_000),
                "holdfast.journal.max-batch-size",
                8 << 20,
                "holdfast.journal.max-batch-bytes",
                Duration.ofMillis(33_750),
                500));
  }

  @Test
  void takesTheAdvancedSettings() {
    String advanced =
        "holdfast.advanced.journal { max-overlapping-fence-reads = 3, max-open-log-rows = 4, max-remembered-streams = 5 }";
    assertThat(settings(advanced, 100).writer()).isEqualTo(new WriterSettings(3, 4, 100, 5));
    assertThat(settings("holdfast.advanced.page-size = 7", 100).replayPageSize()).isEqualTo(7);
  }

  @Test
  void boundsBatchesByTheSizeOfAPartition() {
    JournalSettings small = settings("", 3);
    assertThat(small.maxBatchSize()).isEqualTo(3);
    assertThat(small.maxBatchSizePath()).isEqualTo("holdfast.cassandra.partition-size");
  }

  @ParameterizedTest
  @CsvSource({
    "holdfast.journal.max-batch-size, 0",
    "holdfast.journal.max-batch-size, 65536",
    "holdfast.journal.max-batch-bytes, 1023",
    "holdfast.journal.max-batch-bytes, 17 MiB",
    "holdfast.advanced.journal.max-overlapping-fence-reads, 0",
    "holdfast.advanced.journal.max-overlapping-fence-reads, 101",
    "holdfast.advanced.journal.max-open-log-rows, 101",
    "holdfast.advanced.journal.max-remembered-streams, -1"
  })
  void refusesValuesOutOfRange(String key, String value) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> settings(key + " = " + value, 100))
        .withMessageContaining(key)
        .withMessageContaining("must be from");
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.startup;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.Version;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DirectCommitLogTest {
  @ParameterizedTest
  @CsvSource({"4.1.4, false", "5.0.0, true", "5.0.4, true", "5.0.5, false", "6.0.0, false"})
  void onlyTheFirstPatchesOfCassandra5AreAffected(String version, boolean isAffected) {
    assertThat(DirectCommitLog.isAffected(Version.parse(version))).isEqualTo(isAffected);
  }

  @Test
  void namesTheNodesThatMayUseDirectIo() {
    ServerSettings legacy = server("c", "legacy");
    assertThat(DirectCommitLog.warning(List.of(legacy))).isEmpty();
    assertThat(DirectCommitLog.warning(List.of(server("a", "direct"), server("b", "auto"), legacy)))
        .hasValueSatisfying(
            text -> assertThat(text).contains("= direct on a, auto on b.", "5.0.5"));
  }

  private static ServerSettings server(String address, String mode) {
    return new ServerSettings(
        address, /* coordinates= */ true, Map.of(DirectCommitLog.SETTING, mode), Optional.empty());
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.startup;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.Version;
import io.holdfast.internal.cassandra.startup.Durability.Server;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurabilityTest {
  @ParameterizedTest
  @CsvSource({
    // version, setting, value, refused, refused on a disposable node
    "5.0.9, commitlog_sync, periodic, true, false",
    "5.0.9, commitlog_sync, batch, false, false",
    "5.0.9, commitlog_sync, group, false, false",
    "5.0.0, commitlog_disk_access_mode, direct, true, false",
    "5.0.4, commitlog_disk_access_mode, auto, true, false",
    "5.0.4, commitlog_disk_access_mode, legacy, false, false",
    "5.0.5, commitlog_disk_access_mode, direct, false, false",
    "6.0.0, commitlog_disk_access_mode, auto, false, false",
    "4.1.4, paxos_variant, v1, false, false",
    "5.0.9, paxos_variant, v2, false, false",
    "5.0.9, paxos_variant, v1_without_linearizable_reads_or_rejected_writes, true, true",
    "5.0.9, paxos_variant, v2_without_linearizable_reads, true, true",
    "5.0.9, paxos_variant, v2_without_linearizable_reads_or_rejected_writes, true, true",
    "5.0.9, cassandra.drop_oversized_readrepair_mutations, true, true, true",
    "5.0.9, cassandra.drop_oversized_readrepair_mutations, false, false, false"
  })
  void judgesEachSetting(
      String version, String name, String value, boolean isRefused, boolean evenIfDisposable) {
    Version parsed = Version.parse(version);
    Server kept = new Server("a", parsed, Map.of(name, value), true);
    assertThat(new Durability(List.of(kept)).problem().isPresent()).isEqualTo(isRefused);
    Server disposable =
        new Server("a", parsed, Map.of(name, value, UnsafeSetting.DISPOSABLE, "true"), true);
    assertThat(new Durability(List.of(disposable)).problem().isPresent())
        .isEqualTo(evenIfDisposable);
  }

  @Test
  void namesEachUnsafeNodeAndNoOther() {
    Server silent = new Server("d", null, Map.of(), false);
    assertThat(new Durability(List.of(silent)).problem()).isEmpty();
    assertThat(new Durability(List.of(silent)).isDenied()).isFalse();

    Durability all =
        new Durability(
            List.of(silent, node("c", "periodic"), node("b", "group"), node("a", "periodic")));
    assertThat(all.problem().orElseThrow()).contains("= periodic on a, periodic on c:");
    assertThat(all.unknown()).containsExactly("d");
  }

  private static Server node(String address, String mode) {
    return new Server(address, Version.parse("5.0.9"), Map.of("commitlog_sync", mode), true);
  }
}

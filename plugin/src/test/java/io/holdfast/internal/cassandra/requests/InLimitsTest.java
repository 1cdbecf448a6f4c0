// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.requests;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.cassandra.startup.ServerSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class InLimitsTest {
  private static final String PARTITIONS = "partition_keys_in_select_warn_threshold";
  private static final String PRODUCT = "in_select_cartesian_product_fail_threshold";
  private static final InLimits NONE = new InLimits(Integer.MAX_VALUE, Integer.MAX_VALUE);
  private static final ServerSettings SILENT =
      new ServerSettings("silent", true, Map.of(), Optional.of("no permission"));

  private static ServerSettings server(Map<String, String> values) {
    return new ServerSettings("node", true, values, Optional.empty());
  }

  @Test
  void areTheLowestThresholdsOfAllCoordinators() {
    ServerSettings remote =
        new ServerSettings("remote", false, Map.of(PRODUCT, "2"), Optional.empty());
    assertThat(
            InLimits.of(
                List.of(server(Map.of(PARTITIONS, "8")), server(Map.of(PRODUCT, "30")), remote)))
        .isEqualTo(new InLimits(8, 30));
    assertThat(InLimits.of(List.of(server(Map.of(PARTITIONS, "-1", PRODUCT, "25")))))
        .isEqualTo(new InLimits(25, 25));
  }

  @Test
  void areAbsentByDefaultAndWithoutAuthentication() {
    assertThat(InLimits.of(List.of(server(Map.of(PARTITIONS, "-1", PRODUCT, "-1")), SILENT)))
        .isEqualTo(NONE);
    assertThat(InLimits.of(List.of(server(Map.of("authenticator", "null", PRODUCT, "25")))))
        .isEqualTo(NONE);
  }

  @Test
  void areTheUsualOnesIfNoNodeTellsThem() {
    assertThat(InLimits.of(List.of(SILENT))).isEqualTo(new InLimits(20, 25));
  }

  @Test
  void divideKeysInTheirOrder() {
    List<Integer> keys = List.of(1, 2, 3, 4, 5);
    InLimits limits = new InLimits(2, 3);
    CompletionStage<List<String>> read =
        limits.readPartitions(keys, some -> completedFuture(List.of(some.toString())));
    assertThat(read).isCompletedWithValue(List.of("[1, 2]", "[3, 4]", "[5]"));
    assertThat(limits.splitRows(keys)).containsExactly(List.of(1, 2, 3), List.of(4, 5));
    assertThat(NONE.splitRows(keys)).containsExactly(keys);
  }
}

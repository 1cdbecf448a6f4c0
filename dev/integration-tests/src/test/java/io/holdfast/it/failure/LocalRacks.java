// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.failure;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.internal.core.config.typesafe.DefaultDriverConfigLoader;
import com.typesafe.config.Config;
import io.holdfast.internal.cassandra.requests.InLimits;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.session.LocalRack;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Asks the coordinators of three racks for their names, on a session that knows no local rack. */
final class LocalRacks {
  private LocalRacks() {}

  static String setting(String rack) {
    return "datastax-java-driver.basic.load-balancing-policy.local-rack = \"%s\"\n".formatted(rack);
  }

  /**
   * @param config adds further settings to those of a node that reaches all replicas
   */
  static void check(Function<String, Config> config) {
    Function<String, CassandraSettings> with =
        more ->
            CassandraSettings.of(
                config.apply("holdfast.cassandra.hedge-delay = 1 day\n" + more), "holdfast");
    Config driver = config.apply("").getConfig("datastax-java-driver");
    try (CqlSession session =
        CqlSession.builder()
            .withConfigLoader(new DefaultDriverConfigLoader(() -> driver))
            .build()) {
      await().until(() -> racksUsed(session, with.apply("")).size() == 3);

      for (String rack : List.of("rack2", "rack3")) {
        assertThat(racksUsed(session, with.apply(setting(rack)))).containsExactly(rack);
        assertThat(new LocalRack(session, with.apply(setting(rack))).warning()).isEmpty();
      }

      CassandraSettings unhedged =
          with.apply(setting("rack2") + "holdfast.cassandra.hedge-delay = off");
      assertThat(racksUsed(session, unhedged)).hasSize(3);
      assertThat(new LocalRack(session, unhedged).warning().orElseThrow()).contains("hedge-delay");
    }
  }

  /** These are too few requests for a comparison of speeds, which a busy machine would decide. */
  private static List<String> racksUsed(CqlSession session, CassandraSettings settings) {
    Requests requests =
        new Requests(
            session, settings, InLimits.USUAL, /* isShared= */ true, (problem, text) -> {});
    SimpleStatement query =
        SimpleStatement.newInstance("SELECT rack FROM system.local")
            .setExecutionProfileName("holdfast");
    return Stream.generate(() -> get(requests.send(query, "read the rack")).one().getString("rack"))
        .limit(12)
        .distinct()
        .toList();
  }
}

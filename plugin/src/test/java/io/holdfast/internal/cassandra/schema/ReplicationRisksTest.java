// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.cassandra.session.Replication;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicationRisksTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # replication                           | nodes in a | in b | risks as a store | as system_auth
          SimpleStrategy, replication_factor=1    | 1 | 0 | 2 | 0
          SimpleStrategy, replication_factor=1    | 3 | 0 | 2 | 1
          SimpleStrategy, replication_factor=3    | 3 | 0 | 1 | 0
          SimpleStrategy, replication_factor=3    | 3 | 3 | 1 | 1
          NetworkTopologyStrategy, a=2            | 5 | 0 | 1 | 1
          NetworkTopologyStrategy, a=3            | 2 | 0 | 1 | 0
          NetworkTopologyStrategy, a=3            | 3 | 0 | 0 | 0
          NetworkTopologyStrategy, a=3            | 9 | 3 | 0 | 1
          NetworkTopologyStrategy, a=3, b=1       | 9 | 1 | 0 | 0
          NetworkTopologyStrategy, a=1, b=3       | 3 | 3 | 1 | 1
          """)
  void warnsOnlyOfWeakReplication(String replication, int inA, int inB, int ofStore, int ofLogins) {
    Replication live = Replication.parse("class=" + replication);
    var risks = new ReplicationRisks(inB == 0 ? Map.of("a", inA) : Map.of("a", inA, "b", inB), "a");
    assertThat(risks.ofStore("shop", live)).hasSize(ofStore);
    assertThat(risks.ofLogins(live)).hasSize(ofLogins);
  }
}

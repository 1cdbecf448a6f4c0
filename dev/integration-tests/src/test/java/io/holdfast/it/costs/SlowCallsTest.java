// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.costs;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.internal.async.Stages;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Calls that wait for Cassandra cause little further work. */
@Tag("slow")
@Tag("store")
class SlowCallsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  /** Pings serve as the clock: each of the two nodes sends one every 200 ms. */
  @Test
  void aNodeGetsNoMoreProbesThanPingsHoweverManyShardsAreSlow() throws IOException {
    try (CqlGate gate = CqlGate.start(CASSANDRA.contactPoint());
        TestCluster cluster =
            TestCluster.start(
                CASSANDRA, KEYSPACES.empty(), 2, gate.settings() + SentMessages.SETTING)) {
      get(cluster.store(1).ready());
      List<String> streams = IntStream.range(0, 100).mapToObj(i -> "stream-" + i).toList();
      get(Stages.all(streams, cluster.store(0)::getStreamVersion)); // Finds their shards.

      gate.holdAnswers(request -> request.cql().contains(".streams WHERE"));
      long probesBefore = SentMessages.PROBES.get();
      long pingsBefore = SentMessages.PINGS.get();
      var slow = Stages.all(streams, cluster.store(0)::getStreamVersion);
      await()
          .until(() ->
              SentMessages.PINGS.get() - pingsBefore >= 20
                  && SentMessages.PROBES.get() > probesBefore);
      long probes = SentMessages.PROBES.get() - probesBefore;
      long pings = SentMessages.PINGS.get() - pingsBefore;
      gate.releaseAnswers();
      get(slow);

      assertThat(probes).isLessThanOrEqualTo(pings);
    }
  }
}

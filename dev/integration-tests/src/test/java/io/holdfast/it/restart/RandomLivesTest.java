// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.restart;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.Seeds;
import io.holdfast.it.fixtures.Stages;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.testkit.CassandraExtension;
import java.util.List;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Whenever a recovery ends, the actor's state is the fold of all its stored events, including those
 * that were deleted behind a snapshot, and no acknowledged event is missing. Each seed makes a
 * {@link Life}; {@code -Dholdfast.test.seeds=200} tries as many.
 */
@Tag("slow")
class RandomLivesTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final int SEEDS = Integer.getInteger("holdfast.test.seeds", 10);

  @Test
  void noRecoveryEndsWithAWrongState() {
    Config config =
        TestConfig.journal(
            CASSANDRA,
            KEYSPACES.empty(),
            """
            holdfast.advanced.page-size = 20
            pekko.persistence.snapshot-store.plugin = "holdfast.snapshot-store"
            # Pekko loses the permit of an actor that its supervisor restarts during a replay.
            pekko.persistence.max-concurrent-recoveries = 1000000
            pekko.loglevel = OFF
            """);
    List<ActorSystem> nodes =
        List.of(ActorSystem.create("first", config), ActorSystem.create("second", config));
    long first = Seeds.next();
    int faults = 0;
    try {
      for (long seed = first; seed < first + SEEDS; seed++) {
        try {
          faults += new Life(nodes, seed).run();
        } catch (AssertionError e) {
          throw new AssertionError("failed with -Dholdfast.test.seed=" + seed, e);
        }
      }
    } finally {
      nodes.forEach(Stages::end);
    }
    System.out.println("%s lives had %s faults in handlers".formatted(SEEDS, faults));
    assertThat(faults).isPositive();
  }
}

// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.fence;

import io.holdfast.it.fence.ClaimStep.Previous;
import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.CqlGate.Side;
import io.holdfast.it.fixtures.Seeds;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Systems that die in the middle of a claim, one after the other, beside an owner that lives. */
@Tag("slow")
@Tag("store")
class KilledClaimersTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  /** Where a claimer dies. */
  private record Death(ClaimStep step, Side side) {}

  /** One at each step. With the same seed, the other kind of owner meets the other side. */
  private static List<Death> deaths(Random random, ContenderKind kind) {
    List<Death> deaths = new ArrayList<>();
    for (ClaimStep step : ClaimStep.values()) {
      boolean isBefore = random.nextBoolean() == (kind == ContenderKind.EVENT_STORE);
      deaths.add(new Death(step, isBefore ? Side.BEFORE : Side.AFTER));
    }
    Collections.shuffle(deaths, random);
    return deaths;
  }

  static Stream<Arguments> kinds() {
    return Repetitions.of(() -> {
      long seed = Seeds.next();
      return Arrays.stream(ContenderKind.values()).map(kind -> Arguments.of(kind, seed)).toList();
    });
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void leaveTheOwnerWithAllThatItWasAcknowledged(ContenderKind kind, long seed) throws Exception {
    Random random = new Random(seed);
    try (Rivals rivals = new Rivals(CASSANDRA, "")) {
      Contender owner = rivals.start(kind);
      Contender fresh = rivals.start(kind);
      StreamHistory claimed = new StreamHistory();
      claimed.store(fresh, 2);
      claimed.store(owner, 2);
      for (Death death : deaths(random, kind)) {
        StreamHistory history = claimed;
        if (death.step().previous() == Previous.CREATOR) {
          history = new StreamHistory();
          history.store(owner, 2);
        } else if (death.step().previous() == Previous.IDLE_CLAIMER) {
          // It stays, because its seal would spare the next claim this step.
          Patience.get(rivals.start(kind).claim(history.stream()));
        }
        claimAndDie(rivals, death, history);
        history.storeComingBack(owner, 1 + random.nextInt(3));
        if (history != claimed) {
          history.verify(fresh);
        }
      }
      claimed.verify(rivals.start(kind));
    }
  }

  private static void claimAndDie(Rivals rivals, Death death, StreamHistory history)
      throws Exception {
    CqlGate gate = rivals.startGate();
    // Of either kind: it does not live to read an event.
    try (Contender claimer = rivals.start(ContenderKind.PERSISTENT_ACTOR, gate)) {
      death.step().arm(gate, history.stream(), death.side());
      claimer.read(history.stream());
      gate.awaitFrozen();
      gate.kill();
    }
  }
}

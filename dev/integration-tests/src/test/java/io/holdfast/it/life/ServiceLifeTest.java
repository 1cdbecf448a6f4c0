// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.life;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.holdfast.it.fixtures.Seeds;
import io.holdfast.serialization.MasterKey;
import io.holdfast.test.KafkaBroker;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A shop gives the right business results through its whole {@link Life}. The seed orders the
 * stages and draws the traffic. {@code -Dholdfast.test.seed=1} repeats a seed, and {@code
 * -Dholdfast.test.lives=5} also runs the next four.
 */
@Tag("slow")
class ServiceLifeTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static KafkaBroker broker;

  @BeforeAll
  static void startBroker() throws Exception {
    String classPath = System.getProperty("java.class.path");
    broker = new KafkaBroker(classPath, "-Xmx384m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
  }

  @AfterAll
  static void stopBroker() throws IOException {
    broker.close();
  }

  static LongStream seeds() {
    return LongStream.iterate(Seeds.next(), seed -> seed + 1)
        .limit(Integer.getInteger("holdfast.test.lives", 1));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void keepsTheRulesOfTheBusiness(long seed, @TempDir Path folder) throws IOException {
    System.out.println("life: seed " + seed);
    Path key =
        Files.writeString(folder.resolve("key"), Base64.getEncoder().encodeToString(new byte[32]));
    Violations violations = new Violations();
    try (OrderTopic topic = new OrderTopic(broker);
        Deployment shop =
            new Deployment(CASSANDRA, CASSANDRA.newKeyspaceName(), MasterKey.ofFile(key), topic)) {
      assertAll(
          "holdfast.test.seed=" + seed,
          new Life(shop, violations, seed)::run,
          () ->
              assertThat(violations.all())
                  .withFailMessage(() -> "\n" + String.join("\n", violations.all()))
                  .isEmpty());
    }
  }
}
